/** Lists the damage of any engine in one form. */
import { formatVersion } from '../record/version.js';
import type { Store } from './store.js';
import type { DamagedBlock } from './store-extensions.js';

/** Each corrupt record of an engine that does not track blocks counts as a block of its own. */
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

/** The corrupt records of a partition's blocks that reach into a range, by formatVersion(). */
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
