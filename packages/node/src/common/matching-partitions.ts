/** Lists the partitions that match patterns, without reading past the others. */

import type { NameRange, Store } from '@mendlog/core';
import type { CatalogEntry } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';

interface KnownPartitions {
  readonly store: Pick<Store, 'summaries'>;
  readonly catalog: { entries(range: NameRange): IteratorObject<CatalogEntry> };
}

/** The first names, in order, of the matching partitions that were created or have records here, without internal ones. */
export function knownNames(
  { store, catalog }: KnownPartitions,
  {
    patterns,
    after,
    limit,
  }: { readonly patterns: readonly string[]; readonly after?: string; readonly limit: number },
): string[] {
  const sources: ((prefix: string) => Iterable<{ readonly partition: string }>)[] = [
    (prefix) => catalog.entries({ prefix, after }).filter(({ exists }) => exists),
    (prefix) => store.summaries({ prefix, after, hasRecords: true }),
  ];
  const names = sources.flatMap((withPrefix) =>
    matching(patterns, withPrefix)
      .map(({ partition }) => partition)
      .filter((name) => !isInternalPartition(name))
      .take(limit)
      .toArray(),
  );
  return [...new Set(names)].sort().slice(0, limit);
}

/**
 * Yields, once each and in name order, the items that match any of these names and `prefix*` patterns. `withPrefix`
 * lists in name order.
 */
export function* matching<Item extends { readonly partition: string }>(
  patterns: readonly string[],
  withPrefix: (prefix: string) => Iterable<Item>,
): Generator<Item, undefined> {
  const ranges = Array.from(new Set(patterns), (pattern) => ({
    prefix: pattern.replace(/\*$/, ''),
    isOpen: pattern.endsWith('*'),
  })).sort((a, b) => (a.prefix === b.prefix ? (a.isOpen ? -1 : 1) : a.prefix < b.prefix ? -1 : 1));
  let covered: string | undefined;
  for (const { prefix, isOpen } of ranges) {
    if (covered !== undefined && prefix.startsWith(covered)) continue;
    if (isOpen) covered = prefix;
    for (const item of withPrefix(prefix)) {
      if (isOpen || item.partition === prefix) yield item;
      if (!isOpen) break;
    }
  }
}
