/**
 * A wall clock, held against the time that has passed. Wall clocks are set, wrongly too, and jump by days; monotonic time
 * does not, but stands still while a machine is suspended. What goes for good because of its age goes by the time of which
 * a node is sure: its clock's, but never further ahead than a few times what has passed since it last was.
 *
 *   wall   ----------,~~~~~~~~~~~~   two days ahead at a stroke, wrongly or after a suspension
 *   sure   ------------..---'''      follows, at four times the pace of time
 *
 * So whatever a clock does, nothing of which the age is told by it goes before a quarter of its time has passed; and after a
 * stop, of which a clock knows alone how long it was, the sure time is behind for a third of that.
 */

/** What a machine's clocks show at one moment, in milliseconds. */
export interface ClockReading {
  /** Since 1970, by its wall clock. */
  readonly wallMs: number;
  /** Since any moment, by a clock that never goes back. */
  readonly elapsedMs: number;
}

export interface TrustedTime {
  readonly sureMs: number;
  /** When that was so, in elapsed time. */
  readonly elapsedMs: number;
}

/** How fast the sure time follows a clock that is further ahead. */
export const TRUSTED_PACE = 4;

/** A clock that is set back is believed at once: that keeps everything longer. */
export function trustedTimeAfter(before: TrustedTime, { wallMs, elapsedMs }: ClockReading): TrustedTime {
  const passedMs = Math.max(0, elapsedMs - before.elapsedMs);
  return { sureMs: Math.min(wallMs, before.sureMs + TRUSTED_PACE * passedMs), elapsedMs };
}
