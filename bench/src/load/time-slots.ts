/**
 * Interleaved runs: the clusters of two checkouts on one machine take load in
 * alternating wall-clock time slots. Two builds are thus measured over the same minutes, which
 * resolves a 1% difference even on a machine whose speed varies.
 */

/** Which of the two alternating slots is a run's. */
export type TimeSlot = 0 | 1;

const SLOT_MS = 2500;
const ROUND_MS = 2 * SLOT_MS;
/** Time for the previous slot's calls to finish and the CPU caches to warm up. */
const SETTLING_MS = 300;
/** A window ends before its slot does. */
const MARGIN_MS = 50;

/** The windows of a run of the given length: one per slot, and at least one. */
export function windowsInSlots(seconds: number): { count: number; seconds: number } {
  return {
    count: Math.max(1, Math.floor((seconds * 1000) / ROUND_MS)),
    seconds: (SLOT_MS - SETTLING_MS - MARGIN_MS) / 1000,
  };
}

/** Time until the run's next slot, or 0 during it. */
export function untilSlotMs(slot: TimeSlot, nowMs: number): number {
  const sinceBeginMs = (nowMs - slot * SLOT_MS) % ROUND_MS;
  return sinceBeginMs < SLOT_MS ? 0 : ROUND_MS - sinceBeginMs;
}

/** Time until the run's next window can start. */
export function untilWindowMs(slot: TimeSlot, nowMs: number): number {
  const sinceBeginMs = (nowMs - slot * SLOT_MS - SETTLING_MS) % ROUND_MS;
  return sinceBeginMs === 0 ? 0 : ROUND_MS - sinceBeginMs;
}
