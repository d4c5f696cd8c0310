/**
 * Trusted time is the wall clock, limited by monotonic time. A wall clock can be set wrongly and jump by
 * days; a monotonic clock cannot, but stops during suspend. Anything deleted because of its age uses trusted
 * time, which follows the wall clock but advances at most TRUSTED_PACE times as fast as monotonic time.
 *
 *   wall     ----------,~~~~~~~~~~~~   jumps two days ahead, by mistake or after a suspend
 *   trusted  ------------..---'''      catches up at four times real time
 *
 * So whatever the clock does, nothing expires before a quarter of its lifetime has passed. After downtime,
 * which only the wall clock measures, trusted time lags for a third of that downtime.
 */

/** A simultaneous reading of a machine's clocks, in milliseconds. */
export interface ClockReading {
  /** Wall-clock time since the Unix epoch. */
  readonly wallMs: number;
  /** Monotonic time, from an arbitrary origin. */
  readonly elapsedMs: number;
}

export interface TrustedTime {
  readonly trustedMs: number;
  /** The monotonic time at which `trustedMs` was computed. */
  readonly elapsedMs: number;
}

/** How fast trusted time catches up with a wall clock that is ahead, relative to real time. */
export const TRUSTED_PACE = 4;

/**
 * Advances trusted time to a new clock reading. A clock that is set back is trusted immediately, since that only keeps
 * data longer.
 */
export function trustedTimeAfter(before: TrustedTime, { wallMs, elapsedMs }: ClockReading): TrustedTime {
  const passedMs = Math.max(0, elapsedMs - before.elapsedMs);
  return { trustedMs: Math.min(wallMs, before.trustedMs + TRUSTED_PACE * passedMs), elapsedMs };
}
