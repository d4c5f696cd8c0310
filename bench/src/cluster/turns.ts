/**
 * Interleaved runs: several benchmark runs on one machine, each with its own cluster, apply load in
 * alternating wall-clock time slots (turns). Two builds are thus measured over the same minutes, which
 * resolves a 1% difference even on a machine whose speed varies.
 */

/** A run's time slot: its zero-based number, and the number of runs. */
export interface Turn {
  readonly number: number;
  readonly of: number;
}

const TURN_MS = 2500;
/** Time for the previous slot's calls to finish and the CPU caches to warm up. */
const SETTLING_MS = 300;
/** A window ends before its turn does. */
const MARGIN_MS = 50;

/** The windows of a run of the given length: one per slot, and at least one. */
export function windowsInTurns({ of }: Turn, seconds: number): { count: number; seconds: number } {
  return {
    count: Math.max(1, Math.floor((seconds * 1000) / (of * TURN_MS))),
    seconds: (TURN_MS - SETTLING_MS - MARGIN_MS) / 1000,
  };
}

/** Time until the run's next slot, or 0 during it. */
export function untilTurnMs({ number, of }: Turn, nowMs: number): number {
  const sinceBeginMs = sinceMs(number * TURN_MS, of, nowMs);
  return sinceBeginMs < TURN_MS ? 0 : of * TURN_MS - sinceBeginMs;
}

/** Time until the run's next window can start. */
export function untilWindowMs({ number, of }: Turn, nowMs: number): number {
  const sinceBeginMs = sinceMs(number * TURN_MS + SETTLING_MS, of, nowMs);
  return sinceBeginMs === 0 ? 0 : of * TURN_MS - sinceBeginMs;
}

/** Time since the round was last at this offset. */
function sinceMs(inRoundMs: number, of: number, nowMs: number): number {
  const roundMs = of * TURN_MS;
  return (((nowMs - inRoundMs) % roundMs) + roundMs) % roundMs;
}
