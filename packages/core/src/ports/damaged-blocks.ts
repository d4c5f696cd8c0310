import { formatVersion } from '../record/versions-and-ids.ts';
import type { DamagedBlock } from './store-extensions.ts';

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
