/** Queries for the names and values of fields. */
import { chunksOf } from '@mendlog/core';
import { QUERY_LIMITS, quote } from '@mendlog/query';
import { termFor } from '../records/filter.ts';
import { cellOf, LEVELS, textOf } from './cells.ts';
import type { Search } from './query.ts';
import type { Result, RunQuery } from './use-query.ts';

export interface FieldNames {
  readonly names: readonly string[];
  /** Whether the names come from a sample of the matching records, so that rare fields may be missing. */
  readonly isSampled: boolean;
}

interface CountedValue {
  readonly value: unknown;
  /** The term that selects the counted records. */
  readonly term: string | undefined;
  readonly count: number;
}

interface TopValues {
  readonly values: readonly CountedValue[];
  readonly hasMore: boolean;
  readonly isApproximate: boolean;
}

type Selected = Pick<Search, 'scope' | 'selection'>;

const NAMES_MAX = 2000;
const READ_RECORDS_MAX = 50_000;
const SAMPLES_MAX = 20;
const SAMPLE_RECORDS = 100;
const VALUES_MAX = 10;
/** The fields that are always plain text, so that a filter matches exactly one group of `top`. */
const PLAIN = ['_partition', '_level'];
/**
 * Fields that are not listed: built-in ones whose values rarely repeat, and the empty name, which no query can refer
 * to.
 */
const UNLISTED = ['_time', '_message', '_version', '_raw', ''];

/**
 * Lists the field names of the matching records. The `field_names` pipe reads whole records, so a large result is
 * sampled instead. Samples are taken by partition and level, since errors are rare and have fields of their own.
 */
export async function fieldNames({ scope, selection }: Selected, run: RunQuery): Promise<FieldNames> {
  const { rows: groups } = await run({
    ...scope,
    q: `${selection} | top ${SAMPLES_MAX} by (_partition, _level)`,
  });
  const isSampled = groups.reduce((sum, { hits }) => sum + Number(hits), 0) > READ_RECORDS_MAX;
  const names = new Set<string>();
  if (isSampled) {
    for (const { _partition, _level } of groups) {
      const q = `${selection} | filter ${levelTerm(textOf(_level))}`;
      const { rows } = await run({ ...scope, partition: textOf(_partition), q, limit: SAMPLE_RECORDS });
      for (const name of rows.flatMap(Object.keys)) names.add(name);
    }
  } else {
    const { rows } = await run({ ...scope, q: `${selection} | field_names`, limit: NAMES_MAX });
    for (const { name } of rows) names.add(textOf(name));
  }
  return {
    names: [...names]
      .filter((name) => !UNLISTED.includes(name))
      .slice(0, NAMES_MAX)
      .sort(),
    isSampled,
  };
}

/** Returns the query term that selects a log level. Text that is not in LEVELS selects records without a level. */
export function levelTerm(level: string): string {
  return LEVELS.includes(level) ? `_level:=${level}` : 'NOT _level:*';
}

export async function topValues(
  { scope, selection }: Selected,
  field: string,
  run: RunQuery,
): Promise<TopValues> {
  const count = field === 'hits' ? 'count' : 'hits';
  // Request two extra groups: one may be the records without the field, and one shows whether more values exist.
  const result = await run({
    ...scope,
    q: `${selection} | top ${VALUES_MAX + 2} by (${quote(field)}) hits as ${count}`,
  });
  const values = result.rows
    .map((row) => ({ value: cellOf(row, field), count: Number(row[count]) }))
    .filter(({ value }) => value !== undefined);
  const shown = values.slice(0, VALUES_MAX).map(({ value, count }) => ({
    value,
    count,
    term: termFor({ name: field, text: textOf(value), type: typeof value === 'object' ? 'array' : 'text' }),
  }));
  return {
    values: PLAIN.includes(field) ? shown : await recounted({ scope, selection }, shown, run),
    hasMore: values.length > VALUES_MAX,
    isApproximate: hasDroppedGroups(result),
  };
}

/**
 * Counts the values by their terms. Unlike `top`, a filter also finds a value in an array, below the field, or as
 * another spelling of a number.
 */
async function recounted(
  { scope, selection }: Selected,
  values: readonly CountedValue[],
  run: RunQuery,
): Promise<CountedValue[]> {
  const start = `${selection} | stats `;
  const functions = values.flatMap(({ term }, i) => (term ? `count() if (${term}) as n${i}` : []));
  // A query must also fit in a URL, where a character takes up to nine.
  const charsMax = Math.max(1, ...functions.map((text) => encodeURIComponent(text.toWellFormed()).length));
  const perQuery = Math.max(1, Math.floor((QUERY_LIMITS.lengthMax - start.length) / charsMax));
  const counts: Record<string, unknown> = {};
  for (const chunk of chunksOf(functions, perQuery))
    Object.assign(counts, (await run({ ...scope, q: start + chunk.join() })).rows[0]);
  return values
    .map((one, i) => ({ ...one, count: Number(counts[`n${i}`] ?? one.count) }))
    .sort((a, b) => b.count - a.count);
}

/** Whether `top` or `patterns` met too many groups to keep them all. */
export function hasDroppedGroups({ warnings = [] }: Result): boolean {
  return warnings.some((warning) => warning.includes('too low'));
}
