/** Turns the rows of a `stats` pipe into one line per group. */
import type { QueryRow } from '@mendlog/query';
import { excerpt } from '../../records/highlight.ts';
import type { Scope } from '../address.ts';
import { cellOf, LEVELS, textOf } from '../cells.ts';

export interface Drawing {
  /** The type of chart. Only a line chart has a cursor and a legend. */
  readonly kind: 'bars' | 'lines';
  readonly timesMs: number[];
  readonly rangeMs: [number, number];
  /** The series to draw, each with one value per entry of `timesMs`. `colour` names a CSS variable. */
  readonly series: readonly {
    readonly label: string;
    readonly colour: string;
    readonly values: (number | null)[];
  }[];
}

export type Span = Pick<Scope, 'fromTime' | 'toTime'>;

const LINES_MAX = 6;

interface LineOptions {
  /** The column that is drawn. */
  readonly name: string;
  /** The group keys other than the time. */
  readonly keys: readonly string[];
  readonly stepMs: number;
  /** The value of an empty bucket, which has no row: a count is 0 there, and an average does not exist. */
  readonly empty: 0 | null;
  /** The times that were searched. The axis covers them, or else a line that has ended would look current. */
  readonly span?: Span | undefined;
}

export function groupLabel(row: QueryRow, keys: readonly string[]): string {
  return keys.map((key) => textOf(cellOf(row, key)) || '(none)').join(', ');
}

export function numberIn(row: QueryRow, name: string): number | null {
  const value = Number(cellOf(row, name) ?? Number.NaN);
  return Number.isFinite(value) ? value : null;
}

/** Builds a line for each of the LINES_MAX groups with the highest peaks. `groups` in the result counts all groups. */
export function linesOf(
  rows: readonly QueryRow[],
  { name, keys, stepMs, empty, span }: LineOptions,
): Drawing & { readonly groups: number } {
  const groups = new Map<string, { label: string; peak: number; values: Map<number, number | null> }>();
  const times = new Set<number>();
  for (const row of rows) {
    const id = JSON.stringify(keys.map((key) => textOf(cellOf(row, key))));
    const group = groups.get(id) ?? { label: groupLabel(row, keys) || name, peak: 0, values: new Map() };
    const [ms, value] = [Date.parse(textOf(row._time)), numberIn(row, name)];
    if (Number.isNaN(ms)) continue;
    group.values.set(ms, value);
    group.peak = Math.max(group.peak, Math.abs(value ?? 0));
    groups.set(id, group);
    times.add(ms);
  }
  // Fill each run of empty buckets with only its first and last. Round, because a local day may have 23 or 25 hours.
  const timesMs = withEnds(
    [...times].sort((a, b) => a - b),
    stepMs,
    span,
  ).flatMap((ms, i, all) => {
    const next = all[i + 1] ?? ms;
    return [ms, ms + stepMs, next - stepMs].slice(0, Math.max(1, Math.round((next - ms) / stepMs)));
  });
  const series = [...groups.values()]
    .sort((a, b) => b.peak - a.peak)
    .slice(0, LINES_MAX)
    .map(({ label, values }, i) => ({
      label: excerpt(label),
      colour:
        String(keys) === '_level' ? `--level-${LEVELS.includes(label) ? label : 'none'}` : `--line-${i + 1}`,
      values: timesMs.map((ms) => values.get(ms) ?? empty),
    }));
  const rangeMs: [number, number] = [(timesMs[0] ?? 0) - stepMs / 2, (timesMs.at(-1) ?? 0) + stepMs / 2];
  return { kind: 'lines', timesMs, rangeMs, series, groups: groups.size };
}

/** Adds the buckets in which the span starts and ends, if they lie beyond the ascending `timesMs`. */
function withEnds(timesMs: readonly number[], stepMs: number, { fromTime, toTime }: Span = {}): number[] {
  const [first, last] = [timesMs[0], timesMs.at(-1)];
  if (first === undefined || last === undefined) return [];
  const start = first + Math.floor(((fromTime ?? first) - first) / stepMs) * stepMs;
  const end = last + Math.floor(((toTime ?? last) - last) / stepMs) * stepMs;
  return [...(start < first ? [start] : []), ...timesMs, ...(end > last ? [end] : [])];
}
