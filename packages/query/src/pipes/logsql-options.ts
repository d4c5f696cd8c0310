/**
 * The options that start a query in the dialect `logsql`. They are a part of its text, so every node that gets the text
 * reads it alike, and one that does not know them refuses it.
 */

import { ALL_RECORDS, joined, type Query, queryError } from '../filters/query.ts';
import { mapAllTerms, NO_LIMIT, type Pipe, type Pipeline, type SortPipe } from './pipe.ts';
import type { PipeReader } from './pipe-reader.ts';
import { subqueriesIn } from './pipeline-fields.ts';
import { isAge } from './query-time.ts';

export interface LogsqlOptions {
  /** The time from which `_time:5m` counts back. With `live`, as in a tail, such a filter matches every record. */
  readonly now?: number | 'live' | undefined;
  /** Filters that the records of the query and of its subqueries must match too. Each must be valid by itself. */
  readonly filters?: readonly string[];
  /** Buckets of time, to each of which the aggregates are applied. */
  readonly steps?: Steps | undefined;
}

interface Steps {
  readonly stepMs: number;
  readonly offsetMs: number;
}

export function logsqlOptions({ now, filters = [], steps }: LogsqlOptions = {}): string {
  const options = [
    'dialect=logsql',
    ...(now === undefined ? [] : [`now=${now}`]),
    // The line feed ends a comment.
    ...filters.map((filter) => `global_filter=(${filter}\n)`),
    ...(steps === undefined ? [] : [`step=${steps.stepMs} offset ${steps.offsetMs}`]),
  ];
  return `options(${options.join(', ')}) `;
}

/**
 * Reads the options, if the query has any, and sets the reader's dialect and the options of its subqueries. Returns a
 * function that applies them to the rest of the query. Both throw BAD_REQUEST.
 */
export function parseOptions(reader: PipeReader): ((written: Pipeline) => Pipeline) | undefined {
  if (!reader.take(/options\(dialect=logsql/y)) return undefined;
  reader.isLogsql = true;
  const now = reader.take(/, now=(\d{1,14}|live)/y)?.[1];
  const filters: Query[] = [];
  while (reader.take(/, global_filter=\(/y)) {
    filters.push(reader.filter());
    reader.expect(/\)/y, 'a closing parenthesis');
  }
  // These filters apply to every subquery, so one of their own would apply to itself.
  if (subqueriesIn({ filter: joined('and', filters) }).length > 0)
    throw queryError(0, 'global_filter takes no subquery');
  reader.subqueryOptions = `${reader.text.slice(0, reader.next())}) `;
  const [, step, offset] = reader.take(/, step=([1-9]\d{0,13}) offset (-?\d{1,14})/y) ?? [];
  reader.expect(/\)/y, 'a closing parenthesis');
  const steps = { stepMs: Number(step), offsetMs: Number(offset) };
  return ({ filter, pipes }) => {
    const pipeline: Pipeline = {
      filter: joined('and', [filter, ...filters]),
      pipes: step === undefined ? pipes : pipes.flatMap((pipe) => inEachStep(pipe, steps)),
      isLogsql: true,
    };
    if (now !== 'live') return now === undefined ? pipeline : { ...pipeline, nowMs: Number(now) };
    return mapAllTerms(pipeline, (term) => (isAge(term) && term.low === 0 ? ALL_RECORDS : term));
  };
}

function inEachStep(pipe: Pipe, { stepMs: step, offsetMs: offset }: Steps): Pipe[] {
  if (pipe.kind === 'sort') return [{ ...pipe, dividers: ['_time', ...(pipe.dividers ?? [])] }];
  if (pipe.kind !== 'stats') return [pipe];
  const { ranked = NO_LIMIT, functions } = pipe;
  const [hits] = functions;
  const keys = pipe.keys.filter(({ field }) => field !== '_time');
  if (keys.some(({ kind }) => kind === 'fieldName') || (hits === undefined && ranked < NO_LIMIT))
    throw queryError(0, 'field_names, and uniq with a limit, cannot be applied to each step of a range');
  const bucket = { kind: 'time', name: '_time', field: '_time', step, offset } as const;
  const stats: Pipe = { kind: 'stats', keys: [bucket, ...keys], functions };
  if (hits === undefined || ranked === NO_LIMIT) return [stats];
  const order = [{ field: hits.name, isDescending: true }];
  const largest: SortPipe = { kind: 'sort', dividers: ['_time'], keys: order, offset: 0, limit: ranked };
  return [stats, largest];
}
