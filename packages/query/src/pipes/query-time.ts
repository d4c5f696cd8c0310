/** The parts of a query that depend on when it runs and on its time range: `_time:5m` and `rate()`. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import type { Query } from '../filters/query.js';
import type { Pipe, Pipeline } from './pipe.js';
import { termsIn } from './pipeline-fields.js';

export function hasAges(pipeline: Pipeline): boolean {
  return termsIn(pipeline).some((term) => term.kind === 'range' && term.of === 'age');
}

/** Replaces ages by the times that they stand for. */
export function withTimes({ filter, pipes }: Pipeline, nowMs: number): Pipeline {
  const dated = <Part extends { readonly condition: Query }>(part: Part): Part => ({
    ...part,
    condition: filterAt(part.condition, nowMs),
  });
  return {
    filter: filterAt(filter, nowMs),
    pipes: pipes.map((pipe) => {
      if (pipe.kind === 'filter') return { ...pipe, filter: filterAt(pipe.filter, nowMs) };
      if (pipe.kind === 'stats') return { ...pipe, functions: pipe.functions.map(dated) };
      return 'condition' in pipe ? dated(pipe) : pipe;
    }),
  };
}

function filterAt(query: Query, nowMs: number): Query {
  if (query.kind === 'not') return { ...query, operand: filterAt(query.operand, nowMs) };
  if ('operands' in query) return { ...query, operands: query.operands.map((one) => filterAt(one, nowMs)) };
  if (query.kind !== 'range' || query.of !== 'age') return query;
  const bound = (operator: '>=' | '<', ageMs: number): Query => {
    return {
      kind: 'compare',
      field: '_time',
      operator,
      value: new Date(Math.max(0, nowMs - ageMs)).toISOString(),
    };
  };
  // The upper bound is the start of the next millisecond, so that times with nanoseconds are included.
  return { kind: 'and', operands: [bound('>=', query.high), bound('<', query.low - 1)] };
}

/** Narrows a window to the ages that every match must have. */
export function windowOfAges(filter: Query, window: TimeWindow, nowMs: number): TimeWindow {
  return requiredTerms(filter)
    .flatMap((term) =>
      term.kind === 'range' && term.of === 'age' ? { fromMs: nowMs - term.high, toMs: nowMs - term.low } : [],
    )
    .reduce(overlap, window);
}

/** How long the time range is that both the window and the filter's dates allow. Undefined if it has no start. */
export function periodMsOf(filter: Query, window: TimeWindow, nowMs: number): number | undefined {
  const { fromMs, toMs } = requiredTerms(filter).flatMap(statedWindow).reduce(overlap, window);
  return fromMs <= 0 ? undefined : Math.max(1, (toMs < Number.MAX_SAFE_INTEGER ? toMs : nowMs) - fromMs);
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

function requiredTerms(filter: Query): Query[] {
  return filter.kind === 'and' ? filter.operands.flatMap(requiredTerms) : [filter];
}

function overlap(a: TimeWindow, b: TimeWindow): TimeWindow {
  return { fromMs: Math.max(a.fromMs, b.fromMs), toMs: Math.min(a.toMs, b.toMs) };
}

/**
 * After each `stats` pipe that has rates, inserts a `math` pipe that divides them by the seconds in the time bucket, or
 * else in `periodMs`. Throws BAD_REQUEST if there is neither.
 */
export function withRates(pipes: readonly Pipe[], periodMs: number | undefined): Pipe[] {
  return pipes.flatMap((pipe): Pipe[] => {
    if (pipe.kind !== 'stats' || !pipe.functions.some(({ isRate }) => isRate)) return [pipe];
    const [stepMs = periodMs] = pipe.keys.flatMap((key) => (key.kind === 'time' ? key.step : []));
    if (stepMs === undefined)
      throw new MendlogError(
        'BAD_REQUEST',
        'a rate needs a period: add a filter such as _time:5m, set a start time, or group by (_time:1m)',
      );
    const results = pipe.functions
      .filter(({ isRate }) => isRate)
      .map(({ name }) => ({ name, steps: [{ field: name }, { number: stepMs / 1000 }, { operation: '/' }] }));
    return [pipe, { kind: 'math', results }];
  });
}
