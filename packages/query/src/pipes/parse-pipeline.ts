/** Parses a filter and the pipes after it. The pipes have the syntax of VictoriaLogs' LogsQL, and in the dialect `logsql` so has the filter. */

import { lruCache } from '@mendlog/core';
import { QUERY_LIMITS, type Query, queryError } from '../filters/query.ts';
import type { ReaderOptions } from '../filters/query-reader.ts';
import { parseOptions } from './logsql-options.ts';
import { parseExtract, parseRegexp, parseUnpack } from './parse-extract.ts';
import { parseMath } from './parse-math.ts';
import { parseFormat, parseReplace } from './parse-rewrite.ts';
import { FUNCTIONS, parseFieldNames, parsePatterns, parseStats, parseTop, parseUniq } from './parse-stats.ts';
import {
  type ContextPipe,
  NO_LIMIT,
  type Pipe,
  type Pipeline,
  type RenamePipe,
  type SortPipe,
} from './pipe.ts';
import { PipeReader } from './pipe-reader.ts';
import { addedFields, termsIn } from './pipeline-fields.ts';
import { subqueryText } from './subqueries.ts';

const PARSERS = {
  stats: parseStats,
  top: parseTop,
  sort: parseSort,
  limit: (reader) => ({ kind: 'sort', keys: [], offset: 0, limit: reader.optionalCount() ?? 10 }),
  fields: (reader) => ({ kind: 'fields', fields: reader.names() }),
  filter(reader) {
    if (reader.isAtPipeEnd()) reader.fail('expected a filter');
    return { kind: 'filter', filter: reader.filter() };
  },
  extract: parseExtract,
  field_names: parseFieldNames,
  patterns: parsePatterns,
  uniq: parseUniq,
  math: parseMath,
  rename: (reader) => parseRename(reader, 'rename'),
  delete: (reader) => ({ kind: 'delete', fields: reader.names() }),
  extract_regexp: parseRegexp,
  unpack_json: (reader) => parseUnpack(reader, 'json'),
  unpack_logfmt: (reader) => parseUnpack(reader, 'logfmt'),
  stream_context: parseContext,
  format: parseFormat,
  replace: (reader) => parseReplace(reader, false),
  replace_regexp: (reader) => parseReplace(reader, true),
  copy: (reader) => parseRename(reader, 'copy'),
  first: (reader) => parseFirst(reader, false),
  last: (reader) => parseFirst(reader, true),
} satisfies Record<string, (reader: PipeReader) => Pipe>;
export type PipeName = keyof typeof PARSERS;

const ALIASES = [
  ['order', 'sort'],
  ['head', 'limit'],
  ['keep', 'fields'],
  ['where', 'filter'],
  ['eval', 'math'],
  ['mv', 'rename'],
  ['cp', 'copy'],
  ['drop', 'delete'],
  ['del', 'delete'],
  ['rm', 'delete'],
] as const;

interface Parsed extends Pick<PipeReader, 'timeTerms'> {
  readonly pipeline: Pipeline;
  /** Where the filter and each pipe end in the text. */
  readonly ends: readonly number[];
  /** Where each subquery starts. */
  readonly subqueries: readonly number[];
}

/** The latest queries, by the length of their text. One call needs its own several times, and those of its warnings. */
const recent = lruCache<string, Parsed>(4 * QUERY_LIMITS.lengthMax);
const ENTRY_LENGTH = 64;

/** Parses a query into its filter and its pipes. Throws like parseQuery(). */
export function parsePipeline(text: string, options?: ReaderOptions): Pipeline {
  return parseOnce(text, options).pipeline;
}

/** Parses a query that may have no pipes or subqueries, because it selects whole records. Throws like parseQuery(). */
export function parseFilter(text: string, options?: ReaderOptions): Query {
  const { pipeline, ends, subqueries } = parseOnce(text, options);
  if (pipeline.pipes.length > 0) throw queryError(ends[0] ?? 0, 'expected a filter without pipes');
  if (subqueries[0] !== undefined) throw queryError(subqueries[0], 'expected a filter without a subquery');
  return pipeline.filter;
}

/** Splits a query into the text of its filter, followed by that of each pipe. Throws like parseQuery(). */
export function splitPipeline(text: string, options?: ReaderOptions): string[] {
  const { ends } = parseOnce(text, options);
  return ends.map((end, i) => text.slice((ends[i - 1] ?? -1) + 1, end));
}

/** Throws like parseQuery(). */
export function parseOnce(text: string, options?: ReaderOptions): Parsed {
  if (options !== undefined) return parse(text, options);
  const parsed = recent.get(text) ?? parse(text);
  recent.set(text, parsed, { size: text.length + ENTRY_LENGTH });
  return parsed;
}

class PipelineReader extends PipeReader {
  readonly #subqueries: number[] = [];

  pipeline(): Parsed {
    const { pipesMax } = QUERY_LIMITS;
    const outer = this.made;
    this.made = [];
    const filter = this.filter();
    const pipes: Pipe[] = [];
    const ends = [this.next()];
    while (this.take(/\|/y)) {
      if (pipes.length === pipesMax) this.fail(`a query is limited to ${pipesMax} pipes`);
      pipes.push(PARSERS[pipeName(this)](this));
      ends.push(this.next());
      this.made = pipes.flatMap(addedFields);
    }
    this.made = outer;
    return { pipeline: { filter, pipes }, ends, subqueries: this.#subqueries, timeTerms: this.timeTerms };
  }

  subquery(): string {
    const [start, { subqueriesMax }] = [this.next(), QUERY_LIMITS];
    if (this.#subqueries.push(start) > subqueriesMax)
      throw queryError(start, `a query is limited to ${subqueriesMax} subqueries`);
    return subqueryText(this, start, this.pipeline().pipeline);
  }
}

function parse(text: string, options: ReaderOptions = {}): Parsed {
  const { lengthMax, regexesMax, termsMax } = QUERY_LIMITS;
  if (text.length > lengthMax) throw queryError(lengthMax, `a query is limited to ${lengthMax} characters`);
  const reader = new PipelineReader(text, options);
  const withOptions = reader.isLogsql ? undefined : parseOptions(reader);
  const { pipeline: written, ...places } = reader.pipeline();
  const pipeline = withOptions?.(written) ?? written;
  if (reader.peek(/\)/y)) reader.fail('this parenthesis was not opened');
  const excessWord = reader.peek(/[a-z_]+/iy)?.[0];
  reader.expect(
    /$/y,
    `a comma, the next | or the end of the query${excessWord ? `; ${excessWord} is not supported here` : ''}`,
  );
  const terms = termsIn(pipeline);
  // The limit is doubled because a range is one term for the parser, but two in the syntax tree.
  if (terms.length > 2 * termsMax) throw queryError(0, `a query is limited to ${termsMax} terms`);
  const excess = [...terms, ...pipeline.pipes]
    .filter((part) => part.kind === 'regex' || part.kind === 'regexp' || part.kind === 'replace')
    .filter((part) => part.kind !== 'replace' || part.isRegexp)[regexesMax];
  if (excess) throw queryError(excess.offset, `a query is limited to ${regexesMax} regular expressions`);
  return { pipeline, ...places };
}

function pipeName(reader: PipeReader): PipeName {
  if (reader.peek(/(?:json|logfmt)(?![\w.:])/y))
    reader.fail(
      'fields are already detected: remove this pipe, or use unpack_json or unpack_logfmt for the text in a field',
    );
  // The words filter and stats may be omitted.
  if (reader.peek(reader.isLogsql ? /[^\p{L}\p{N}_]|not(?![\w.])|[\p{L}\p{N}_@$./-]+:/iuy : /[\w.@]+:/y))
    return 'filter';
  if (reader.peek(new RegExp(String.raw`(?:by|${FUNCTIONS.join('|')})\s*\(`, 'iy'))) return 'stats';
  const advice = '. For alternatives write OR, and to find a | put it in "double quotes"';
  return (
    ALIASES.find(([alias]) => reader.keyword(alias))?.[1] ??
    reader.oneOf(Object.keys(PARSERS) as PipeName[], 'pipe', advice)
  );
}

/** `sort [by] (field [desc], …) [desc] [offset N] [limit N] [partition by (field, …)]` */
function parseSort(reader: PipeReader): SortPipe {
  let pipe = sortBy(sortKeys(reader), descends(reader));
  for (;;) {
    if (reader.keyword('offset')) pipe = { ...pipe, offset: reader.count() };
    else if (reader.keyword('limit')) pipe = { ...pipe, limit: reader.count() };
    else if (reader.keyword('partition')) pipe = { ...pipe, dividers: reader.listBy(() => reader.name()) };
    else return pipe;
  }
}

/** `first [N] [by] (field [desc], …) [partition by (field, …)]`, and `last` */
function parseFirst(reader: PipeReader, isLast: boolean): SortPipe {
  const [start, limit] = [reader.next(), reader.optionalCount() ?? 1];
  const keys = reader.peek(/by\b|\(/iy) ? sortKeys(reader) : [];
  if (keys.length === 0 || limit === 0)
    throw queryError(start, 'first and last need a field and at least one row, as in last 3 by (took)');
  const pipe = { ...sortBy(keys, isLast), limit };
  return reader.keyword('partition') ? { ...pipe, dividers: reader.listBy(() => reader.name()) } : pipe;
}

function sortKeys(reader: PipeReader): SortPipe['keys'] {
  return reader.listBy(() => ({ field: reader.name(), isDescending: descends(reader) }));
}

function descends(reader: PipeReader): boolean {
  return !reader.keyword('asc') && reader.keyword('desc');
}

function sortBy(written: SortPipe['keys'], isReversed: boolean): SortPipe {
  const keys = written.map(({ field, isDescending }) => ({
    field,
    isDescending: isDescending !== isReversed,
  }));
  return { kind: 'sort', keys, offset: 0, limit: NO_LIMIT };
}

/** `rename field [as] name, …`, and `copy` */
function parseRename(reader: PipeReader, kind: RenamePipe['kind']): RenamePipe {
  const pairs = reader.list(() => {
    const [start, from] = [reader.next(), reader.name()];
    reader.keyword('as');
    const to = reader.name();
    if (from.endsWith('*') !== to.endsWith('*'))
      throw queryError(start, `to ${kind} a prefix, end both names with *, as in ${kind} req_* as http_*`);
    return { from, to };
  });
  return { kind, pairs };
}

/** `stream_context [before N] [after N] [by (field, …)]` */
function parseContext(reader: PipeReader): ContextPipe {
  const { contextLinesMax } = QUERY_LIMITS;
  const lines = { before: 0, after: 0 };
  do {
    const [start, side] = [reader.next(), reader.oneOf(['before', 'after'], 'direction')];
    lines[side] = reader.count();
    if (lines[side] > contextLinesMax)
      throw queryError(start, `stream_context is limited to ${contextLinesMax} lines on each side`);
    if (reader.keyword('by')) return { kind: 'context', ...lines, by: reader.names() };
  } while (!reader.isAtPipeEnd());
  return { kind: 'context', ...lines };
}
