/**
 * Explains a non-linearizable register history: finds its longest linearizable prefix and a minimal set of
 * conflicting operations.
 *
 * A linearizable history stays linearizable after removing any gets, a put with all gets of its value, an
 * unobserved delete, or all deletes with all gets that found nothing. These are removed, largest chunks first
 * (delta debugging, Zeller and Hildebrandt, IEEE TSE 2002), as long as the rest is still not linearizable, so
 * the result is a counterexample by itself.
 */
import type { Operation } from '../history/history-line.ts';
import { orderRegister } from './register-order.ts';
import type { Interval } from './register-units.ts';

export interface Disorder {
  /** The operation whose completion made the history non-linearizable. */
  readonly broken: Operation;
  /** A linearization of the history up to that point. */
  readonly prefix: readonly Operation[];
  /** The smallest set of conflicting operations found, sorted by start time. */
  readonly core: readonly Operation[];
}

/** The maximum number of shrinking attempts. */
const TRIALS_MAX = 2000;

export function explainDisorder(intervals: readonly Interval[]): Disorder {
  const ended = intervals.filter(({ end }) => Number.isFinite(end)).sort((a, b) => a.end - b.end);
  // Every prefix of a linearizable history is linearizable, so binary search finds the first failure.
  let [fine, broken] = [-1, ended.length - 1];
  while (broken - fine > 1) {
    const middle = (fine + broken) >> 1;
    const { linearizable } = orderRegister(seenUntil(intervals, ended[middle]));
    if (linearizable) fine = middle;
    else broken = middle;
  }
  const last = ended[broken];
  if (last === undefined) throw new TypeError('a history without outcomes is linearizable');
  const before = orderRegister(seenUntil(intervals, ended[fine]));
  return {
    broken: last.operation,
    prefix: before.order.map(({ operation }) => operation),
    core: fewest(seenUntil(intervals, last))
      .sort((a, b) => a.start - b.start)
      .map(({ operation }) => operation),
  };
}

/** The history as of the end of `last`: pending writes have an unknown outcome, pending gets are dropped. */
function seenUntil(intervals: readonly Interval[], last: Interval | undefined): Interval[] {
  const until = last?.end ?? -1;
  return intervals
    .filter(({ operation, start, end }) => start <= until && (operation.op !== 'get' || end <= until))
    .map((interval) => (interval.end <= until ? interval : { ...interval, end: Number.POSITIVE_INFINITY }));
}

function fewest(intervals: readonly Interval[]): Interval[] {
  const trials = { left: TRIALS_MAX };
  /** Shrinks `parts` while they and `rest` remain non-linearizable. */
  const kept = (parts: readonly Interval[][], rest: readonly Interval[] = []) => {
    const disordered = (some: readonly Interval[][]) =>
      !orderRegister([...rest, ...some.flat()]).linearizable;
    return [...rest, ...fewestParts(parts, disordered, trials).flat()];
  };
  const alone = (some: readonly Interval[]) => some.map((interval) => [interval]);
  const values = kept(byValue(intervals));
  const isGet = ({ operation }: Interval) => operation.op === 'get';
  const fewerGets = kept(
    alone(values.filter(isGet)),
    values.filter((interval) => !isGet(interval)),
  );
  const isUnseen = (interval: Interval) =>
    interval.operation.op === 'delete' && !mayBeSeen(interval, fewerGets);
  const fewerDeletes = kept(
    alone(fewerGets.filter(isUnseen)),
    fewerGets.filter((interval) => !isUnseen(interval)),
  );
  // Also remove puts whose gets have been removed.
  return kept(byValue(fewerDeletes));
}

/** Whether any get may have observed this delete. */
function mayBeSeen(removal: Interval, among: readonly Interval[]): boolean {
  const puts = among.filter(({ operation, start }) => operation.op === 'put' && start > removal.end);
  const overwritten = puts.reduce((least, { end }) => Math.min(least, end), Number.POSITIVE_INFINITY);
  return among.some(
    ({ operation, start, end }) =>
      operation.op === 'get' && operation.value === null && removal.start <= end && start <= overwritten,
  );
}

/** Groups operations by value. A group is kept or removed as a whole. */
function byValue(intervals: readonly Interval[]): Interval[][] {
  return [...Map.groupBy(intervals, ({ operation }) => operation.value).values()];
}

/** Removes halves, then quarters, down to single parts, as long as `holds` is true of the rest. */
function fewestParts<Part>(
  parts: readonly Part[],
  holds: (kept: readonly Part[]) => boolean,
  trials: { left: number },
): Part[] {
  let kept = [...parts];
  for (let size = Math.ceil(kept.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < kept.length;) {
      if (trials.left === 0) return kept;
      trials.left -= 1;
      const fewer = kept.toSpliced(at, size);
      if (holds(fewer)) kept = fewer;
      else at += size;
    }
  }
  return kept;
}
