/** What an alert watches, and what one check of it finds. */
import { MendlogError, type TimeWindow } from '@mendlog/core';
import { hasAges, keepsRecords, parsePipeline, subqueriesIn } from '@mendlog/query';

export interface AlertRule {
  readonly patterns: readonly string[];
  readonly query: string;
  readonly overMs: number;
  readonly above?: number | undefined;
  readonly below?: number | undefined;
  /** How long the count must stay beyond a threshold before the alert fires. */
  readonly forMs?: number | undefined;
}

interface Checked {
  readonly timeMs: number;
  /** Set if the check was due at `timeMs` but was missed, and has been replayed later. */
  readonly missed?: true;
}

interface Count extends Checked {
  readonly count: number;
  /** Why the count may leave out matches. It can then raise the alert, but not show that all is well. */
  readonly doubt?: MendlogError | undefined;
}

type Failure = Checked & { readonly error: MendlogError };

export type Reading = Count | Failure;

export type Finding =
  (Count & { readonly state: 'ok' | 'pending' | 'firing' }) | (Failure & { readonly state: 'unknown' });

/** A notification about late matches: their number and the range of their event times. It does not affect the state. */
export type LateNotice = Checked & { readonly late: number; readonly dated: TimeWindow };

/** The maximum number of sample log lines in a notification. */
export const SAMPLES_MAX = 5;

export function periodOf({ overMs }: AlertRule, timeMs: number): TimeWindow {
  return { fromMs: Math.max(0, timeMs - overMs), toMs: timeMs };
}

/**
 * Throws BAD_REQUEST unless the query suits an alert: no relative time range, and only pipes that filter or add fields.
 */
export function expectFilter(query: string): void {
  const pipeline = parsePipeline(query);
  if (hasAges(pipeline))
    throw new MendlogError(
      'BAD_REQUEST',
      'an alert sets the period itself: use --over 5m instead of _time:5m',
    );
  if (subqueriesIn(pipeline).length > 0) throw new MendlogError('BAD_REQUEST', 'an alert takes no subquery');
  if (!pipeline.pipes.every(keepsRecords))
    throw new MendlogError(
      'BAD_REQUEST',
      'an alert counts the matches itself: it takes a filter, and only pipes that filter or add fields',
    );
}
