/**
 * Interleaved runs: the clusters of several checkouts on one machine take load in
 * alternating wall-clock time slots. Two builds are thus measured over the same minutes, which
 * resolves a 1% difference even on a machine whose speed varies.
 */

/** A run's time slot: its zero-based number, and the number of runs. */
export interface TimeSlot {
  readonly number: number;
  readonly of: number;
}

const SLOT_MS = 2500;
/** Time for the previous slot's calls to finish and the CPU caches to warm up. */
const SETTLING_MS = 300;
/** A window ends before its slot does. */
const MARGIN_MS = 50;

/** The windows of a run of the given length: one per slot, and at least one. */
export function windowsInSlots({ of }: TimeSlot, seconds: number): { count: number; seconds: number } {
  return {
    count: Math.max(1, Math.floor((seconds * 1000) / (of * SLOT_MS))),
    seconds: (SLOT_MS - SETTLING_MS - MARGIN_MS) / 1000,
  };
}

/** Time until the run's next slot, or 0 during it. */
export function untilSlotMs({ number, of }: TimeSlot, nowMs: number): number {
  const sinceBeginMs = sinceMs(number * SLOT_MS, of, nowMs);
  return sinceBeginMs < SLOT_MS ? 0 : of * SLOT_MS - sinceBeginMs;
}

/** Time until the run's next window can start. */
export function untilWindowMs({ number, of }: TimeSlot, nowMs: number): number {
  const sinceBeginMs = sinceMs(number * SLOT_MS + SETTLING_MS, of, nowMs);
  return sinceBeginMs === 0 ? 0 : of * SLOT_MS - sinceBeginMs;
}

/** Time since the round was last at this offset. */
function sinceMs(inRoundMs: number, of: number, nowMs: number): number {
  const roundMs = of * SLOT_MS;
  return (((nowMs - inRoundMs) % roundMs) + roundMs) % roundMs;
}
