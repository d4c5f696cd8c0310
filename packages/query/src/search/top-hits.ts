/** Keeps the first page of hits, in bounded memory, whatever order they are found in. */
import { frameVersion, itemAt, LIMITS, ORIGIN_HIGHEST, ORIGIN_LOWEST, type PackedGroup } from '@mendlog/core';
import type { Matches } from '../matcher/matches.js';
import {
  type Collected,
  type Collector,
  type Extent,
  type Hit,
  type HitsGoal,
  timesOverlap,
} from './collector.js';
import { compareHits, type HitPosition } from './hit-order.js';

/** The earliest position that a record of the extent can have in the results. */
export function firstPositionOf({ partition, counters, times }: Extent): HitPosition {
  return { eventTimeMs: times.toMs, partition, version: { counter: counters.to, origin: ORIGIN_HIGHEST } };
}

function lastPositionOf({ partition, counters, times }: Extent): HitPosition {
  return { eventTimeMs: times.fromMs, partition, version: { counter: counters.from, origin: ORIGIN_LOWEST } };
}

export class TopHits implements Collector {
  readonly #goal: HitsGoal;
  /** The hits kept so far, in result order. */
  readonly #hits: Hit[] = [];
  #bytes = 0;
  #last: HitPosition | undefined;
  #narrowed: HitsGoal | undefined;

  constructor(goal: HitsGoal) {
    this.#goal = goal;
  }

  get hits(): readonly Hit[] {
    return this.#hits;
  }

  /** The position of the last hit once the page is full, by count or by bytes. */
  get last(): HitPosition | undefined {
    return this.#last;
  }

  get collected(): Collected {
    return { kind: 'hits', hits: this.#hits };
  }

  get goal(): HitsGoal {
    this.#narrowed ??= this.#narrow();
    return this.#narrowed;
  }

  #narrow(): HitsGoal {
    const { window, after } = this.#goal;
    const before = this.#last ?? this.#goal.before;
    const fromMs = Math.max(window.fromMs, before?.eventTimeMs ?? window.fromMs);
    const toMs = Math.min(window.toMs, after?.eventTimeMs ?? window.toMs);
    return { ...this.#goal, window: { fromMs, toMs }, before };
  }

  fork(): Collector {
    return new TopHits(this.goal);
  }

  wants(extent: Extent): boolean {
    return (
      timesOverlap(extent.times, this.#goal.window) &&
      this.#isOpenBetween(firstPositionOf(extent), lastPositionOf(extent))
    );
  }

  add(frames: PackedGroup, { positions, timesMs, nanos }: Matches): void {
    const { partition } = frames;
    const hits: Hit[] = [];
    // Iterate backwards, because later records tend to come first in the results.
    for (let i = positions.length - 1; i >= 0; i--) {
      const frame = itemAt(frames, positions[i] as number);
      hits.push({
        eventTimeMs: timesMs[i] as number,
        nanos: nanos[i],
        partition,
        version: frameVersion(frame),
        frame,
      });
    }
    this.#insert(hits, () => true);
  }

  merge(collected: Collected): void {
    if (collected.kind !== 'hits') throw new TypeError('counts cannot be merged into hits');
    // A view would keep a whole message in memory.
    this.#insert(collected.hits, (frame) => frame.length < frame.buffer.byteLength);
  }

  #insert(found: readonly Hit[], needsCopy: (frame: Uint8Array) => boolean): void {
    const wanted = found.filter((hit) => this.#isOpenBetween(hit, hit)).sort(compareHits);
    const [first] = wanted;
    if (first === undefined) return;
    const hits = this.#hits;
    // New hits mostly belong at the end, so only the ones after them are sorted again.
    const later = hits.splice(hits.findLastIndex((hit) => compareHits(hit, first) < 0) + 1);
    for (const { frame } of later) this.#bytes -= frame.length;
    const copied = new Set(later);
    for (const hit of later.length === 0 ? wanted : later.concat(wanted).sort(compareHits)) {
      const { eventTimeMs, nanos, partition, version, frame } = hit;
      const isView = !copied.has(hit) && needsCopy(frame);
      hits.push(isView ? { eventTimeMs, nanos, partition, version, frame: new Uint8Array(frame) } : hit);
      this.#bytes += frame.length;
      if (hits.length < this.#goal.limit && this.#bytes < LIMITS.searchPageBytesMax) continue;
      this.#last = { eventTimeMs, nanos, partition, version };
      this.#narrowed = undefined;
      return;
    }
  }

  /** Whether any position from `first` to `last` can still be on the page. */
  #isOpenBetween(first: HitPosition, last: HitPosition): boolean {
    const { after } = this.#goal;
    const before = this.#last ?? this.#goal.before;
    return (
      (after === undefined || compareHits(after, last) < 0) &&
      (before === undefined || compareHits(first, before) < 0)
    );
  }
}
