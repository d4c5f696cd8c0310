/**
 * Collects the hints about likely mistakes in a whole query. The conditions of a pipe's hints are checked against the
 * rows that the earlier pipes produce.
 */

import { quotedName } from '../filters/query-reader.ts';
import { type FilterHint, filterHints } from './filter-hints.ts';
import { logsqlOptions } from './logsql-options.ts';
import { splitPipeline } from './parse-pipeline.ts';
import { BUILT_IN_FIELDS, type Pipe, type Pipeline } from './pipe.ts';
import { addedFields, fieldUse, hasField, inputsOf, subqueriesIn, termsIn } from './pipeline-fields.ts';
import { hasAges } from './query-time.ts';

export function pipelineHints(text: string, pipeline: Pipeline): FilterHint[] {
  const { filter, pipes, isLogsql = false } = pipeline;
  return [
    ...filterHints(termsIn({ filter }), { text, made: [], isLogsql }),
    ...pipes.flatMap((pipe, i) => pipeHints(text, pipe, { ...pipeline, pipes: pipes.slice(0, i) })),
  ];
}

function pipeHints(text: string, pipe: Pipe, earlier: Pipeline): FilterHint[] {
  const [terms, { isLogsql = false }] = [termsIn({ pipes: [pipe] }), earlier];
  // After `stats`, drop the hints with a `where` condition: stored records say nothing about aggregated rows.
  if (earlier.pipes.some(({ kind }) => kind === 'stats'))
    return filterHints(terms, { text, made: fieldUse(earlier).columns ?? [], isLogsql }).filter(
      ({ where }) => where === undefined,
    );
  const made = earlier.pipes.flatMap(addedFields);
  const hints = [...filterHints(terms, { text, made, isLogsql }), ...numberHints(pipe)];
  if (made.length === 0) return hints;
  const source = sourceOf(text, earlier);
  return [...hints, ...unpackHints(pipe, earlier)].map(
    ({ message, where, unless, provided, excuse, proof }) => ({
      message,
      ...(where && { where: `${source} | filter ${where}` }),
      ...(unless && { unless: `${source} | filter ${unless}` }),
      ...(provided && { provided: `${source} | filter ${provided}` }),
      ...(proof && { proof: `${source} | filter ${proof}` }),
      ...(excuse && { excuse: excuse === '*' ? excuse : `${source} | filter ${excuse}` }),
    }),
  );
}

/**
 * The text of a query with only the stages that select records or add fields, on which a hint's condition is checked.
 * Stages with ages such as `_time:5m` are left out, because the check has its own time range, and so are those with
 * subqueries.
 */
function sourceOf(text: string, { filter, pipes, isLogsql }: Pipeline): string {
  const [first = '', ...rest] = splitPipeline(text);
  const isFit = (stage: Partial<Pipeline>): boolean => !hasAges(stage) && subqueriesIn(stage).length === 0;
  const kept = pipes.flatMap((pipe, i) =>
    (pipe.kind === 'filter' || addedFields(pipe).length > 0) && isFit({ pipes: [pipe] })
      ? (rest[i] ?? [])
      : [],
  );
  const all = `${isLogsql ? logsqlOptions() : ''}*`;
  return [isFit({ filter }) && first.trim() ? first : all, ...kept].join(' |');
}

/**
 * Makes hints about fields that may be missing even after an unpack pipe. The query does not show which fields
 * unpacking adds, so only the records can reveal a misspelled name.
 */
function unpackHints(pipe: Pipe, { pipes }: Pipeline): FilterHint[] {
  const unpacked = pipes.filter(({ kind }) => kind === 'unpack').flatMap(addedFields);
  const known = [...BUILT_IN_FIELDS, ...pipes.filter(({ kind }) => kind !== 'unpack').flatMap(addedFields)];
  return inputsOf(pipe)
    .filter((field) => hasField(unpacked, field) && !hasField(known, field) && !field.endsWith('*'))
    .map((field) => ({
      message: `no matching record has a field ${field}, even after unpacking`,
      unless: `${quotedName(field)}:*`,
      provided: '*',
      excuse: '*',
    }));
}

/**
 * A filter for the values that need no hint: numbers, durations, sizes, times, and `-` or an empty string for no value.
 */
const USABLE = '>=0 OR <0 OR >=0s OR <0s OR >=0KB OR >=1970-01-01T00:00:00Z OR ="-" OR =""';

/** Matches a list of numbers, such as nginx's `502, 504`. A comparison accepts such a value, but a pipe does not. */
const LIST = String.raw`/^[\d.-]+(,| :) /`;

const notNumbers = (field: string): string => `${quotedName(field)}:(* NOT (${USABLE}) OR ${LIST})`;

/**
 * Makes hints about values that are not numbers. `math` yields null for them, which a later sum skips like a missing
 * value, and `sort` ranks them above every number.
 */
function numberHints(pipe: Pipe): FilterHint[] {
  const isStored = (field: string) => inputsOf(pipe).includes(field) && !BUILT_IN_FIELDS.includes(field);
  if (pipe.kind === 'sort')
    return pipe.keys
      .filter(({ field }) => isStored(field))
      .map(({ field }) => ({
        message: `${field} has values that are not numbers, which sort ranks above every number`,
        where: notNumbers(field),
        provided: `${quotedName(field)}:(>=0 OR <0 OR >=0s OR >=0KB)`,
        excuse: '*',
      }));
  if (pipe.kind !== 'math') return [];
  return pipe.results
    .filter(({ steps }) => !steps.some((step) => 'operation' in step && step.operation === 'default'))
    .flatMap(({ steps }) => steps.flatMap((step) => ('field' in step ? step.field : [])))
    .filter(isStored)
    .map((field) => ({
      message: `${field} has values that are not numbers, which math treats as missing`,
      where: notNumbers(field),
      excuse: `${quotedName(field)}:(${USABLE})`,
    }));
}
