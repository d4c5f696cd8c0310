/** What the parts of one simulated cluster know of each other: the cluster, its nodes, and who watches them. */
import type {
  CatalogAcceptance,
  CatalogEntry,
  CatalogPromise,
  CatalogState,
  ChangeOutcome,
  ClockNote,
  Coordinator,
  DigestKernel,
  HintBatch,
  PackedGroup,
  PartitionOptions,
  PartitionSettings,
  ProposedEntry,
  RangeReads,
  RecordKey,
  RecoveryState,
  SessionOutcome,
  Version,
  WriteOutcome,
} from '@mendlog/core';
import type { Scenario } from '../scenario.js';
import type { Disk } from '../world/disk.js';
import type { Endpoint } from '../world/endpoint.js';
import type { FaultCounts } from '../world/fault-kinds.js';
import type { Answer, Network } from '../world/network.js';
import type { Random } from '../world/random.js';
import type { Scheduler } from '../world/scheduler.js';
import type { Trace } from '../world/trace.js';

/** What happened in a run that is no fault, and is to happen often enough. */
export interface RunCounts {
  /** Of a partition's tombstones, those that came to their end. */
  purges: number;
  symbolMessages: number;
  /** That came to an end. */
  exchanges: number;
  /** Group commits that went without a counter round, once for each peer that they were sent to. */
  proposals: number;
  /** Of those. */
  proposalsRefused: number;
  /** Proposals that a peer may have stored, and nobody has for certain. */
  inDoubt: number;
  /** Of partitions, that were told to be in force; and those of unknown outcome. */
  changes: number;
  changesUnknown: number;
  /** Entries that others than their coordinator have completed. */
  completions: number;
  /** By retention, page by page. */
  trims: number;
}

export function noCounts(): RunCounts {
  return {
    purges: 0,
    symbolMessages: 0,
    exchanges: 0,
    proposals: 0,
    proposalsRefused: 0,
    inDoubt: 0,
    changes: 0,
    changesUnknown: 0,
    completions: 0,
    trims: 0,
  };
}

export interface ClusterContext {
  readonly scenario: Scenario;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly network: Network;
  readonly trace: Trace;
  readonly faults: FaultCounts;
  readonly counts: RunCounts;
  readonly monitor: Watch;
  readonly catalogWatch: CatalogWatch;
  readonly retentionWatch: RetentionWatch;
  readonly kernel: DigestKernel;
  readonly tagKeyOf: (partition: string) => Uint8Array;
  /** By id, those that are down included. */
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  /** How many faults make heartbeats of a to b go astray, by `a>b`; nothing else does. */
  readonly deaf: Map<string, number>;
}

/** One node, as its parts and the world around it see it. */
export interface SimulatedNode extends Endpoint {
  readonly context: ClusterContext;
  readonly disk: Disk;
  /** Those that it had before, as they were when they were lost. */
  readonly lostDisks: readonly Disk[];
  readonly process: NodeProcess;
  readonly isPaused: boolean;
  /** Its wall clock, how far that is from true time, and how much further each second takes it. */
  readonly nowMs: number;
  clockOffsetMs: number;
  clockDriftRate: number;
  /** By the catalog that it has, or had when it went down; the same array for the same partition and number of replicas. */
  replicaSet(partition: string): readonly string[];
  /** With this number of replicas; undefined: the default one. */
  replicaSetWith(partition: string, replicationFactor: number | undefined): readonly string[];
  /** How many replicas it counts on, for others to compare with what they know; 0 stands for all nodes. */
  replicasCounted(partition: string): number;
  /** So many replicas, as it is told other nodes. */
  counted(replicas: number): number;
  isAlive(nodeId: string): boolean;
  /** Exact of this node. Of another: whether it has said that it votes on all partitions. */
  isInSyncOn(partition: string, nodeId: string): boolean;
  /** Whether it has a vote for another node, which counts on so many replicas. */
  isInSyncHere(partition: string, counted: number): boolean;
  /** As the real one: of the primaries of a partition the first live one coordinates it. */
  coordinatorOf(partition: string): string | undefined;
  start(): void;
  /** Of the batches that wait for their flush the first `kept` are on disk all the same. */
  crash(kept: number): void;
  /** While it is down, its disk is lost: it has an empty one from now on. */
  loseDisk(): void;
  /** As by SIGSTOP: what comes, and what is due, waits. A flush that has begun ends. */
  pause(): void;
  resume(): void;
  /** A timer of this process. */
  after(delayUs: number, work: () => void): { cancel(): void };
  /** When this turn of the event loop ends: others may come in before. */
  soon(work: () => void): void;
  every(periodUs: number, work: () => void): void;
}

/** What a process has in memory: it is gone with it. */
export interface NodeProcess {
  readonly coordinator: Coordinator;
  readonly ranges: RangeReads;
  readonly liveness: { isAlive(nodeId: string): boolean };
  readonly hints: { keep(hint: HintBatch): void };
  readonly clock: PeerClock;
  readonly votes: RecoveryState;
  readonly catalog: NodeCatalog;
  readonly changes: NodeChanges;
  readonly sessions: { run(partition: string, peer: string, ended: SessionEnded): void };
}

/** A node's clock beside those of its peers. */
interface PeerClock {
  readonly note: ClockNote;
  told(nodeId: string, note: ClockNote, askedUs: number): void;
  /** What records are stamped with. */
  stampMs(): number;
  /** The time that has come by the word of a majority; undefined while fewer are heard. */
  sureMs(): number | undefined;
}

/** What a user asks of a partition. */
export type PartitionChange =
  | { readonly change: 'create'; readonly partition: string; readonly options: PartitionOptions }
  | { readonly change: 'configure'; readonly partition: string; readonly settings: PartitionSettings }
  | { readonly change: 'drop'; readonly partition: string };

/** `refused`: it was not to be changed, as it was. */
export type EntryOutcome = ChangeOutcome | 'refused';

/** Changes of partitions that this node carries out, one after another of each partition. */
export interface NodeChanges {
  carryOut(change: PartitionChange, ended: (outcome: EntryOutcome) => void): void;
  /** Ends what is undecided about the partition's entry. */
  settle(partition: string, ended: () => void): void;
}

/** What a node answers to those that change entries: all of it is flushed by then. */
export interface NodeCatalog {
  readonly state: CatalogState;
  /** Puts in force here what is so elsewhere. */
  merge(entries: readonly CatalogEntry[], done: (answer: Answer<void>) => void): void;
  promise(
    asked: Pick<CatalogEntry, 'partition' | 'version'>,
    done: (answer: Answer<CatalogPromise>) => void,
  ): void;
  accept(entry: ProposedEntry, done: (answer: Answer<CatalogAcceptance>) => void): void;
}

/** Undefined where the session broke off. */
export type SessionEnded = (outcome: SessionOutcome | undefined) => void;

/** Who watches the cluster from above. */
export interface Watch {
  violated(invariant: string, message: string, words: readonly string[]): void;
  flushedAt(nodeId: string): (groups: readonly PackedGroup[], disk: Disk) => void;
  /** A coordinator acknowledges this group at the versions from this one on. */
  acknowledged(
    group: PackedGroup,
    first: Version,
    replicas: {
      readonly replicas: readonly SimulatedNode[];
      readonly needed: number;
      /** Who may have it in its hints instead. */
      readonly carrier?: SimulatedNode | undefined;
    },
  ): void;
  /** A read answers with these records, which so many replicas must have by now. */
  shown(
    partition: string,
    frames: readonly Uint8Array[],
    replicas: { readonly replicas: readonly SimulatedNode[]; readonly needed: number },
  ): void;
  /** A read answers with these records, and had begun when so many replicas had trimmed the partition so far. */
  notTrimmed(partition: string, frames: readonly Uint8Array[], trimmedTo: number): void;
  /** What one coordinator made of writes that came one after another. */
  inOrder(partition: string, outcomes: readonly (WriteOutcome | undefined)[]): void;
  within(what: string, seen: number, max: number): void;
  /** Another replica that holds a record which is on no more than a bare majority, this one among them. */
  sharesWith(node: SimulatedNode, partition: string): string | undefined;
  /** A record of this replica that may be damaged; a scarce one holds a key, and not all have it. */
  spareRecord(node: SimulatedNode, partition: string, options: { scarce: boolean }): Version | undefined;
}

/** Who watches the entries of the catalog. */
export interface CatalogWatch {
  begins(partition: string): WatchedChange;
  /** This is in force at the node, and flushed. */
  committed(node: SimulatedNode, entry: CatalogEntry): void;
  /** Records at a majority, from this version on; the coordinator got them at that time. */
  acknowledged(group: PackedGroup, first: Version, beganUs: number): void;
  /** What was acknowledged by now, and no drop in force has taken. */
  recordsOf(partition: string): readonly WrittenRecord[];
  /** No later than the last change that a caller was told of. */
  lastTold(partition: string): Version;
  committedFrom(partition: string, version: Version): readonly CatalogEntry[];
}

/** Who watches what retention removes. */
export interface RetentionWatch {
  flushed(groups: readonly PackedGroup[]): void;
  acknowledged(group: PackedGroup, first: Version): void;
  /** A leader looks at what a partition keeps. */
  begins(partition: string): WatchedTurn;
}

export interface WatchedTurn {
  /** All replicas are told to. */
  trims(counter: number): void;
}

/** The same object whenever somebody asks for it. */
export interface WrittenRecord {
  readonly version: Version;
  readonly key: RecordKey | undefined;
}

/** One change of an entry, round after round. */
export interface WatchedChange {
  /** It makes this of the entry that was in force. */
  proposes(entry: CatalogEntry, before: CatalogEntry | undefined): void;
  /** It completes one of those that others have begun. */
  completes(entry: CatalogEntry, begun: readonly CatalogEntry[]): void;
  /** Enough nodes have accepted it. */
  chosen(entry: CatalogEntry): void;
  ends(outcome: EntryOutcome): void;
}

export function nodeOf({ nodes }: Pick<ClusterContext, 'nodes'>, id: string): SimulatedNode {
  const node = nodes.get(id);
  if (node === undefined) throw new Error(`there is no node ${id}`);
  return node;
}
