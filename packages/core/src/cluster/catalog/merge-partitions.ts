/** Merges the partition lists of several nodes, each of which knows only the partitions it holds. */

interface Counts {
  readonly records: number;
  readonly bytes: number;
  readonly head: number;
  readonly trimmedTo: number;
}

interface Page<Partition> {
  /** The partitions, sorted by name. */
  readonly partitions: readonly Partition[];
  /** The last name on the page, if more follow. */
  readonly next?: string | undefined;
}

/**
 * Merges one page from each node. Takes the maximum of each count, since lagging replicas hold fewer records. Each page
 * is complete up to its last name, so the merged page is complete up to the smallest of those.
 */
export function mergePartitions<Partition extends Counts>(
  pages: readonly Page<Partition>[],
  nameOf: (partition: Partition) => string,
  limit = Number.POSITIVE_INFINITY,
): { partitions: Partition[]; next?: string } {
  const most = new Map<string, Partition>();
  for (const partition of pages.flatMap(({ partitions }) => partitions)) {
    const known = most.get(nameOf(partition)) ?? partition;
    most.set(nameOf(partition), {
      ...partition,
      records: Math.max(partition.records, known.records),
      bytes: Math.max(partition.bytes, known.bytes),
      head: Math.max(partition.head, known.head),
      trimmedTo: Math.max(partition.trimmedTo, known.trimmedTo),
    });
  }
  const ends = pages.flatMap(({ next }) => next ?? []).sort();
  const all = [...most]
    .filter(([name]) => ends[0] === undefined || name <= ends[0])
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const page = all.slice(0, limit);
  const last = page.at(-1)?.[0];
  const more = ends.length > 0 || all.length > limit;
  return {
    partitions: page.map(([, partition]) => partition),
    ...(more && last !== undefined ? { next: last } : {}),
  };
}
