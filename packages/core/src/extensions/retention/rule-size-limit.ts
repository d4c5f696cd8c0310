/**
 * Shares one size limit among partitions: the newest records stay, whichever partition they are in.
 *
 * Sizes are summed from the newest record backwards. So missing information only causes more to be kept, and nodes that
 * decide at different times do not remove the same excess twice. Each size is one that a majority of the partition's
 * replicas reaches, so a single replica that is behind or compresses badly changes nothing.
 */
import type { Slice } from './usage-slices.ts';

export interface SlicedPartition {
  readonly partition: string;
  /** How many replicas form a majority. */
  readonly majority: number;
  /** The slices of each replica that has responded, newest first. */
  readonly replicas: readonly (readonly Slice[])[];
}

/** The highest number that at least `majority` of the values reach; 0 if there are fewer values. */
export function reachedBy(majority: number, values: readonly number[]): number {
  return values.toSorted((a, b) => b - a)[majority - 1] ?? 0;
}

/** Returns the counter to trim each partition to, so that together they fit the limit; 0 for one that needs no trim. */
export function sizeCuts(partitions: readonly SlicedPartition[], limitBytes: number): Map<string, number> {
  const tallies = partitions.map((sliced) => ({
    ...sliced,
    keptBytes: sliced.replicas.map(() => 0),
    cuts: sliced.replicas.map((slices) => slices[0]?.to ?? 0),
  }));
  const newestFirst = tallies
    .flatMap((tally) =>
      tally.replicas.flatMap((slices, replica) =>
        slices.map((slice, i) => ({ ...slice, tally, replica, below: slices[i + 1]?.to ?? 0 })),
      ),
    )
    .sort((a, b) => b.timeMs - a.timeMs || b.to - a.to);
  let totalBytes = 0;
  for (const { tally, replica, bytes, below } of newestFirst) {
    const { majority, keptBytes, cuts } = tally;
    totalBytes -= reachedBy(majority, keptBytes);
    keptBytes[replica] = (keptBytes[replica] ?? 0) + bytes;
    totalBytes += reachedBy(majority, keptBytes);
    if (totalBytes > limitBytes) break;
    cuts[replica] = below;
  }
  // Cut where a majority of the replicas keeps everything above, since that is the size that was counted.
  return new Map(
    tallies.map(({ partition, majority, cuts }) => [
      partition,
      cuts.sort((a, b) => a - b)[majority - 1] ?? 0,
    ]),
  );
}
