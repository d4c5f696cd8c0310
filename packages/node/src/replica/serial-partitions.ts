/** Separates the writes of serial partitions, which an extension serves, from ordinary ones. */

import { isSerialPartition, MendlogError, type PackedGroup } from '@mendlog/core';
import { holdsBallots } from '@mendlog/core/extensions';
import { refusedWrite, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import type { RequestCaller } from '../protocol/request-caller.ts';
import type { NodeCoordinator } from '../quorum/node-coordinator.ts';
import type { SerialPartitions } from './extension-host.ts';

interface Writers {
  readonly coordinator: Pick<NodeCoordinator, 'write'>;
  readonly serial: () => Pick<SerialPartitions, 'writeGroup'>;
}

/** Coordinates a write request, and hands the groups of serial partitions to the extension. Never rejects. */
export function writeHere(
  { coordinator, serial }: Writers,
  groups: readonly PackedGroup[],
  how: WriteOptions,
  caller: RequestCaller,
): Promise<WriteOutcome[]> {
  if (groups.every(isOrdinary)) return coordinator.write(groups, how, caller);
  const ordinary = coordinator.write(groups.filter(isOrdinary), how, caller);
  let count = 0;
  return Promise.all(
    groups.map(async (group) => {
      if (!isOrdinary(group)) return await serial().writeGroup(group, how, caller);
      const index = count++;
      return (await ordinary)[index] as WriteOutcome;
    }),
  );
}

function isOrdinary({ partition }: PackedGroup): boolean {
  return !isSerialPartition(partition) && !holdsBallots(partition);
}

/** Stands in until an extension serves serial partitions, and refuses every write to one. */
export function unservedSerialPartitions(): SerialPartitions {
  const refusal = (): MendlogError =>
    new MendlogError('UNAVAILABLE', 'this replica serves no serial partitions: nothing was written');
  return {
    writeGroup: async () => refusedWrite(refusal()),
    writeAll: async (writes) => writes.map(() => refusedWrite(refusal())),
    head: () => Promise.reject(refusal()),
    load: () => Promise.reject(refusal()),
    lastRecords: () => Promise.reject(refusal()),
    removableTo: async (_, counter) => counter,
    headToDrop: (_, readHead) => readHead(),
    release: async () => {},
    close: async () => {},
  };
}
