/** Decides the state of an alert from its counts, and which changes of state are announced. */
import type { AlertRule, Finding, Reading } from './rule.ts';

export interface Judgement {
  /** The state that the latest notification announced. */
  readonly announced: 'ok' | 'firing' | 'unknown';
  /**
   * Whether the alert was firing at the latest successful count. Unlike `announced`, a failed check leaves it as it is.
   */
  readonly isFiring: boolean;
  /** The time since which every count has been beyond a threshold. Undefined if the latest count was not. */
  readonly beyondSinceMs?: number | undefined;
}

export const FIRST_JUDGEMENT: Judgement = { announced: 'ok', isFiring: false };

export function judge(
  { above = Infinity, below = 0, forMs = 0 }: Pick<AlertRule, 'above' | 'below' | 'forMs'>,
  before: Judgement,
  reading: Reading,
): { readonly after: Judgement; readonly finding: Finding; readonly isNews: boolean } {
  if ('error' in reading)
    return {
      after: { ...before, announced: 'unknown' },
      finding: { ...reading, state: 'unknown' },
      isNews: before.announced !== 'unknown' || reading.missed === true,
    };
  const { count, timeMs, missed } = reading;
  const isBeyond = count > above || count < below;
  if (!isBeyond && reading.doubt !== undefined)
    return judge(
      { above, below, forMs },
      { announced: before.announced, isFiring: false },
      { timeMs, error: reading.doubt },
    );
  // The clock may have been set back.
  const sinceMs = Math.min(before.beyondSinceMs ?? timeMs, timeMs);
  const isFiring = isBeyond && (before.isFiring || timeMs - sinceMs >= forMs);
  const state = isFiring ? 'firing' : isBeyond ? 'pending' : 'ok';
  // A replayed check (`missed`) is announced only if firing starts or stops. Otherwise a normal count at the start of
  // an outage would be announced as Resolved, ahead of the errors logged during that outage.
  const isNews = state !== 'pending' && (missed ? isFiring !== before.isFiring : state !== before.announced);
  const announced = isNews ? state : before.announced;
  const after = { announced, isFiring, beyondSinceMs: isBeyond ? sinceMs : undefined };
  return { after, finding: { ...reading, state }, isNews };
}
