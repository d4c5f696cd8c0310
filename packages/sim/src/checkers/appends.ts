/**
 * Append checks.
 *
 *   I9   exactly-once append  every acknowledged append appears once in the final read, at its acknowledged
 *                             version, unless a trim may have removed it; an append with an unknown outcome
 *                             appears at most once, a failed one never, and no other record appears
 *   I10  session order        a client's sequential appends to a partition have ascending versions, including
 *                             those with an unknown outcome that the final read found; the final read is
 *                             sorted by version
 *
 * versions.ts checks real-time order across clients, including puts.
 */
import { compareVersions, formatVersion, groupValues, type Version } from '@mendlog/core';
import type { History } from '../history/history.ts';
import type { FinalRead, Operation, Trim } from '../history/history-line.ts';
import { type CheckReport, describeOperation, describeValue, ReportBuilder } from './check-report.ts';
import { groupsOf } from './groups.ts';
import { mayHaveTaken } from './trims.ts';
import { appendsWithVersions, judgeOrder } from './version-order.ts';

/** Checks I9, exactly-once append. Appends to a partition without a final read are left unchecked. */
export function checkExactlyOnce(history: History): CheckReport {
  const builder = new ReportBuilder('I9', 'exactly-once append');
  const appends = history.operations.filter(({ op }) => op === 'append');
  const checkable = appends.filter(({ partition }) => history.finals.has(partition));
  builder.checked = checkable.length;
  builder.unchecked = appends.length - checkable.length;
  const byPartition = Map.groupBy(checkable, ({ partition }) => partition);
  for (const final of history.finals.values()) {
    const trims = history.trims.filter(({ partition }) => partition === final.partition);
    checkFinalRead(builder, final, { appends: byPartition.get(final.partition) ?? [], trims });
  }
  return builder.report();
}

function checkFinalRead(
  builder: ReportBuilder,
  final: FinalRead,
  { appends, trims }: { readonly appends: readonly Operation[]; readonly trims: readonly Trim[] },
): void {
  const { partition } = final;
  const versionsOf = groupValues(final.records, ({ value, version }) => [value, version]);
  for (const append of appends) {
    const versions = versionsOf.get(append.value ?? '') ?? [];
    versionsOf.delete(append.value ?? '');
    const problem = findProblem(append, versions, trims);
    if (problem === undefined) continue;
    const message = `${problem}: ${describeOperation(append)}`;
    builder.found(() => ({ partition, key: null, message, operations: [append] }));
  }
  for (const [value, versions] of versionsOf) {
    const message = `${describeValue(value)}, at ${listed(versions)}, was never appended`;
    builder.foundIn(partition, null, message);
  }
}

function findProblem(
  append: Operation,
  found: readonly Version[],
  trims: readonly Trim[],
): string | undefined {
  const { outcome, version } = append;
  if (found.length > 1) return `an append appears ${found.length} times, at ${listed(found)}`;
  const [only] = found;
  if (outcome === 'fail') return only && `a failed append appears at ${listed(found)}`;
  if (outcome === 'unknown' || version === null) return undefined;
  if (only === undefined)
    return trims.some((trim) => mayHaveTaken(trim, append)) ? undefined : 'an acknowledged append is lost';
  if (compareVersions(only, version) !== 0) return `an acknowledged append moved to ${listed(found)}`;
  return undefined;
}

const VERSIONS_SHOWN_MAX = 5;

function listed(versions: readonly Version[]): string {
  const shown = versions.slice(0, VERSIONS_SHOWN_MAX).map(formatVersion).join(', ');
  return versions.length > VERSIONS_SHOWN_MAX ? `${shown}, …` : shown;
}

/** Checks I10, session order: each client's sequential appends have ascending versions. */
export function checkSessionOrder(history: History): CheckReport {
  const builder = new ReportBuilder('I10', 'session order');
  const sessions = groupsOf(
    appendsWithVersions(history),
    ({ operation }) => `${operation.partition}/${operation.client}`,
  );
  for (const appends of sessions) judgeOrder(builder, { earlier: appends, later: appends, equal: false });
  for (const { partition, records } of history.finals.values()) {
    for (const [index, { version }] of records.entries()) {
      const before = records[index - 1];
      // Duplicate versions are reported by I6 and I9.
      if (before === undefined || compareVersions(before.version, version) <= 0) continue;
      const message = `the final read has ${formatVersion(before.version)} before ${formatVersion(version)}`;
      builder.foundIn(partition, null, message);
    }
  }
  return builder.report();
}
