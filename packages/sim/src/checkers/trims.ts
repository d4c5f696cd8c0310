/**
 * Checks how trims and partition drops affect appends.
 *
 *   I5  trimmed records stay away   no final read contains a record removed by an acknowledged trim
 *
 * checkExactlyOnce does not count an append as lost if a trim may have removed it.
 */
import { formatVersion } from '@mendlog/core';
import type { History } from '../history/history.ts';
import type { Operation, Trim } from '../history/history-line.ts';
import { type CheckReport, describeValue, ReportBuilder } from './check-report.ts';

/** Whether the trim may have removed this append. A trim with an unknown outcome may take effect later. */
export function mayHaveTaken({ to, end, outcome }: Trim, { version, start }: Operation): boolean {
  if (outcome === 'fail') return false;
  // An append that starts after the trim has ended is above anything the trim can remove.
  if (to === null) return start <= (end ?? Number.POSITIVE_INFINITY);
  return version !== null && version.counter <= to;
}

/** Checks I5: trimmed records never return. Partitions without a final read are left unchecked. */
export function checkTrimmed({ trims, finals }: History): CheckReport {
  const builder = new ReportBuilder('I5', 'trimmed records stay away');
  const trimmedTo = new Map<string, number>();
  for (const { partition, to, outcome } of trims) {
    if (finals.has(partition)) builder.checked += 1;
    else builder.unchecked += 1;
    if (outcome === 'ok' && to !== null)
      trimmedTo.set(partition, Math.max(to, trimmedTo.get(partition) ?? 0));
  }
  for (const { partition, records } of finals.values()) {
    const to = trimmedTo.get(partition) ?? 0;
    for (const { version, value } of records) {
      if (version.counter > to) continue;
      const message = `${describeValue(value)} still exists at ${formatVersion(version)} after a trim to ${to}`;
      builder.foundIn(partition, null, message);
    }
  }
  return builder.report();
}
