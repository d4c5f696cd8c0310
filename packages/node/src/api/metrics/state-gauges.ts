/**
 * Gauges of a node's state, read from its components on each scrape. A peer or status with nothing to report
 * is exported as 0, so that graphs and alerts have a series before the first event.
 */

import { DISK_TROUBLES, type DiskTrouble } from '@mendlog/core';
import { ASIDE_REASONS } from '@mendlog/core/cluster';
import { storedBytesIn } from '@mendlog/core/extensions';
import { recordsIn } from '@mendlog/core/repair';
import type { ConnectionFaults } from '@mendlog/transport/connection-faults';
import type { NodeTotals } from '../../protocol/node-status.ts';
import { mergeLosses } from '../../repair/loss/merge-losses.ts';
import type { Replica } from '../../replica/replica-lifecycle.ts';
import type { AdmissionControl } from '../overload/admission-control.ts';
import type { DiskForecast } from './disk-forecast.ts';
import { counter, counterBy, gauge, gaugeBy, type Metric, type Sample } from './metric-text.ts';

interface NodeState {
  readonly totals: () => NodeTotals;
  readonly disk: {
    readonly diskTrouble: DiskTrouble | undefined;
    readonly indexLagBytes: number;
    readonly storedBytes: Readonly<Record<string, number>>;
  };
  readonly forecast: DiskForecast;
  readonly gate: AdmissionControl;
  readonly faults: ConnectionFaults;
}

const DAYS_LEFT_MAX = 3650;

export function stateGauges(replica: Replica, { totals, disk, forecast, gate, faults }: NodeState): Metric[] {
  const { self, store, kernel, clocks, peers, quorumWrites, keyReads, diskMonitor } = replica;
  const { hints, recovery, antiEntropy, detector, verifiedTimes, trees, scrubber, losses, copier } = replica;
  const peerIds = (): string[] => peers.nodeIds.filter((id) => id !== self);
  /** Fills in 0 for peers without a value. */
  const byPeer = (values: Readonly<Record<string, number>>): [string, number][] =>
    Object.entries({ ...Object.fromEntries(peerIds().map((id) => [id, 0])), ...values });
  const openLosses = (): readonly { readonly records: number }[] => mergeLosses([[self, losses.open()]]);
  const steppedAside = (): string | undefined =>
    diskMonitor.blamesPoolFor(peers.fitness.aside) ? 'thread pool' : peers.fitness.aside;
  const trafficWith = (peer: string): Sample[] => {
    const { hintBytes, pushedBytes, pulledBytes } = copier.linkTo(peer).traffic;
    return [
      { labels: { from: self, to: peer, mechanism: 'hints' }, value: hintBytes },
      { labels: { from: self, to: peer, mechanism: 'merkle' }, value: pushedBytes },
      { labels: { from: peer, to: self, mechanism: 'merkle' }, value: pulledBytes },
    ];
  };

  return [
    gauge('mendlog_index_lag_bytes', 'Bytes flushed but not yet indexed', () => disk.indexLagBytes),
    gaugeBy('form', 'mendlog_stored_bytes', 'Disk space of records, compressed or uncompressed', () =>
      Object.entries(disk.storedBytes),
    ),
    gaugeBy(
      'partition',
      'mendlog_partition_stored_bytes',
      'Disk space of each partition, including internal ones; the largest 1,000',
      () => store.largestPartitions().map((partition) => [partition, storedBytesIn(store, partition)]),
    ),
    gauge(
      'mendlog_disk_free_bytes',
      'Free space on the data disk',
      () => forecast.current.diskFreeBytes ?? 0,
    ),
    gauge(
      'mendlog_disk_size_bytes',
      'Size of the data disk; 0 without one',
      () => forecast.current.diskTotalBytes ?? 0,
    ),
    gauge(
      'mendlog_disk_time_left_seconds',
      'Time until the data disk is full at the growth of the last hour, up to ten years',
      () => 86_400 * Math.min(forecast.current.diskDaysLeft ?? DAYS_LEFT_MAX, DAYS_LEFT_MAX),
    ),
    gauge('hints_pending', 'Hints awaiting replay', () => hints.stats().pending),
    gaugeBy('target', 'mendlog_hints_pending_by_target', 'Pending hints, by target', () =>
      byPeer(hints.stats().byTarget),
    ),
    gaugeBy('target', 'mendlog_hints_oldest_age_seconds', 'Age of the oldest pending hint, by target', () =>
      byPeer(hints.agesMs()).map(([target, ageMs]) => [target, ageMs / 1000]),
    ),
    counterBy('state', 'mendlog_hints_total', 'Hints since startup, by state', () => {
      const { stored, replayed, expired, dropped, failed } = hints.stats();
      return Object.entries({ stored, replayed, expired, dropped, failed });
    }),
    gauge(
      'mendlog_partitions',
      'Partitions on this replica, without internal ones',
      () => totals().partitions,
    ),
    gauge(
      'mendlog_records',
      'Records on this replica, without those of internal partitions',
      () => totals().records,
    ),
    gauge(
      'mendlog_store_votes',
      '1 if all partitions on this node are in sync, 0 while it is recovering',
      () => (recovery.status() === undefined ? 1 : 0),
    ),
    gauge(
      'mendlog_partitions_without_vote',
      'Partitions that this node is still recovering',
      () => recovery.status()?.partitions ?? 0,
    ),
    gaugeBy('reason', 'mendlog_disk_refuses_writes', '1 while the disk refuses writes, by reason', () => {
      const trouble = disk.diskTrouble;
      return DISK_TROUBLES.map((reason) => [reason, reason === trouble ? 1 : 0]);
    }),
    gauge(
      'mendlog_write_queue_bytes',
      'Bytes queued for a group commit',
      () => quorumWrites.coordinator.queuedBytes,
    ),
    gauge('mendlog_read_queue_reads', 'Queued key reads', () => keyReads.coordinator.queued),
    gauge(
      'mendlog_tokens_expiring',
      'Tokens that should be replaced, because they expire soon',
      () => totals().expiringTokens?.count ?? 0,
    ),
    gauge('mendlog_calls', 'Calls in flight in this process', () => gate.calls),
    gauge('mendlog_merkle_cached_trees', 'Cached Merkle trees', () => trees.cachedTrees),
    gauge('mendlog_repair_paused', '1 while repair is paused on this node', () =>
      Number(antiEntropy.isPaused),
    ),
    gauge(
      'mendlog_jobs_paused',
      'Jobs that are paused singly, or wait after a cancellation',
      () => antiEntropy.control.paused?.count ?? 0,
    ),
    gauge(
      'mendlog_repair_records_left',
      'Estimated records that started jobs have yet to repair',
      () => antiEntropy.running.recordsLeft,
    ),
    gaugeBy('status', 'mendlog_jobs', 'Retained anti-entropy jobs, by status', () =>
      Object.entries(antiEntropy.jobs.countByStatus()),
    ),
    gauge(
      'mendlog_reconciliation_oldest_pending_seconds',
      'Age of the oldest pending anti-entropy job',
      () => antiEntropy.jobs.oldestPendingMs() / 1000,
    ),
    gauge(
      'mendlog_unverified_age_seconds',
      'Age of the oldest data that has not been verified against all other replicas',
      () => (detector?.unverifiedMs ?? 0) / 1000,
    ),
    gauge(
      'mendlog_oldest_verified_age_seconds',
      'Longest time since the replicas of a partition were verified equal',
      () => verifiedTimes.oldestAgeMs('verified') / 1000,
    ),
    gauge(
      'mendlog_oldest_scrubbed_age_seconds',
      'Longest time since a replica of a partition was scrubbed',
      () => verifiedTimes.oldestAgeMs('scrubbed') / 1000,
    ),
    gauge('mendlog_damaged_records', 'Corrupt records not yet repaired from another replica', () =>
      recordsIn(losses.damaged()),
    ),
    gauge('mendlog_losses', 'Losses of data that no operator has acknowledged', () => openLosses().length),
    gauge(
      'mendlog_lost_records',
      'Records that are known to be in unacknowledged losses; each replica counts them',
      () => recordsIn(openLosses()),
    ),
    counter(
      'mendlog_speculative_reads_total',
      'Key read rounds sent to an extra replica because one was slow',
      () => keyReads.coordinator.speculative,
    ),
    counter(
      'mendlog_calls_refused_total',
      'Calls rejected with OVERLOADED by admission control',
      () => gate.refused,
    ),
    counter('mendlog_scrub_walks_total', 'Completed scrub passes', () => scrubber.counts.walks),
    counter('mendlog_scrub_records_total', 'Records checked by the scrub', () => scrubber.counts.records),
    counterBy('kind', 'mendlog_scrub_findings_total', 'Corruption found by the scrub, by kind', () =>
      Object.entries(scrubber.counts.found),
    ),
    counterBy(
      'reason',
      'mendlog_connection_faults_total',
      'Connections closed because of a fault, by reason',
      () => faults.counts,
    ),
    gauge(
      'mendlog_clock_ahead_seconds',
      'Clock skew relative to the other nodes: positive if ahead, negative if behind, 0 if they agree',
      () => clocks.aheadMs(self) / 1000,
    ),
    gauge(
      'mendlog_sure_time_behind_seconds',
      'How far trusted time, which retention uses, lags the clock of this node',
      () => clocks.behindMs / 1000,
    ),
    gaugeBy('peer', 'mendlog_peer_up', '1 while a peer is alive', () =>
      peerIds().map((id) => [id, peers.isAlive(id) ? 1 : 0]),
    ),
    gaugeBy(
      'peer',
      'mendlog_peer_latency_seconds',
      'Round trip to a peer; 0 if it is a few milliseconds',
      () =>
        byPeer(
          Object.fromEntries(peers.fitness.own.links.map(({ to, latencyMs }) => [to, latencyMs / 1000])),
        ),
    ),
    gaugeBy(
      'reason',
      'mendlog_stepped_aside',
      '1 while the node leaves coordination to others, by reason',
      () => [...ASIDE_REASONS, 'thread pool'].map((reason) => [reason, reason === steppedAside() ? 1 : 0]),
    ),
    gaugeBy('kind', 'mendlog_kernel', 'Always 1; the label names the digest kernel in use', () => [
      [kernel.kind, 1],
    ]),
    {
      name: 'mendlog_healing_link_bytes_total',
      help: 'Bytes of hints and repairs between two nodes, in the transfers that this node drives',
      type: 'counter',
      samples: () => peerIds().flatMap(trafficWith),
    },
  ];
}
