import { LRUCache } from 'lru-cache';

export type LruCache<Key extends {}, Value extends {}> = LRUCache<Key, Value>;

/**
 * A cache that is bounded by the total size of its entries, in any unit. An entry has size 1 unless `set` gives it
 * another. The library's option `max` would allocate room for all entries at once.
 */
export function lruCache<Key extends {}, Value extends {}>(sizeMax: number): LruCache<Key, Value> {
  return new LRUCache({ maxSize: Math.max(1, Math.floor(sizeMax)), sizeCalculation: () => 1 });
}
