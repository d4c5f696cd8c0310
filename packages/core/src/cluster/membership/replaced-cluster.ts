/** Lets a client or gateway go back to an earlier epoch, since a restored cluster counts its epochs from 0 again. */

export interface EpochReport {
  readonly epoch?: number | undefined;
  readonly nodes: readonly unknown[];
}

/**
 * Takes what each reachable node reports, and returns the report to follow if all of them are behind the known epoch.
 * A node that is alone in epoch 0 does not count: it may be the first node of the known cluster, on a new disk.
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
