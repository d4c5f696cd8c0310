/** Merges the partition lists of several nodes, each of which knows only the partitions it holds. */

import { forEachConcurrently } from '../../common/for-each-concurrently.ts';
import { codeOf } from '../../errors/thrown.ts';

const LOOKUPS_AT_ONCE = 64;

interface Totals {
  readonly partitionId: string;
  readonly primaries: readonly string[];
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

interface MergeOptions {
  /** The nodes that sent no page. */
  readonly unreachable?: readonly string[] | undefined;
  readonly limit?: number;
  /** Asks a quorum for a partition. Rejects with NOT_FOUND if there is none. */
  readonly lookUp: (partitionId: string) => Promise<unknown>;
}

/**
 * Merges one page from each node. Takes the maximum of each count, since lagging replicas hold fewer records. Each page
 * is complete up to its last name, so the merged page is complete up to the smallest of those. A name that at most half
 * of its responding replicas list is looked up, since they may have missed its drop.
 */
export async function mergePartitions<Partition extends Totals>(
  pages: readonly Page<Partition>[],
  { unreachable = [], limit = Number.POSITIVE_INFINITY, lookUp }: MergeOptions,
): Promise<{ partitions: Partition[]; next?: string }> {
  const listed = Map.groupBy(
    pages.flatMap(({ partitions }) => partitions),
    ({ partitionId }) => partitionId,
  );
  const ends = pages.flatMap(({ next }) => next ?? []).sort();
  const all = [...listed.keys()].filter((name) => ends[0] === undefined || name <= ends[0]).sort();
  const names = all.slice(0, limit);
  const isDoubtful = (copies: readonly Partition[] = []): boolean =>
    copies.some(
      ({ primaries }) => primaries.filter((id) => !unreachable.includes(id)).length >= 2 * copies.length,
    );
  const doubtful = names.filter((name) => isDoubtful(listed.get(name)));
  await forEachConcurrently(doubtful, LOOKUPS_AT_ONCE, (name) =>
    lookUp(name).catch((thrown: unknown) => codeOf(thrown) === 'NOT_FOUND' && listed.delete(name)),
  );
  const last = names.at(-1);
  const more = ends.length > 0 || all.length > limit;
  return {
    partitions: names.flatMap((name) => listed.get(name)?.reduce(withHigherCounts) ?? []),
    ...(more && last !== undefined ? { next: last } : {}),
  };
}

function withHigherCounts<Partition extends Totals>(known: Partition, partition: Partition): Partition {
  return {
    ...partition,
    records: Math.max(partition.records, known.records),
    bytes: Math.max(partition.bytes, known.bytes),
    head: Math.max(partition.head, known.head),
    trimmedTo: Math.max(partition.trimmedTo, known.trimmedTo),
  };
}
