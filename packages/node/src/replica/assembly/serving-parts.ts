/** The third stage of a replica's startup: the components that coordinate reads, writes and partition changes. */

import { MendlogError } from '@mendlog/core';
import { NO_VOTE } from '@mendlog/core/quorum';
import type { Task } from '@mendlog/transport/tasks';
import { tasksOf } from '@mendlog/transport/tasks';
import { CatalogCleaner } from '../../cluster/catalog/catalog-cleaner.ts';
import { CatalogProposer } from '../../cluster/catalog/catalog-proposer.ts';
import { CatalogSettler } from '../../cluster/catalog/catalog-settler.ts';
import { PartitionChanges } from '../../cluster/catalog/partition-changes.ts';
import type { RecordService } from '../../protocol/record-service.ts';
import { NodeCoordinator } from '../../quorum/node-coordinator.ts';
import { RangeCoordinator } from '../../quorum/range-coordinator.ts';
import type { DropListener, ReplicaHooks, SerialPartitions } from '../extension-host.ts';
import { nodeRecords } from '../node-records.ts';
import { observedMetrics } from '../observed-calls.ts';
import { unservedSerialPartitions } from '../serial-partitions.ts';
import type { Tails } from '../tails/tails.ts';
import type { ClusterParts } from './cluster-parts.ts';
import type { ReplicationContext } from './config.ts';
import type { RepairParts } from './repair-parts.ts';

export interface ServingParts {
  readonly coordinator: NodeCoordinator;
  readonly changes: PartitionChanges;
  readonly records: RecordService & Pick<Tails, 'tailUsage'>;
  readonly ranges: RangeCoordinator;
  readonly entries: CatalogProposer;
  readonly hooks: ReplicaHooks;
  readonly serial: () => SerialPartitions;
  closeTasks(): Promise<unknown>;
}

export function startServingParts(parts: ReplicationContext & ClusterParts & RepairParts): ServingParts {
  const { runtime, log, kernel, observer, readRepair, readRepairChance, readTimeoutMs } = parts;
  const { writeTimeoutMs, store, incarnation, peers, placement, catalog, clocks, recovery } = parts;
  const { lineageChecks, antiEntropy, changedPartitions, load, levelOf, hints, survey } = parts;
  const { corruptRecords } = parts;
  const metrics = observedMetrics(parts.metrics, parts.copier.intake.pacer);
  const coordinator = new NodeCoordinator({
    placement,
    recovery,
    metrics,
    levelOf,
    readRepair,
    readRepairChance,
    writeTimeoutMs,
    store,
    hints,
    runtime,
    peers,
    log,
    incarnation,
    readTimeoutMs,
    placedWrites: catalog.writes,
    nowMs: () => clocks.stampMs(),
    onAcknowledged: (nodeId, position) => lineageChecks.rollback.advance(nodeId, position),
    mayDiffer: (partitions) => antiEntropy.repairSoon(partitions, 'divergence'),
  });
  load.follow(coordinator);
  const ranges = new RangeCoordinator({
    metrics,
    levelOf,
    readRepair,
    runtime,
    store,
    kernel,
    peers,
    placement,
    recovery,
    log,
    readRepairChance,
    readTimeoutMs,
    isBusy: load.isBusy,
    keys: coordinator.keyReads,
  });
  const entries = new CatalogProposer({ runtime, catalog, peers, placement, incarnation, log, observer });
  recovery.onStoreReplaced((nodeId) => {
    for (const part of [entries, coordinator, ranges]) part.storeReplaced(nodeId);
  });
  parts.view.onChange(() => {
    coordinator.epochChanged();
    ranges.epochChanged();
    try {
      changedPartitions.touch(store.partitions().map(({ partition }) => partition));
    } catch (thrown) {
      // The remaining listeners still have to switch to the epoch, and save it.
      tasksOf(runtime).report('epoch-change', thrown);
    }
  });
  catalog.onLearned(({ moved }) => {
    changedPartitions.touch(moved);
    for (const partition of moved) {
      coordinator.moved(partition);
      // Records that only this node holds must reach the new replicas.
      if ((store.summary(partition)?.records ?? 0) === 0) continue;
      antiEntropy.queue(partition, 'divergence').catch((error: unknown) => {
        log.warn('a partition could not be marked for repair', { partition, error });
      });
    }
  });
  let appendOnce: RecordService['appendOnce'] = () =>
    Promise.reject(new MendlogError('UNAVAILABLE', 'this replica keeps no idempotency keys'));
  let served = unservedSerialPartitions();
  const serial = (): SerialPartitions => served;
  parts.purger.fenceWithin((partition, counter) => served.removableTo(partition, counter));
  const records = nodeRecords({
    serial,
    catalog,
    survey,
    runtime,
    store,
    corruptRecords,
    placement,
    peers,
    recovery,
    clocks,
    writeTimeoutMs,
    hints,
    coordinator,
    ranges,
    foundingZones: parts.foundingZones,
    appendOnce: (append, caller) => appendOnce(append, caller),
  });
  const changes = new PartitionChanges({
    store,
    catalog,
    peers,
    placement,
    survey,
    entries,
    guard: serial,
    reportHead: (partition) => coordinator.writes.reportHeads([partition])[0] ?? NO_VOTE,
  });
  const dropListeners: DropListener[] = [];
  const beforeForgetting: DropListener = async (partitions) => {
    for (const listener of dropListeners) await listener(partitions);
  };
  const tasks: Pick<Task, 'close'>[] = [
    new CatalogSettler({ runtime, catalog, peers, log, changes }),
    new CatalogCleaner({ runtime, catalog, peers, incarnation, log, beforeForgetting }),
  ];
  const hooks: ReplicaHooks = {
    limitPurges: (limit) => parts.purger.limitWith(limit),
    beforeForgettingDrops: (listener) => void dropListeners.push(listener),
    serveKeyedAppends(serve) {
      appendOnce = serve;
    },
    serveSerialPartitions(service) {
      served = service;
    },
    closeOnStop: (task) => void tasks.push(task),
  };
  const closeTasks = () => Promise.all(tasks.map((task) => task.close()));
  return { coordinator, ranges, entries, changes, records, hooks, serial, closeTasks };
}
