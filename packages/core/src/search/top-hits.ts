/** Keeps the first page of hits, in bounded memory, whatever order they are found in. */
import { LIMITS } from '../limits.js';
import { itemAt, type PackedGroup } from '../protocol/packed.js';
import { frameVersion } from '../record.js';
import { ORIGIN_HIGHEST, ORIGIN_LOWEST } from '../version.js';
import {
  type Collected,
  type Collector,
  type Extent,
  type Hit,
  type HitsGoal,
  timesOverlap,
} from './collector.js';
import { compareHits, type HitPosition } from './hit-order.js';
import type { Matches } from './query/matcher.js';

/** The earliest position that a record of the extent can have in the results. */
export function firstPositionOf({ partition, counters, times }: Extent): HitPosition {
  return { eventTimeMs: times.toMs, partition, version: { counter: counters.to, origin: ORIGIN_HIGHEST } };
}

function lastPositionOf({ partition, counters, times }: Extent): HitPosition {
  return { eventTimeMs: times.fromMs, partition, version: { counter: counters.from, origin: ORIGIN_LOWEST } };
}

export class TopHits implements Collector {
  readonly #goal: HitsGoal;
  /** In result order. */
  #hits: Hit[] = [];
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
    const { window, limit, after } = this.#goal;
    const before = this.#last ?? this.#goal.before;
    const fromMs = Math.max(window.fromMs, before?.eventTimeMs ?? window.fromMs);
    const toMs = Math.min(window.toMs, after?.eventTimeMs ?? window.toMs);
    return { kind: 'hits', window: { fromMs, toMs }, limit, after, before };
  }

  wants(extent: Extent): boolean {
    return (
      timesOverlap(extent.times, this.#goal.window) &&
      this.#isOpenBetween(firstPositionOf(extent), lastPositionOf(extent))
    );
  }

  add(frames: PackedGroup, { positions, timesMs }: Matches): void {
    const { partition } = frames;
    const hits = Array.from(positions, (position, i): Hit => {
      const frame = itemAt(frames, position);
      return { eventTimeMs: timesMs[i] as number, partition, version: frameVersion(frame), frame };
    });
    this.merge({ kind: 'hits', hits });
  }

  merge(collected: Collected): void {
    if (collected.kind !== 'hits') throw new TypeError('counts cannot be merged into hits');
    const wanted = collected.hits.filter((hit) => this.#isOpenBetween(hit, hit));
    if (wanted.length === 0) return;
    // A frame is a view that would keep a whole page or message in memory.
    const hits = [...this.#hits, ...wanted.map((hit) => ({ ...hit, frame: new Uint8Array(hit.frame) }))];
    this.#hits = hits.sort(compareHits);
    let bytes = 0;
    const end = hits.findIndex(({ frame }, i) => {
      bytes += frame.length;
      return i + 1 >= this.#goal.limit || bytes >= LIMITS.searchPageBytesMax;
    });
    if (end < 0) return;
    hits.length = end + 1;
    const { eventTimeMs, partition, version } = hits[end] as Hit;
    this.#last = { eventTimeMs, partition, version };
    this.#narrowed = undefined;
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
