/** Lists a partition's put keys from the index and the overlay. */
import type { KeyRange, RecordKey } from '@mendlog/core';
import { textOfKey } from '../bytes/key-text.js';
import type { IndexReader } from '../index/index-reader.js';
import type { PartitionState } from '../partition-state.js';

export function listKeys(index: IndexReader, state: PartitionState, range: KeyRange): RecordKey[] {
  const { limit } = range;
  const prefix = textOfKey(range.prefix, 0, range.prefix.length);
  // The zero byte makes the least key above `after`.
  const above = range.after === undefined ? '' : `${textOfKey(range.after, 0, range.after.length)}\0`;
  const [, first = ''] = [above, prefix].sort();
  const indexed = index.putKeys(state.id, first, limit);
  const last = indexed.length < limit ? undefined : indexed.at(-1);
  const keys = new Set(indexed);
  for (const key of state.holders.keys())
    if (key >= first && (last === undefined || key < last) && key.startsWith(prefix)) keys.add(key);
  return [...keys]
    .filter((key) => key.startsWith(prefix))
    .sort()
    .slice(0, limit)
    .map((key) => Buffer.from(key, 'latin1'));
}
