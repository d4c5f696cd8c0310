/** Lets a client or gateway go back to an earlier epoch, since a restored cluster counts its epochs from 0 again. */

export interface EpochReport {
  readonly epoch?: number | undefined;
  readonly nodes: readonly unknown[];
}

/**
 * Detects that the cluster was replaced: returns the report to follow if every reachable node reports an epoch below
 * the known one. A node that is alone in epoch 0 is not followed: it may be the first node of the known cluster, on a
 * new disk.
 */
export function replacementOf<Report extends EpochReport>(
  known: EpochReport,
  reports: readonly Report[],
): Report | undefined {
  const epochOf = ({ epoch = 0 }: EpochReport): number => epoch;
  if (reports.some((report) => epochOf(report) >= epochOf(known))) return undefined;
  return [...reports]
    .sort((a, b) => epochOf(b) - epochOf(a))
    .find((report) => epochOf(report) > 0 || report.nodes.length > 1 || known.nodes.length === 1);
}
