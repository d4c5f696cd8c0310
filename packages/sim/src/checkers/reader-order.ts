/** Checks the order in which a tail or consumer has delivered the writes of a history, which were all by majorities. */
import { formatVersion } from '@mendlog/core';
import type { Operation } from '../history/history-line.ts';
import { type CheckReport, ReportBuilder } from './check-report.ts';

export interface Delivered {
  readonly partition: string;
  readonly version: string;
}

/** I44: an append is first delivered before every write that began after it was acknowledged. */
export function checkReaderOrder(
  reader: string,
  operations: readonly Operation[],
  delivered: Iterable<Delivered>,
): CheckReport {
  const report = new ReportBuilder('I44', `the order of a ${reader}`);
  const undelivered = new Map<string, Operation>();
  for (const write of operations)
    if (write.op !== 'get' && write.outcome === 'ok' && write.version !== null)
      undelivered.set(`${write.partition}/${formatVersion(write.version)}`, write);
  /** For each partition, the delivered write with the latest start time so far. */
  const latest = new Map<string, Operation>();
  for (const { partition, version } of delivered) {
    const write = undelivered.get(`${partition}/${version}`);
    if (write === undefined) continue;
    undelivered.delete(`${partition}/${version}`);
    const before = latest.getOrInsert(partition, write);
    if (write.start > before.start) latest.set(partition, write);
    // A put that was replaced is not owed, and may come late from a replica that still has it.
    if (write.op !== 'append') continue;
    report.checked++;
    if (write.end === null || write.end >= before.start) continue;
    const message = 'an append is delivered after a write that began after it was acknowledged';
    report.found(() => ({ partition, key: null, message, operations: [write, before] }));
  }
  return report.report();
}
