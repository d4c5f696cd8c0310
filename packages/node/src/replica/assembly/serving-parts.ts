/** The third stage of a replica's startup: the components that coordinate reads, writes and partition changes. */

import { MendlogError } from '@mendlog/core';
import { NOT_IN_SYNC } from '@mendlog/core/quorum';
import type { Task } from '@mendlog/transport/tasks';
import { startCatalogCleaner } from '../../cluster/catalog/catalog-cleaner.ts';
import { CatalogProposer } from '../../cluster/catalog/catalog-proposer.ts';
import { startCatalogSettler } from '../../cluster/catalog/catalog-settler.ts';
import { PartitionChanges } from '../../cluster/catalog/create-trim-drop-partitions.ts';
import { SharedRequests } from '../../cluster/catalog/shared-requests.ts';
import type { RecordService } from '../../protocol/record-service.ts';
import { findLost } from '../../quorum/find-lost.ts';
import { KeyReads } from '../../quorum/key-reads.ts';
import { loadFrames } from '../../quorum/load-frames.ts';
import { QuorumWrites } from '../../quorum/quorum-writes.ts';
import { RangeReads } from '../../quorum/range-reads.ts';
import { TracedWork } from '../../quorum/traced-work.ts';
import type { DropListener, ReplicaHooks, SerialPartitions, Uses } from '../extension-host.ts';
import { type NodeRecords, nodeRecords } from '../node-records.ts';
import { unservedSerialPartitions } from '../serial-partitions.ts';
import { ChangeFeed } from '../tails/change-feed.ts';
import { Readers } from '../tails/serve-reader.ts';
import { TailService } from '../tails/tail-service.ts';
import type { ClusterParts } from './cluster-parts.ts';
import type { ReplicationContext } from './config.ts';
import type { RepairParts } from './repair-parts.ts';

export interface ServingParts extends Uses<'loadFrames' | 'findLost' | 'entries' | 'changes' | 'hooks'> {
  readonly quorumWrites: QuorumWrites;
  readonly keyReads: KeyReads;
  readonly records: NodeRecords;
  readonly feed: ChangeFeed;
  readonly tails: TailService;
  readonly ranges: RangeReads;
  readonly serial: () => SerialPartitions;
  closeTasks(): Promise<unknown>;
}

export function startServingParts(parts: ReplicationContext & ClusterParts & RepairParts): ServingParts {
  const { runtime, log, store, catalog, recovery, antiEntropy, changedPartitions, load } = parts;
  const traced = new TracedWork(runtime);
  const keyReads = new KeyReads({ ...parts, traced });
  const ranges = new RangeReads({ ...parts, keyReads });
  const storing = { ...parts, placedWrites: catalog.writes };
  const quorumWrites = new QuorumWrites({
    ...storing,
    traced,
    keyReads,
    rollback: parts.lineageChecks.rollback,
    mayDiffer: (partitions) => antiEntropy.repairSoon(partitions, 'divergence'),
  });
  load.follow(quorumWrites.coordinator, keyReads.coordinator);
  const requests = new SharedRequests(parts);
  const entries = new CatalogProposer({ ...parts, requests });
  recovery.onStoreReplaced((nodeId) => {
    entries.storeReplaced(nodeId);
    quorumWrites.notify((writes) => writes.onStoreReplaced(nodeId));
    for (const { coordinator } of [keyReads, ranges]) coordinator.onStoreReplaced(nodeId);
  });
  parts.view.onChange(() => {
    quorumWrites.notify((writes) => writes.onEpochChanged());
    for (const { coordinator } of [keyReads, ranges]) coordinator.onEpochChanged();
    changedPartitions.touchAll();
  });
  catalog.onCommitted((partition) => {
    if (!catalog.exists(partition)) quorumWrites.coordinator.onDropped(partition);
  });
  catalog.onLearned(({ moved }) => {
    changedPartitions.touch(moved);
    for (const partition of moved) {
      quorumWrites.notify((writes) => writes.onMoved(partition));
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
  const quorum = { quorumWrites, keyReads, ranges };
  const feed = new ChangeFeed(parts);
  const readers = new Readers({ ...parts, ranges, serial, feed });
  const tails = new TailService({
    ...parts,
    tailsMax: parts.settings.tailsMax,
    own: { store, readers, feed },
  });
  const records = nodeRecords({
    ...parts,
    ...quorum,
    serial,
    tails,
    appendOnce: (...call) => appendOnce(...call),
  });
  const changes = new PartitionChanges({
    ...parts,
    entries,
    requests,
    guard: serial,
    reportHead: (partition) => quorumWrites.coordinator.reportHeads([partition])[0] ?? NOT_IN_SYNC,
  });
  const dropListeners: DropListener[] = [];
  const beforeForgetting: DropListener = async (partitions) => {
    for (const listener of dropListeners) await listener(partitions);
  };
  const tasks: Pick<Task, 'close'>[] = [
    readers.leveller,
    startCatalogSettler({ ...parts, changes }),
    startCatalogCleaner({ ...parts, beforeForgetting }),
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
  const frames = { loadFrames: loadFrames.bind(null, storing), findLost: findLost.bind(null, parts) };
  return { ...quorum, ...frames, entries, changes, records, feed, tails, hooks, serial, closeTasks };
}
