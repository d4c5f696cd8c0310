/** Lists the corrupt records of any storage engine in one form. */
import { formatVersion } from '../record/version.ts';
import type { Store } from './store.ts';
import type { DamagedBlock } from './store-extensions.ts';

/**
 * Returns the store's corrupt records, grouped by block. If the engine does not track blocks, each record counts as a
 * block of its own.
 */
export function damagedBlocks(store: Pick<Store, 'integrity' | 'trimmedTo'>): DamagedBlock[] {
  const { integrity } = store;
  if (integrity?.damagedBlocks !== undefined) return integrity.damagedBlocks();
  return (integrity?.damaged() ?? []).flatMap(({ partition, versions }) =>
    versions
      .filter(({ counter }) => counter > store.trimmedTo(partition))
      .map((version) => ({
        partition,
        id: `${partition} ${formatVersion(version)}`,
        records: 1,
        counters: { from: version.counter, to: version.counter },
        written: undefined,
        versions: () => [version],
      })),
  );
}

/**
 * The versions, as formatVersion() text, of all corrupt records in the partition's blocks that overlap a counter range.
 */
export function corruptVersionsAround(
  blocks: readonly DamagedBlock[],
  partition: string,
  { from, to }: DamagedBlock['counters'],
): Set<string> {
  const near = blocks.filter(
    (block) => block.partition === partition && block.counters.from <= to && block.counters.to >= from,
  );
  return new Set(near.flatMap((block) => block.versions().map(formatVersion)));
}
