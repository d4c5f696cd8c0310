/**
 * Lets a tail from 'now' start at the call that created it, although it asks the replicas for their ends later (I42).
 * Each response has a replica's clock. Minus the time since the call, that is a lower bound on what the clock read at the
 * call. A record that arrived before an end is therefore older than the tail only if its time is below all these bounds.
 *
 * The bounds are a round trip apart. Between them, the counters that the caller had seen exclude its own earlier writes.
 */
import { frameCounter, frameTimeMs } from '@mendlog/core';
import { contains, hasReached } from './replica-comparison.ts';
import type { TailPlace } from './tail-cursor.ts';
import type { TailEnd } from './tail-messages.ts';

export interface TailCall {
  /** The monotonic time of the call. */
  readonly atMs: number;
  /** The highest counter that the caller had written or read by then. */
  readonly seenTo: number;
}

/** Allows for clocks that count whole milliseconds, and whose rates differ. */
const MARGIN = { ms: 1, share: 0.002 };
/** A write that was acknowledged this recently may still be on its way to a replica. An older one may be an import. */
const IN_FLIGHT_MS = 10_000;

export class CallStart {
  readonly ends = new Map<string, TailEnd>();
  /** Every append that began after the call has a later time. */
  beforeMs = Number.POSITIVE_INFINITY;
  /** Every append that began after the ends were requested has a higher counter. */
  lowWater = 0;
  /** No record that was written before the call has a later time. */
  #afterMs = 0;
  readonly #call: TailCall;
  #hasPassedEnd = false;

  constructor(call: TailCall) {
    this.#call = call;
  }

  observe(node: string, end: TailEnd, [askedMs, receivedMs]: readonly [number, number]): void {
    const [{ atMs }, { timeMs }] = [this.#call, end.status];
    const marginMs = MARGIN.ms + MARGIN.share * (receivedMs - atMs);
    // @mutation tail-starts-at-first-read
    const earliestMs = timeMs - (receivedMs - atMs) - marginMs;
    this.beforeMs = Math.min(this.beforeMs, Math.floor(earliestMs));
    this.#afterMs = Math.max(this.#afterMs, timeMs - (askedMs - atMs) + marginMs);
    this.ends.set(node, end);
  }

  /** The first time that the tail passes a replica's end, returns the ends of those that held the same records. */
  passed(place: TailPlace): [string, TailEnd][] {
    const own = this.#hasPassedEnd ? undefined : this.ends.get(place.node);
    if (own === undefined || !hasReached(place, own.end)) return [];
    this.#hasPassedEnd = true;
    return [...this.ends].filter(([node, other]) => node !== place.node && contains(own, other));
  }

  /** Whether a record that arrived at this position was written before the call. */
  isOlder(frame: Uint8Array, place: TailPlace): boolean {
    const [counter, timeMs] = [frameCounter(frame), frameTimeMs(frame)];
    if (timeMs > this.#afterMs) return false;
    const isBeforeEnd = hasReached(this.ends.get(place.node)?.end, place);
    const isSeen = counter <= this.#call.seenTo;
    if (isBeforeEnd) return isSeen || timeMs <= this.beforeMs;
    return isSeen && counter <= this.lowWater && timeMs > this.beforeMs - IN_FLIGHT_MS;
  }
}
