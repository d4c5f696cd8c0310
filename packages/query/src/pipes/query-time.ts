/** The parts of a query that depend on when it runs and on its time range: `_time:5m` and `rate()`. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import { joined, type Operator, type Query, type RangeTerm, requiredParts } from '../filters/query.ts';
import { timeBound } from '../filters/time-periods.ts';
import { type MathStep, mapAllTerms, type Pipe, type Pipeline } from './pipe.ts';
import { termsIn } from './pipeline-fields.ts';

export function isAge(term: Query): term is Extract<RangeTerm, { of: 'age' }> {
  return term.kind === 'range' && term.of === 'age';
}

export function hasAges(pipeline: Partial<Pipeline>): boolean {
  return termsIn(pipeline).some(isAge);
}

/** Replaces ages by the times that they stand for. */
export function withTimes(pipeline: Pipeline, nowMs: number): Pipeline {
  const bound = (operator: Operator, ageMs: number) => timeBound(operator, Math.max(0, nowMs - ageMs));
  // The upper bound is the start of the next millisecond, so that times with nanoseconds are included.
  return mapAllTerms(pipeline, (term) =>
    isAge(term) ? joined('and', [bound('>=', term.high), bound('<', term.low - 1)]) : term,
  );
}

/** Narrows a window to the ages that every match must have. */
export function windowOfAges(filter: Query, window: TimeWindow, nowMs: number): TimeWindow {
  return requiredParts(filter)
    .filter(isAge)
    .map(({ low, high }) => ({ fromMs: nowMs - high, toMs: nowMs - low }))
    .reduce(overlap, window);
}

/** The time range that both the window and the filter's dates allow. One that has only a start ends now. */
export function periodOf(filter: Query, window: TimeWindow, nowMs: number): TimeWindow {
  const { fromMs, toMs } = requiredParts(filter).flatMap(statedWindow).reduce(overlap, window);
  if (toMs >= Number.MAX_SAFE_INTEGER) return { fromMs, toMs: fromMs > 0 ? nowMs : toMs };
  // An inclusive end such as 23:59:59.999 completes its second.
  return { fromMs, toMs: (toMs - fromMs) % 1000 === 999 && toMs % 1000 === 999 ? toMs + 1 : toMs };
}

function statedWindow(term: Query): TimeWindow[] {
  if (term.kind !== 'compare' || term.field !== '_time' || term.operator === '=') return [];
  // Read a time without a zone as UTC. Date.parse() would use the local zone.
  const timeMs = Date.parse(term.value.replace(/[T ][\d:.]+$/, '$&Z'));
  if (Number.isNaN(timeMs)) return [];
  return [
    term.operator.startsWith('>') ? { fromMs: timeMs, toMs: Infinity } : { fromMs: -Infinity, toMs: timeMs },
  ];
}

function overlap(a: TimeWindow, b: TimeWindow): TimeWindow {
  return { fromMs: Math.max(a.fromMs, b.fromMs), toMs: Math.min(a.toMs, b.toMs) };
}

/**
 * After each `stats` pipe that has rates, inserts a `math` pipe that divides them by the seconds that the period has in
 * the time bucket, or else in all. Throws BAD_REQUEST if there is neither a bucket nor a start.
 */
export function withRates(pipes: readonly Pipe[], period: TimeWindow): Pipe[] {
  return pipes.flatMap((pipe): Pipe[] => {
    if (pipe.kind !== 'stats' || !pipe.functions.some(({ isRate }) => isRate)) return [pipe];
    const [bucket] = pipe.keys.flatMap((key) => (key.kind === 'time' ? key : []));
    if (bucket === undefined && period.fromMs <= 0)
      throw new MendlogError(
        'BAD_REQUEST',
        'a rate needs a period: add a filter such as _time:5m, set a start time, or group by (_time:1m)',
      );
    const seconds = bucket ? secondsIn(bucket, period) : [Math.max(1, period.toMs - period.fromMs) / 1000];
    const results = pipe.functions
      .filter(({ isRate }) => isRate)
      .map(({ name }) => ({ name, steps: [{ field: name }, ...seconds, '/'].map(stepOf) }));
    return [pipe, { kind: 'math', results }];
  });
}

type Step = MathStep | number | string;

/** Computes the seconds that a bucket shares with the period, or its whole size if it lies outside. */
function secondsIn({ name, step }: { name: string; step: number }, { fromMs, toMs }: TimeWindow): Step[] {
  const end = [{ field: name }, step, '+', toMs, 'min'];
  const shared = [...end, { field: name }, fromMs, 'max', '-', 0, 'max'];
  // Dividing the length by itself gives null if it is zero.
  return [...shared, ...shared, ...shared, '/', '*', step, 'default', 1000, '/'];
}

function stepOf(step: Step): MathStep {
  if (typeof step === 'object') return step;
  return typeof step === 'number' ? { number: step } : { operation: step };
}
