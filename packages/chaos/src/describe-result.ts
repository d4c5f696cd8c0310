/** Formats a result as lines of text: each verdict, then a one-line summary. */
import { describeOutcomes, describeReport } from '@mendlog/sim';
import { FAULT_KINDS } from './fault.ts';
import type { ChaosResult } from './run-chaos.ts';

const FAILURES_SHOWN_MAX = 20;

export function violationsOf({ reports, failures }: ChaosResult): number {
  return reports.reduce((sum, { violationCount }) => sum + violationCount, failures.length);
}

export function describeResult(result: ChaosResult): string[] {
  const { failures, reports, tally } = result;
  const codes = [...tally.codes].sort(([, a], [, b]) => b - a).map(([code, count]) => `${code} ${count}`);
  return [
    ...(codes.length === 0 ? [] : [`calls that failed: ${codes.join(', ')}`]),
    ...reports.flatMap(describeReport),
    failures.length === 0
      ? 'ok    I2   all nodes healed and converged, and no call failed unexpectedly'
      : `FAIL  I2   healing, nodes and calls: ${failures.length} failures`,
    ...failures.slice(0, FAILURES_SHOWN_MAX).map((why) => `      ${why}`),
    summaryOf(result),
  ];
}

function summaryOf(result: ChaosResult): string {
  const { history, faults, tally } = result;
  const kinds = FAULT_KINDS.map((kind) => `${kind} ${faults.get(kind) ?? 0}`).join(', ');
  const changes = [...tally.changes].map(([change, count]) => `${change} ${count}`).join(', ');
  return (
    `${history.operations.length} operations (${describeOutcomes(history.operations)}); ` +
    `${tally.scans} scans (${tally.failedScans} failed); ` +
    `${changes === '' ? '' : `partitions: ${changes}; `}faults: ${kinds}; ${violationsOf(result)} violations`
  );
}
