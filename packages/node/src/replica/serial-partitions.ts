/** What the replica does with serial partitions until an extension serves them: it refuses every write to one. */

import { isSerialPartition, MendlogError } from '@mendlog/core';
import { refusedWrite } from '@mendlog/core/quorum';
import type { NodeCoordinator } from '../quorum/node-coordinator.js';
import type { SerialPartitions } from './extension-host.js';

export function unservedSerialPartitions(coordinator: Pick<NodeCoordinator, 'write'>): SerialPartitions {
  const refusal = (): MendlogError =>
    new MendlogError('UNAVAILABLE', 'this replica serves no serial partitions: nothing was written');
  return {
    writeHere: async (groups, how, caller) =>
      groups.some(({ partition }) => isSerialPartition(partition))
        ? groups.map(() => refusedWrite(refusal()))
        : await coordinator.write(groups, how, caller),
    writeAll: async (writes) => writes.map(() => refusedWrite(refusal())),
    head: () => Promise.reject(refusal()),
    load: () => Promise.reject(refusal()),
    lastRecords: () => Promise.reject(refusal()),
    admitName: async () => {},
    removableTo: async (_, counter) => counter,
    settle: async () => {},
    close: async () => {},
  };
}
