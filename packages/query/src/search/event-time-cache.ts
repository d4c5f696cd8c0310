/**
 * The event times of recently searched ranges, by their digest. A range that changes gets another digest, so
 * an entry is never stale. The least recently used entry is evicted.
 */

import { type LruCache, lruCache, type TimeWindow } from '@mendlog/core';
import { ALL_TIME } from './collector.ts';

export class EventTimeCache {
  readonly #entries: LruCache<string, TimeWindow>;

  constructor(entriesMax: number) {
    this.#entries = lruCache(entriesMax);
  }

  /**
   * Returns the cached event times of the range with this digest. Times that are parsed from log text depend on the
   * time zone and log format, so `zone` identifies both.
   */
  get(digest: Uint8Array, zone: string): TimeWindow | undefined {
    return this.#entries.get(textOf(digest) + zone);
  }

  set(digest: Uint8Array, times: TimeWindow, zone: string): void {
    // Do not cache an unbounded window: it would keep a later search from finding the real bounds.
    if (times.fromMs <= ALL_TIME.fromMs && times.toMs >= ALL_TIME.toMs) return;
    this.#entries.set(textOf(digest) + zone, times);
  }
}

/** Converts a digest to a string key. Spreading its bytes would iterate over them, which is several times slower. */
function textOf(digest: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, digest);
}
