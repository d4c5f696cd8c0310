/** Parses the pipes that form groups. */

import { amountOf } from '../filters/amounts.ts';
import { ALL_RECORDS, queryError } from '../filters/query.ts';
import { type GroupKey, NO_LIMIT, type StatsFunction, type StatsPipe } from './pipe.ts';
import type { PipeReader } from './pipe-reader.ts';

export const FUNCTIONS = [
  'count',
  'count_uniq',
  'sum',
  'avg',
  'min',
  'max',
  'quantile',
  'median',
  'rate',
  'rate_sum',
  'uniq_values',
  'row_any',
] as const;

const INTERVAL = /-?(?:\d+(?:\.\d+)?(?:ms|[smhdw]))+(?!\w)/y;
const NUMBER = /-?\d+(?:\.\d+)?(?:[KMG]i?B)?(?![\w.])/y;
const STEP_MAX = 1e14;

/** `stats [by] (key, …) function(field) [if (filter)] [as] name, …` */
export function parseStats(reader: PipeReader): StatsPipe {
  const keys = reader.keyword('by') || reader.peek(/\(/y) ? reader.list(() => groupKey(reader)) : [];
  const functions = reader.list(() => statsFunction(reader));
  return grouping(reader, { keys, functions });
}

/** `top [N] [by] (key, …) [hits as name]` */
export function parseTop(reader: PipeReader): StatsPipe {
  const ranked = reader.optionalCount() ?? 10;
  const keys = reader.listBy(() => groupKey(reader));
  const name = reader.keyword('hits') ? alias(reader) : undefined;
  return grouping(reader, { ranked, keys, functions: [countAs(name ?? 'hits')] });
}

/** `uniq [by] (field, …) [with hits] [limit N]` */
export function parseUniq(reader: PipeReader): StatsPipe {
  reader.keyword('by');
  const start = reader.next();
  const keys = reader.list(() => groupKey(reader));
  if (keys.length === 0 || keys.some(({ field }) => field.endsWith('*')))
    throw queryError(start, 'uniq needs the whole name of a field');
  const functions = reader.take(/(?:with\s+)?hits\b/iy) ? [countAs('hits')] : [];
  const limit = reader.keyword('limit') && { ranked: reader.count() };
  return grouping(reader, { keys, functions, ...limit });
}

/** `patterns [N] [by (key, …)] [from field]` */
export function parsePatterns(reader: PipeReader): StatsPipe {
  const ranked = reader.optionalCount() ?? NO_LIMIT;
  const keys = reader.keyword('by') ? reader.list(() => groupKey(reader)) : [];
  const field = reader.keyword('from') ? reader.name() : '_message';
  keys.push({ kind: 'pattern', name: 'pattern', field });
  const example = { kind: 'example', name: 'example', fields: [field], condition: ALL_RECORDS } as const;
  return grouping(reader, { ranked, keys, functions: [countAs('count'), example] });
}

export function parseFieldNames(reader: PipeReader): StatsPipe {
  const keys: GroupKey[] = [{ kind: 'fieldName', name: alias(reader) ?? 'name', field: '*' }];
  return grouping(reader, { ranked: NO_LIMIT, keys, functions: [countAs('hits')] });
}

function countAs(name: string): StatsFunction {
  return { kind: 'count', name, fields: [], condition: ALL_RECORDS };
}

function grouping(reader: PipeReader, pipe: Omit<StatsPipe, 'kind'>): StatsPipe {
  const names = [...pipe.keys, ...pipe.functions].map(({ name }) => name);
  const repeated = names.find((name, i) => names.indexOf(name) < i);
  if (repeated !== undefined) reader.fail(`two results are named ${repeated}; rename one with as`);
  if (pipe.ranked === 0) reader.fail('the number of groups must be at least 1');
  return { kind: 'stats', ...pipe };
}

function alias(reader: PipeReader): string | undefined {
  return reader.keyword('as') || !reader.peek(/[,|)]|by\b|$/iy) ? reader.name() : undefined;
}

function groupKey(reader: PipeReader): GroupKey {
  const field = reader.name();
  if (!reader.take(/:/y)) return { kind: 'value', name: field, field };
  const kind = field === '_time' ? 'time' : 'number';
  const start = reader.next();
  const step = amount(reader, kind);
  const offset = reader.keyword('offset') ? amount(reader, kind) : undefined;
  if (step < (kind === 'time' ? 1 : 1e-9) || Math.max(step, Math.abs(offset ?? 0)) > STEP_MAX)
    throw queryError(start, 'the size or offset of this bucket is out of range');
  return { kind, name: field, field, step, offset, ...(reader.isLogsql && { inNanoseconds: true }) };
}

/** Reads a bucket's size or offset. A duration is converted to the unit of the values, and a size such as `10KB` to bytes. */
function amount(reader: PipeReader, kind: 'time' | 'number'): number {
  const initial = reader.take(/(?:second|minute|hour|day|week)\b/y)?.[0][0];
  const number = kind === 'number' ? reader.take(NUMBER)?.[0] : undefined;
  const wanted = `${kind === 'number' ? 'a number, or ' : ''}an interval such as 30s, 5m, 1h, 1d or 1w`;
  const text = initial ? `1${initial}` : (number ?? reader.expect(INTERVAL, wanted));
  return amountOf(text, kind === 'number' && reader.isLogsql);
}

function statsFunction(reader: PipeReader): StatsFunction {
  const start = reader.next();
  const kind = reader.oneOf(FUNCTIONS, 'function', '. Write a percentile as quantile(0.99, field)');
  reader.expect(/(?=\()/y, `parentheses after ${kind}`);
  const given = reader.list(() => (reader.isLogsql ? reader.writtenName() : reader.name()));
  const names = given.slice(kind === 'quantile' ? 1 : 0).filter((field) => field !== '*');
  const labels = kind === 'row_any' ? [...new Set(names)].sort() : undefined;
  const fields = (labels ?? names).map((name) => reader.fieldOf(name));
  const share = kind === 'quantile' ? Number(given[0]) : 0.5;
  if (!(share >= 0 && share <= 1))
    throw queryError(start, 'a quantile is between 0 and 1, as in quantile(0.99, took)');
  if (kind === 'rate' && fields.length > 0)
    throw queryError(start, 'rate() counts records; for the sum of a field per second, use rate_sum(field)');
  if (
    (kind !== 'count' && kind !== 'rate' && fields.length === 0) ||
    fields.some((field) => field.endsWith('*'))
  )
    throw queryError(start, `${kind} needs the whole name of a field`);
  const conditionAt = reader.next();
  const limit = kind === 'uniq_values' ? (reader.keyword('limit') && reader.count()) || NO_LIMIT : undefined;
  const condition = reader.condition();
  const ownName =
    `${kind}(${given.join(', ') || (kind === 'rate' ? '' : '*')}) ${reader.text.slice(conditionAt, reader.next())}`.trim();
  const name = alias(reader) ?? ownName;
  if (reader.peek(/by\b/iy)) reader.fail('by comes first, as in stats by (path) count()');
  const shared = { name, fields, condition, ...(reader.isLogsql && { inNanoseconds: true }) };
  if (kind === 'rate' || kind === 'rate_sum')
    return { kind: kind === 'rate' ? 'count' : 'sum', ...shared, isRate: true };
  return kind === 'quantile' || kind === 'median'
    ? { kind: 'quantile', ...shared, share }
    : { kind, ...shared, ...(limit && { limit }), ...(labels && { labels }) };
}
