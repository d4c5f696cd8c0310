/** Connects the gauges to the parts of a node. */

import type { DiskTrouble } from '@mendlog/core';
import { storedBytesIn } from '@mendlog/core/extensions';
import { recordsIn } from '@mendlog/core/repair';
import type { ConnectionFaults } from '@mendlog/transport/connection-faults';
import { tasksOf } from '@mendlog/transport/tasks';
import { heldPartitions } from '../../common/held-partitions.js';
import type { NodeTotals } from '../../protocol/node-status.js';
import { mergeLosses } from '../../repair/loss/merge-losses.js';
import type { Replica } from '../../replica/replica-lifecycle.js';
import type { AdmissionControl } from '../overload/admission-control.js';
import type { DiskForecast } from './disk-forecast.js';
import type { MetricSources } from './state-gauges.js';

interface NodeState {
  readonly totals: () => NodeTotals;
  readonly disk: {
    readonly diskTrouble: DiskTrouble | undefined;
    readonly indexLagBytes: number;
    readonly storedBytes: Readonly<Record<string, number>>;
  };
  readonly forecast: DiskForecast;
  readonly refusals: MetricSources['refusals'];
  readonly log: MetricSources['log'];
  readonly gate: AdmissionControl;
  readonly faults: ConnectionFaults;
  readonly extensionGauges: MetricSources['extensionGauges'];
}

export function metricSourcesOf(
  replica: Replica,
  { totals, disk, forecast, gate, refusals, log, faults, extensionGauges }: NodeState,
): MetricSources {
  const {
    self,
    kernel,
    hints,
    recovery,
    coordinator,
    antiEntropy,
    detector,
    trees,
    scrubber,
    clocks,
    peers,
  } = replica;
  return {
    kernel: kernel.kind,
    tasks: tasksOf(replica.runtime),
    hints: () => hints.stats(),
    hintAgesMs: () => hints.agesMs(),
    totals,
    refusals,
    log,
    diskTrouble: () => disk.diskTrouble,
    withoutVote: () => recovery.withoutVote(),
    indexLagBytes: () => disk.indexLagBytes,
    storedBytes: () => disk.storedBytes,
    diskSpace: () => forecast.current,
    partitionBytes: () =>
      heldPartitions(replica.store).map(({ partition }) => [
        partition,
        storedBytesIn(replica.store, partition),
      ]),
    writeQueueBytes: () => coordinator.writes.queuedBytes,
    readQueueReads: () => coordinator.keyReads.queued,
    speculativeReads: () => coordinator.keyReads.speculative,
    calls: () => ({ inFlight: gate.calls, refused: gate.refused }),
    isRepairPaused: () => antiEntropy.isPaused,
    pausedJobs: () => antiEntropy.control.paused?.count ?? 0,
    repairRecordsLeft: () => antiEntropy.recordsLeft,
    jobs: () => antiEntropy.countByStatus(),
    oldestPendingJobMs: () => antiEntropy.oldestPendingMs(),
    unverifiedMs: () => detector?.unverifiedMs ?? 0,
    oldestProofMs: (kind) => replica.proofs.oldestAgeMs(kind),
    cachedTrees: () => trees.cachedTrees,
    extensionGauges,
    damagedRecords: () => recordsIn(replica.losses.damaged()),
    losses: () => mergeLosses([[self, replica.losses.open()]]),
    scrub: () => scrubber.counts,
    connectionFaults: () => faults.counts,
    clock: () => ({ aheadMs: clocks.aheadMs(self), behindMs: clocks.behindMs }),
    peers: () => peers.nodeIds.filter((id) => id !== self).map((id) => ({ id, alive: peers.isAlive(id) })),
    links: () => peers.fitness.own.links,
    traffic: (peer) => replica.copier.linkTo(peer).traffic,
    steppedAside: () =>
      replica.diskMonitor.blamesPoolFor(peers.fitness.aside) ? 'thread pool' : peers.fitness.aside,
  };
}
