import { MendlogError } from '@mendlog/core';
import { refusedWrite } from '@mendlog/core/quorum';
import type { SerialPartitions } from './extension-host.ts';

/** Stands in until an extension serves serial partitions, and refuses every write to one. */
export function unservedSerialPartitions(): SerialPartitions {
  const refusal = (): MendlogError =>
    new MendlogError('UNAVAILABLE', 'this replica serves no serial partitions: nothing was written');
  return {
    writeGroup: async () => refusedWrite(refusal()),
    writeAll: async (writes) => writes.map(() => refusedWrite(refusal())),
    head: () => Promise.reject(refusal()),
    load: () => Promise.reject(refusal()),
    snapshotPage: () => Promise.reject(refusal()),
    lastRecords: () => Promise.reject(refusal()),
    removableTo: async (_, counter) => counter,
    headToDrop: (_, readHead) => readHead(),
    release: async () => {},
    close: async () => {},
  };
}
