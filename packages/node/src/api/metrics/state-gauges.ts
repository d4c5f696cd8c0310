/**
 * Gauges of a node's state, read from its components on each scrape. A peer or status with nothing to report
 * is exported as 0, so that graphs and alerts have a series before the first event.
 */

import { DISK_TROUBLES, type DiskTrouble } from '@mendlog/core';
import { ASIDE_REASONS, type AsideReason, type LinkCondition } from '@mendlog/core/cluster';
import { recordsIn } from '@mendlog/core/repair';
import type { TaskSupervisor } from '@mendlog/transport/tasks';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { CountingLog } from '../../common/log.js';
import type { LinkTraffic } from '../../protocol/history-messages.js';
import type { DiskSpace, RecoveryStatus } from '../../protocol/node-status.js';
import type { HintSummary } from '../../repair/hints/hint-counts.js';
import type { ScrubCounts } from '../../repair/scrub-pacer.js';

/** A gauge of an extension. Its samples are read on each scrape. */
export interface ExtensionGauge {
  readonly name: string;
  readonly help: string;
  readonly labelNames?: readonly string[];
  samples(): Promise<readonly { readonly labels?: Record<string, string>; readonly value: number }[]>;
}

export interface MetricSources {
  readonly kernel: string;
  readonly tasks: TaskSupervisor;
  readonly refusals: { metricsText(node: string): string };
  readonly log: CountingLog;
  hints(): HintSummary;
  /** The age of the oldest hint for each target that has any. */
  hintAgesMs(): Readonly<Record<string, number>>;
  totals(): { partitions: number; records: number; expiringTokens?: { count: number } | undefined };
  /** The progress of this node's recovery, or undefined if all its partitions are in sync. */
  withoutVote(): RecoveryStatus | undefined;
  /** Why the disk refuses writes. */
  diskTrouble(): DiskTrouble | undefined;
  writeQueueBytes(): number;
  readQueueReads(): number;
  speculativeReads(): number;
  /** Calls in flight in this process, and calls rejected since startup. */
  calls(): { readonly inFlight: number; readonly refused: number };
  /** Bytes that are flushed and not in the index yet. */
  indexLagBytes(): number;
  storedBytes(): Readonly<Record<string, number>>;
  diskSpace(): DiskSpace;
  partitionBytes(): [partition: string, bytes: number][];
  isRepairPaused(): boolean;
  pausedJobs(): number;
  repairRecordsLeft(): number;
  jobs(): Readonly<Record<string, number>>;
  /** The age of the oldest pending job, or 0 if there is none. */
  oldestPendingJobMs(): number;
  unverifiedMs(): number;
  oldestProofMs(kind: 'verified' | 'scrubbed'): number;
  damagedRecords(): number;
  /** The data losses that no operator has acknowledged. */
  losses(): readonly { readonly records: number }[];
  cachedTrees(): number;
  /** Partitions in which retention is waiting for a consumer. */
  readonly extensionGauges: readonly ExtensionGauge[];
  scrub(): ScrubCounts;
  /** Connections closed because of a fault since startup, by reason. */
  connectionFaults(): ReadonlyMap<string, number>;
  peers(): readonly { id: string; alive: boolean }[];
  links(): readonly LinkCondition[];
  traffic(peer: string): LinkTraffic;
  steppedAside(): AsideReason | 'thread pool' | undefined;
  clock(): { readonly aheadMs: number; readonly behindMs: number };
}

const DAYS_LEFT_MAX = 3650;
const PARTITION_SERIES_MAX = 1000;

type Samples = Iterable<readonly [labelValue: string, sample: number]>;

export function registerStateGauges(registry: Registry, sources: MetricSources): void {
  /** Registers a gauge with a single value. `gaugeBy` registers one with a value for each value of a label. */
  const gauge = (name: string, help: string, value: () => number): Gauge =>
    new Gauge({
      name,
      help,
      registers: [registry],
      collect: function () {
        this.set(value());
      },
    });
  const gaugeBy = (label: string, name: string, help: string, samples: () => Samples): Gauge =>
    new Gauge({
      name,
      help,
      labelNames: [label],
      registers: [registry],
      collect: function () {
        this.reset();
        for (const [value, sample] of samples()) this.set({ [label]: value }, sample);
      },
    });
  /** Fills in 0 for peers without a value. */
  const byPeer = (values: Readonly<Record<string, number>>): [string, number][] =>
    Object.entries({ ...Object.fromEntries(sources.peers().map(({ id }) => [id, 0])), ...values });

  gauge('mendlog_index_lag_bytes', 'Bytes flushed but not yet indexed', () => sources.indexLagBytes());
  gaugeBy('form', 'mendlog_stored_bytes', 'Disk space of records, compressed or uncompressed', () =>
    Object.entries(sources.storedBytes()),
  );
  gaugeBy(
    'partition',
    'mendlog_partition_stored_bytes',
    'Disk space of each partition; the largest 1,000',
    () =>
      sources
        .partitionBytes()
        .sort((a, b) => b[1] - a[1])
        .slice(0, PARTITION_SERIES_MAX),
  );
  gauge(
    'mendlog_disk_free_bytes',
    'Free space on the data disk',
    () => sources.diskSpace().diskFreeBytes ?? 0,
  );
  gauge(
    'mendlog_disk_size_bytes',
    'Size of the data disk; 0 without one',
    () => sources.diskSpace().diskTotalBytes ?? 0,
  );
  gauge(
    'mendlog_disk_time_left_seconds',
    'Time until the data disk is full at the growth of the last hour, up to ten years',
    () => 86_400 * Math.min(sources.diskSpace().diskDaysLeft ?? DAYS_LEFT_MAX, DAYS_LEFT_MAX),
  );
  gauge('hints_pending', 'Hints awaiting replay', () => sources.hints().pending);
  gaugeBy('target', 'mendlog_hints_pending_by_target', 'Pending hints, by target', () =>
    byPeer(sources.hints().byTarget),
  );
  gaugeBy('target', 'mendlog_hints_oldest_age_seconds', 'Age of the oldest pending hint, by target', () =>
    byPeer(sources.hintAgesMs()).map(([target, ageMs]) => [target, ageMs / 1000]),
  );
  new Counter({
    name: 'mendlog_hints_total',
    help: 'Hints since startup, by state',
    labelNames: ['state'],
    registers: [registry],
    collect: function () {
      const { stored, replayed, expired, dropped, failed } = sources.hints();
      this.reset();
      for (const [state, number] of Object.entries({ stored, replayed, expired, dropped, failed }))
        this.inc({ state }, number);
    },
  });
  gauge('mendlog_partitions', 'Partitions on this replica', () => sources.totals().partitions);
  gauge('mendlog_records', 'Records on this replica', () => sources.totals().records);
  gauge(
    'mendlog_store_votes',
    '1 if all partitions on this node are in sync, 0 while it is recovering',
    () => (sources.withoutVote() === undefined ? 1 : 0),
  );
  gauge(
    'mendlog_partitions_without_vote',
    'Partitions that this node is still recovering',
    () => sources.withoutVote()?.partitions ?? 0,
  );
  gaugeBy('reason', 'mendlog_disk_refuses_writes', '1 while the disk refuses writes, by reason', () => {
    const trouble = sources.diskTrouble();
    return DISK_TROUBLES.map((reason) => [reason, reason === trouble ? 1 : 0]);
  });
  gauge('mendlog_write_queue_bytes', 'Bytes queued for a group commit', () => sources.writeQueueBytes());
  gauge('mendlog_read_queue_reads', 'Queued key reads', () => sources.readQueueReads());
  gauge(
    'mendlog_tokens_expiring',
    'Tokens that should be replaced, because they expire soon',
    () => sources.totals().expiringTokens?.count ?? 0,
  );
  gauge('mendlog_calls', 'Calls in flight in this process', () => sources.calls().inFlight);
  gauge('mendlog_merkle_cached_trees', 'Cached Merkle trees', () => sources.cachedTrees());
  gauge('mendlog_repair_paused', '1 while repair is paused on this node', () =>
    Number(sources.isRepairPaused()),
  );
  gauge('mendlog_jobs_paused', 'Jobs that are paused singly, or wait after a cancellation', () =>
    sources.pausedJobs(),
  );
  gauge('mendlog_repair_records_left', 'Estimated records that started jobs have yet to repair', () =>
    sources.repairRecordsLeft(),
  );
  gaugeBy('status', 'mendlog_jobs', 'Retained anti-entropy jobs, by status', () =>
    Object.entries(sources.jobs()),
  );
  gauge(
    'mendlog_reconciliation_oldest_pending_seconds',
    'Age of the oldest pending anti-entropy job',
    () => sources.oldestPendingJobMs() / 1000,
  );
  gauge(
    'mendlog_unverified_age_seconds',
    'Age of the oldest data that has not been verified against all other replicas',
    () => sources.unverifiedMs() / 1000,
  );
  gauge(
    'mendlog_oldest_verified_age_seconds',
    'Longest time since the replicas of a partition were verified equal',
    () => sources.oldestProofMs('verified') / 1000,
  );
  gauge(
    'mendlog_oldest_scrubbed_age_seconds',
    'Longest time since a replica of a partition was scrubbed',
    () => sources.oldestProofMs('scrubbed') / 1000,
  );
  gauge('mendlog_damaged_records', 'Corrupt records not yet repaired from another replica', () =>
    sources.damagedRecords(),
  );
  gauge('mendlog_losses', 'Losses of data that no operator has acknowledged', () => sources.losses().length);
  gauge(
    'mendlog_lost_records',
    'Records that are known to be in unacknowledged losses; each replica counts them',
    () => recordsIn(sources.losses()),
  );
  const counter = (name: string, help: string, value: () => number): Counter =>
    new Counter({
      name,
      help,
      registers: [registry],
      collect: function () {
        this.reset();
        this.inc(value());
      },
    });
  counter(
    'mendlog_speculative_reads_total',
    'Key read rounds sent to an extra replica because one was slow',
    () => sources.speculativeReads(),
  );
  counter(
    'mendlog_calls_refused_total',
    'Calls rejected with OVERLOADED by admission control',
    () => sources.calls().refused,
  );
  counter('mendlog_scrub_walks_total', 'Completed scrub passes', () => sources.scrub().walks);
  counter('mendlog_scrub_records_total', 'Records checked by the scrub', () => sources.scrub().records);
  new Counter({
    name: 'mendlog_scrub_findings_total',
    help: 'Corruption found by the scrub, by kind',
    labelNames: ['kind'],
    registers: [registry],
    collect: function () {
      this.reset();
      for (const [kind, number] of Object.entries(sources.scrub().found)) this.inc({ kind }, number);
    },
  });
  new Counter({
    name: 'mendlog_connection_faults_total',
    help: 'Connections closed because of a fault, by reason',
    labelNames: ['reason'],
    registers: [registry],
    collect: function () {
      this.reset();
      for (const [reason, number] of sources.connectionFaults()) this.inc({ reason }, number);
    },
  });
  gauge(
    'mendlog_clock_ahead_seconds',
    'Clock skew relative to the other nodes: positive if ahead, negative if behind, 0 if they agree',
    () => sources.clock().aheadMs / 1000,
  );
  gauge(
    'mendlog_sure_time_behind_seconds',
    'How far trusted time, which retention uses, lags the clock of this node',
    () => sources.clock().behindMs / 1000,
  );
  for (const { samples, ...description } of sources.extensionGauges)
    new Gauge({
      ...description,
      registers: [registry],
      collect: async function () {
        const current = await samples();
        this.reset();
        for (const { labels = {}, value } of current) this.set(labels, value);
      },
    });
  gaugeBy('peer', 'mendlog_peer_up', '1 while a peer is alive', () =>
    sources.peers().map(({ id, alive }) => [id, alive ? 1 : 0]),
  );
  gaugeBy('peer', 'mendlog_peer_latency_seconds', 'Round trip to a peer; 0 if it is a few milliseconds', () =>
    byPeer(Object.fromEntries(sources.links().map(({ to, latencyMs }) => [to, latencyMs / 1000]))),
  );
  gaugeBy(
    'reason',
    'mendlog_stepped_aside',
    '1 while the node leaves coordination to others, by reason',
    () =>
      [...ASIDE_REASONS, 'thread pool'].map((reason) => [reason, reason === sources.steppedAside() ? 1 : 0]),
  );
  gaugeBy('kind', 'mendlog_kernel', 'Always 1; the label names the digest kernel in use', () => [
    [sources.kernel, 1],
  ]);
}
