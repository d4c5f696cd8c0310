/**
 * All that an extension may use of its replica, and the hooks through which it affects the replica. The replica imports
 * no extension, and works without any. process/extensions.ts lists them.
 */

import type { DigestKernel, Lineage, Loaded, PackedGroup, Store, VersionRange } from '@mendlog/core';
import type { WriteOptions, WriteOutcome } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Task } from '@mendlog/transport/tasks';
import type { Catalog } from '../cluster/catalog/catalog.ts';
import type { CatalogProposer } from '../cluster/catalog/catalog-proposer.ts';
import type { PartitionChanges, PartitionGuard } from '../cluster/catalog/create-trim-drop-partitions.ts';
import type { TokenStore } from '../cluster/tokens/token-store.ts';
import type { TokenSync } from '../cluster/tokens/token-sync.ts';
import type { Log } from '../common/log.ts';
import type { Clocks } from '../peers/clock-skew.ts';
import type { DiskMonitor } from '../peers/disk-monitor.ts';
import type { PeerCalls, Peers } from '../peers/peer-heartbeats.ts';
import type { Placement } from '../peers/replica-set-cache.ts';
import type { ReplicationMetrics } from '../ports/metrics.ts';
import type { ReplicationObserver } from '../ports/observer.ts';
import type { CallsOf } from '../protocol/handler-types.ts';
import type { LevelOf, RecordService } from '../protocol/record-service.ts';
import type { RequestCaller } from '../protocol/request-caller.ts';
import type { LostRun } from '../quorum/find-lost.ts';
import type { ForegroundLoad } from '../quorum/foreground-load.ts';
import type { KeyReads } from '../quorum/key-reads.ts';
import type { PartitionSurvey } from '../quorum/partition-survey.ts';
import type { QuorumWrites } from '../quorum/quorum-writes.ts';
import type { RangeReads } from '../quorum/range-reads.ts';
import type { AntiEntropy } from '../repair/anti-entropy/anti-entropy.ts';
import type { PurgeLimit, TombstonePurger } from '../repair/anti-entropy/tombstone-purger.ts';
import type { HealingPacer } from '../repair/copying/healing-pacer.ts';
import type { HintCounts } from '../repair/hints/hint-counts.ts';
import type { HintedHandoff } from '../repair/hints/hinted-handoff.ts';
import type { HealingRecorder } from '../repair/history/healing-recorder.ts';
import type { LossRecorder } from '../repair/loss/loss-recorder.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import type { RollbackDetector } from '../repair/recovery/rollback-detector.ts';
import type { Verifier } from '../repair/verification/verifier.ts';
import type { RequestSettings } from '../settings/node-settings.ts';

export type { CountedWrites } from '../ports/metrics.ts';

interface ExtensionHost<Calls extends PeerCalls = PeerCalls>
  extends ProcessAccess,
    LocalAccess,
    ClusterAccess<Calls>,
    QuorumAccess,
    RepairAccess {
  readonly hooks: ReplicaHooks;
}

/** The host of an extension that has peer calls of its own. */
export type HostWith<Calls> = ExtensionHost<PeerCalls & CallsOf<{ peer: Calls }>>;

/** The connections to the peers, as an extension with peer calls of its own sees them. */
export type PeersWith<Calls> = HostWith<Calls>['peers'];

/** Names the parts of the host that a component of an extension takes, as in `Uses<'runtime' | 'store'>`. */
export type Uses<Name extends keyof ExtensionHost> = Pick<ExtensionHost, Name>;

/** The process: its clock and timers, its outputs and its settings. */
interface ProcessAccess extends Pick<RequestSettings, 'consistency' | 'readTimeoutMs' | 'writeTimeoutMs'> {
  readonly runtime: Runtime;
  readonly log: Log;
  readonly kernel: DigestKernel;
  readonly metrics: Pick<ReplicationMetrics, 'searched' | 'filtered'>;
  readonly observer?: ReplicationObserver | undefined;
  /** A random ID that is new at each start. */
  readonly incarnation: string;
}

/** This replica's own copy. A record that it lacks is absent only if `recovery` says that the replica is in sync. */
interface LocalAccess {
  readonly store: Store;
  readonly lineage: Lineage;
  readonly recovery: Pick<
    ReplicaRecovery,
    'expectInSync' | 'isInSyncOn' | 'isInSync' | 'isInSyncHere' | 'onStoreReplaced' | 'countOn'
  >;
  readonly lineageChecks: { readonly rollback: Pick<RollbackDetector, 'advance'> };
  readonly load: Pick<ForegroundLoad, 'isIdle'>;
  readonly diskMonitor: Pick<DiskMonitor, 'problem'>;
}

/** The other nodes, the time that they share, and the catalog of partitions. */
interface ClusterAccess<Calls extends PeerCalls> {
  readonly peers: Peers<Calls>;
  readonly placement: Placement;
  readonly clocks: Pick<Clocks, 'stampMs' | 'trustedMs' | 'expiryMs'>;
  readonly catalog: Catalog;
  readonly entries: CatalogProposer;
  readonly changes: PartitionChanges;
  readonly tokens: Pick<TokenStore, 'find' | 'entries' | 'digest'>;
  readonly tokenSync: Pick<TokenSync, 'refresh'>;
}

/** Replicated reads and writes. `records` routes a write to its partition's coordinator, and `quorumWrites` does not. */
interface QuorumAccess {
  readonly records: RecordService;
  readonly quorumWrites: Pick<QuorumWrites, 'write' | 'coordinator' | 'count'>;
  readonly keyReads: Pick<KeyReads, 'read'>;
  readonly ranges: Pick<RangeReads, 'read'>;
  readonly survey: PartitionSurvey;
  readonly levelOf: LevelOf;
  /** Stores records under their own versions on a majority, except those that are trimmed or fenced. */
  readonly loadFrames: (partition: string, frames: readonly Uint8Array[]) => Promise<Loaded>;
  /** Finds the records at the start of a range of which no live replica has an intact copy. */
  readonly findLost: (partition: string, range: VersionRange) => Promise<LostRun>;
}

/** What repair has found and has yet to do, and the ways to ask it for a comparison. */
export interface RepairAccess {
  readonly antiEntropy: Pick<AntiEntropy, 'compareNow' | 'repairSoon' | 'isPaused' | 'isCopying'>;
  readonly hints: Pick<HintedHandoff, 'keep'> & {
    readonly counts: Pick<HintCounts, 'targets' | 'hasPayloads'>;
  };
  readonly pacer: Pick<HealingPacer, 'noteCall'>;
  readonly verifier: Pick<Verifier, 'verify'>;
  readonly purger: Pick<TombstonePurger, 'prove'>;
  readonly losses: Pick<LossRecorder, 'list' | 'add'>;
  readonly recorder?: Pick<HealingRecorder, 'event'> | undefined;
}

export type DropListener = (partitions: readonly string[]) => Promise<void>;

export interface LastRecordsRequest {
  readonly partition: string;
  readonly after: number;
  /** `true` accepts the records in several pages. A string, from `rest`, asks for the next one. */
  readonly pin?: true | string | undefined;
}

/** The end of a serial partition at one moment between two batches. */
export interface LastRecords {
  readonly head: number;
  /** The requested records up to the head, or up to `rest`. Missing if the owner could not read them. */
  readonly packed?: Uint8Array | undefined;
  /** The request for the next page at the same head. */
  readonly rest?: { readonly after: number; readonly pin: string } | undefined;
}

/** Serves the serial partitions, whose writes go through their owner, and whose trims and drops must wait for it. */
export interface SerialPartitions
  extends PartitionGuard,
    Pick<RecordService, 'writeAll' | 'head' | 'snapshotPage'> {
  /** Has the owner write the group of an ordinary request. Never rejects. */
  writeGroup(group: PackedGroup, how: WriteOptions, caller: RequestCaller): Promise<WriteOutcome>;
  /**
   * Has the owner store records under their own versions, and raise the head to at least `head`. Rejects with
   * PARTITION_EXISTS once the partition has had a write.
   */
  load(partition: string, frames: readonly Uint8Array[], head: number): Promise<Loaded>;
  /** Has the owner read the records above a counter. */
  lastRecords(request: LastRecordsRequest, caller: RequestCaller): Promise<LastRecords>;
  /** Completes the writes in flight. Called while the coordinator still takes writes. */
  close(): Promise<void>;
}

/** The only ways in which the replica calls an extension. An extension sets them when it starts. */
export interface ReplicaHooks {
  /** Keeps tombstones above the counter that `limit` returns from being purged. Only one extension may call it. */
  limitPurges(limit: PurgeLimit): void;
  /** Calls back before the catalog forgets dropped partitions. A rejection postpones that. */
  beforeForgettingDrops(listener: DropListener): void;
  /** Supplies `records.appendOnce`, which otherwise rejects. */
  serveKeyedAppends(serve: RecordService['appendOnce']): void;
  /** Supplies the service for serial partitions, which otherwise refuse writes. */
  serveSerialPartitions(service: SerialPartitions): void;
  /** Closes the task when the replica stops: after the server, together with repair, and before the store. */
  closeOnStop(task: Pick<Task, 'close'>): void;
}
