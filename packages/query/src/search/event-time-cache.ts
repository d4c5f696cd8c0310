/**
 * The event times of recently searched ranges, by their digest. A range that changes gets another digest, so
 * an entry is never stale. The least recently used entry is evicted.
 */

import type { TimeWindow } from '@mendlog/core';
import { LruCache } from '@mendlog/core';

export class EventTimeCache {
  readonly #entries: LruCache<string, TimeWindow>;

  constructor(entriesMax: number) {
    this.#entries = new LruCache(entriesMax);
  }

  /** `zone` is that of detected times, and empty for the times of `search`. */
  get(digest: Uint8Array, zone = ''): TimeWindow | undefined {
    return this.#entries.get(textOf(digest) + zone);
  }

  set(digest: Uint8Array, times: TimeWindow, zone = ''): void {
    this.#entries.set(textOf(digest) + zone, times, 1);
  }
}

/** Spreading the bytes instead would iterate over them, which is several times slower. */
function textOf(digest: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, digest);
}
