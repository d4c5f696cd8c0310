/** Keeps the first page of hits, in bounded memory, whatever order they are found in. */
import { frameVersion, itemAt, LIMITS, ORIGIN_HIGHEST, ORIGIN_LOWEST, type PackedGroup } from '@mendlog/core';
import type { Matches } from '../matcher/matches.ts';
import {
  type Collected,
  type Collector,
  type Extent,
  type Hit,
  type HitsGoal,
  type SearchGoal,
  timesOverlap,
  wantsOldestFirst,
} from './collector.ts';
import { type compareHits, type HitPosition, hitOrder } from './hit-order.ts';

/** Sorts extents by the earliest position that their records can have in the results. */
export function inResultOrder<Item extends Extent>(extents: Item[], goal: SearchGoal): Item[] {
  const isOldestFirst = wantsOldestFirst(goal);
  const [compare, firstOf] = [hitOrder(isOldestFirst), isOldestFirst ? oldestPositionOf : newestPositionOf];
  return extents.sort((a, b) => compare(firstOf(a), firstOf(b)));
}

function newestPositionOf({ partition, counters, times }: Extent): HitPosition {
  return { eventTimeMs: times.toMs, partition, version: { counter: counters.to, origin: ORIGIN_HIGHEST } };
}

function oldestPositionOf({ partition, counters, times }: Extent): HitPosition {
  return { eventTimeMs: times.fromMs, partition, version: { counter: counters.from, origin: ORIGIN_LOWEST } };
}

export class TopHits implements Collector {
  readonly #goal: HitsGoal;
  readonly #compare: typeof compareHits;
  /** The hits kept so far, in result order. */
  readonly #hits: Hit[] = [];
  #bytes = 0;
  #last: HitPosition | undefined;
  #narrowed: HitsGoal | undefined;

  constructor(goal: HitsGoal) {
    this.#goal = goal;
    this.#compare = hitOrder(goal.isOldestFirst);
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
    const { window, after, isOldestFirst } = this.#goal;
    const before = this.#last ?? this.#goal.before;
    const [oldest, newest] = isOldestFirst ? [after, before] : [before, after];
    const fromMs = Math.max(window.fromMs, oldest?.eventTimeMs ?? window.fromMs);
    const toMs = Math.min(window.toMs, newest?.eventTimeMs ?? window.toMs);
    return { ...this.#goal, window: { fromMs, toMs }, before };
  }

  fork(): Collector {
    return new TopHits(this.goal);
  }

  wants(extent: Extent): boolean {
    if (!timesOverlap(extent.times, this.#goal.window)) return false;
    const [newest, oldest] = [newestPositionOf(extent), oldestPositionOf(extent)];
    return this.#goal.isOldestFirst
      ? this.#isOpenBetween(oldest, newest)
      : this.#isOpenBetween(newest, oldest);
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
    const compare = this.#compare;
    const wanted = found.filter((hit) => this.#isOpenBetween(hit, hit)).sort(compare);
    const [first] = wanted;
    if (first === undefined) return;
    const hits = this.#hits;
    // New hits mostly belong at the end, so only the ones after them are sorted again.
    const later = hits.splice(hits.findLastIndex((hit) => compare(hit, first) < 0) + 1);
    for (const { frame } of later) this.#bytes -= frame.length;
    const copied = new Set(later);
    for (const hit of later.length === 0 ? wanted : later.concat(wanted).sort(compare)) {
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
      (after === undefined || this.#compare(after, last) < 0) &&
      (before === undefined || this.#compare(first, before) < 0)
    );
  }
}
