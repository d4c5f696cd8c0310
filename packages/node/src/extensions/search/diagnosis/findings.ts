/** Remembers which partitions have a match of a filter, so that most queries need no search for their warnings. */

import { lruCache, type TimeWindow } from '@mendlog/core';

/** Describes one search of one partition, whose result is cached. */
export interface Searched {
  /** Identifies the partition, how it is read, and the filter. */
  readonly key: string;
  readonly window: TimeWindow;
  /** The partition's highest counter. */
  readonly head: number;
}

const BYTES_MAX = 2 * 1024 * 1024;
const ENTRY_BYTES = 200;
/**
 * How long a cached result is valid. Entries must expire because repairs and trims change a partition without changing
 * its highest counter.
 */
const AGE_MS_MAX = 60_000;
/** A cached "no match" stays valid while the partition has grown by at most this fraction. */
const GROWTH_MAX = 0.001;

export class Findings {
  readonly #known = lruCache<string, Searched & { hasMatch: boolean; atMs: number }>(BYTES_MAX);
  readonly #clock: { now(): number };

  constructor(clock: { now(): number }) {
    this.#clock = clock;
  }

  get({ key, window, head }: Searched): boolean | undefined {
    const known = this.#known.get(key);
    if (known === undefined || this.#clock.now() - known.atMs > AGE_MS_MAX) return undefined;
    const holds = known.hasMatch
      ? contains(window, known.window)
      : contains(known.window, window) && Math.abs(head - known.head) <= GROWTH_MAX * head;
    return holds ? known.hasMatch : undefined;
  }

  set(searched: Searched, hasMatch: boolean): void {
    const { key } = searched;
    this.#known.set(
      key,
      { ...searched, hasMatch, atMs: this.#clock.now() },
      { size: ENTRY_BYTES + key.length },
    );
  }
}

function contains(outer: TimeWindow, inner: TimeWindow): boolean {
  return outer.fromMs <= inner.fromMs && inner.toMs <= outer.toMs;
}
