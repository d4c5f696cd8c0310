/** Turns the rows of a `stats` query into Prometheus's text format: a gauge per function, and a label per key. */
import { MendlogError } from '@mendlog/core';
import { addedFields, parsePipeline, type QueryRow, type StatsFunction } from '@mendlog/query';
import { labelsText, valueText } from '../../api/metrics/metric-text.ts';
import type { QueryResult } from './procedures.ts';

const SERIES_MAX = 10_000;
const TEXT_LENGTH_MAX = 8_000_000;

interface Column {
  /** The name in a row. */
  readonly field: string;
  /** The name in Prometheus. */
  readonly name: string;
}

interface Gauge extends Column {
  readonly kind: StatsFunction['kind'] | 'math';
}

export interface GaugeLayout {
  readonly labels: readonly Column[];
  readonly gauges: readonly Gauge[];
}

/**
 * Derives the Prometheus gauge and label names from the text of a query, never from its records. Throws BAD_REQUEST if
 * the query cannot be expressed as gauges.
 */
export function gaugeLayoutOf(query: string): GaugeLayout {
  const { pipes } = parsePipeline(query);
  const stats = pipes.findLast(({ kind }) => kind !== 'filter' && kind !== 'sort' && kind !== 'math');
  if (stats?.kind !== 'stats' || stats.functions.length === 0)
    throw unfit(
      'needs a query such as "error | stats count() as errors", with only math, filter, sort or limit after stats',
    );
  if (stats.keys.some(({ field }) => field === '_time'))
    throw unfit('cannot group by _time, because Prometheus records the time of each scrape; remove it');
  const labels = stats.keys.map(({ name }) => ({
    field: name,
    name: identifierOf(name).replace(/^(?=\d|$)/, '_'),
  }));
  const computed = new Set(pipes.slice(pipes.indexOf(stats)).flatMap(addedFields));
  const gauges = [
    ...stats.functions.filter(({ name }) => !computed.has(name)),
    ...[...computed].map((name) => ({ name, kind: 'math' as const })),
  ]
    .filter(({ kind }) => !['example', 'uniq_values', 'row_any'].includes(kind))
    .map(({ name, kind }) => ({ field: name, name: identifierOf(`mendlog_query_${name}`), kind }));
  expectDistinct(labels);
  expectDistinct(gauges);
  return { labels, gauges };
}

/** Renders a query result in the Prometheus text format. Throws NOT_FOUND, BAD_REQUEST and TOO_LARGE. */
export function gaugeText(
  { labels, gauges }: GaugeLayout,
  { rows, partitions, warnings = [], mistakes = [] }: QueryResult,
): string {
  // A mistyped name must not look like a log without errors.
  if (partitions.length === 0)
    throw new MendlogError('NOT_FOUND', 'no partition matches; check its name and the token');
  if (mistakes.length > 0) throw unfit(`would report a wrong result: ${mistakes.join('; ')}`);
  if (rows.length * gauges.length > SERIES_MAX)
    throw new MendlogError(
      'TOO_LARGE',
      `the result exceeds the limit of ${SERIES_MAX} series; group by fewer values, or use top`,
    );
  const series = rows.map((row) => ({ row, labelSet: labelSetOf(row, labels) }));
  const length = series.reduce((sum, { labelSet }) => sum + labelSet.length * gauges.length, 0);
  if (length + rows.length * gauges.map(({ name }) => name).join('').length > TEXT_LENGTH_MAX)
    throw new MendlogError(
      'TOO_LARGE',
      `the names and labels exceed the limit of ${TEXT_LENGTH_MAX} characters; group by shorter values`,
    );
  const lines = warnings.map((warning) => `# Warning: ${JSON.stringify(warning)}`);
  for (const { field, name, kind } of gauges) {
    const samples = new Map<string, number>();
    for (const { row, labelSet } of series) {
      const value = row[field] ?? undefined;
      if (value === undefined) continue;
      const number = Number(textOf(value));
      if (Number.isNaN(number))
        throw unfit(
          `needs a number as ${field}; for the longest duration, write quantile(1, FIELD) instead of max`,
        );
      samples.set(labelSet, merged(kind, samples.get(labelSet), number));
    }
    lines.push(`# HELP ${name} A result of a log query.`, `# TYPE ${name} gauge`);
    for (const [labelSet, value] of samples) lines.push(`${name}${labelSet} ${valueText(value)}`);
  }
  return `${lines.join('\n')}\n`;
}

/**
 * Combines the values of two groups that have the same labels, because a series may appear only once. This happens if
 * their keys differ only in invalid bytes.
 */
function merged(kind: Gauge['kind'], earlier: number | undefined, value: number): number {
  if (earlier === undefined) return value;
  if (kind === 'count' || kind === 'sum') return earlier + value;
  return kind === 'min' ? Math.min(earlier, value) : Math.max(earlier, value);
}

function labelSetOf(row: QueryRow, labels: readonly Column[]): string {
  const present = labels.filter(({ field }) => Object.hasOwn(row, field));
  return labelsText(Object.fromEntries(present.map(({ field, name }) => [name, textOf(row[field])])));
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Converts a name to a Prometheus identifier. The result never starts with `__`, which Prometheus reserves. */
function identifierOf(name: string): string {
  return name.replace(/[^A-Za-z0-9]+/g, '_').replace(/_$/, '');
}

function expectDistinct(columns: readonly Column[]): void {
  for (const column of columns) {
    const other = columns.find((one) => one !== column && one.name === column.name);
    if (other !== undefined)
      throw unfit(`would name both ${column.field} and ${other.field} ${column.name}; rename or remove one`);
  }
}

function unfit(why: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `format=prometheus ${why}`);
}
