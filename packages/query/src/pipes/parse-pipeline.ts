/** Parses a filter and the pipes after it. The pipes have the syntax of VictoriaLogs' LogsQL. */

import { lruCache } from '@mendlog/core';
import { QUERY_LIMITS, type Query, queryError } from '../filters/query.ts';
import type { Listeners } from '../filters/query-reader.ts';
import { parseExtract, parseRegexp, parseUnpack } from './parse-extract.ts';
import { parseMath } from './parse-math.ts';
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
import { termsIn } from './pipeline-fields.ts';

const PARSERS = {
  stats: parseStats,
  top: parseTop,
  sort: parseSort,
  limit: (reader) => ({ kind: 'sort', keys: [], offset: 0, limit: reader.optionalCount() ?? 10 }),
  fields: (reader) => ({ kind: 'fields', fields: reader.list(() => reader.name()) }),
  filter(reader) {
    if (reader.isAtPipeEnd()) throw queryError(reader.next(), 'expected a filter');
    return { kind: 'filter', filter: reader.filter() };
  },
  extract: parseExtract,
  field_names: parseFieldNames,
  patterns: parsePatterns,
  uniq: parseUniq,
  math: parseMath,
  rename: parseRename,
  delete: (reader) => ({ kind: 'delete', fields: reader.list(() => reader.name()) }),
  extract_regexp: parseRegexp,
  unpack_json: (reader) => parseUnpack(reader, 'json'),
  unpack_logfmt: (reader) => parseUnpack(reader, 'logfmt'),
  stream_context: parseContext,
} satisfies Record<string, (reader: PipeReader) => Pipe>;
export type PipeName = keyof typeof PARSERS;

const ALIASES = [
  ['order', 'sort'],
  ['head', 'limit'],
  ['keep', 'fields'],
  ['where', 'filter'],
  ['eval', 'math'],
  ['mv', 'rename'],
  ['drop', 'delete'],
  ['del', 'delete'],
  ['rm', 'delete'],
] as const;

interface Parsed {
  readonly pipeline: Pipeline;
  /** Where the filter and each pipe end in the text. */
  readonly ends: readonly number[];
}

/** The latest queries, by the length of their text. One call needs its own several times, and those of its warnings. */
const recent = lruCache<string, Parsed>(4 * QUERY_LIMITS.lengthMax);
const ENTRY_LENGTH = 64;

/** Parses a query into its filter and its pipes. Throws like parseQuery(). */
export function parsePipeline(text: string, listeners?: Listeners): Pipeline {
  return (listeners === undefined ? parseOnce(text) : parse(text, listeners)).pipeline;
}

/** Parses a query that may have no pipes, because it selects whole records. Throws like parseQuery(). */
export function parseFilter(text: string): Query {
  const { pipeline, ends } = parseOnce(text);
  if (pipeline.pipes.length > 0) throw queryError(ends[0] ?? 0, 'expected a filter without pipes');
  return pipeline.filter;
}

/** Splits a query into the text of its filter, followed by that of each pipe. Throws like parseQuery(). */
export function splitPipeline(text: string): string[] {
  const { ends } = parseOnce(text);
  return ends.map((end, i) => text.slice((ends[i - 1] ?? -1) + 1, end));
}

function parseOnce(text: string): Parsed {
  const parsed = recent.get(text) ?? parse(text);
  recent.set(text, parsed, { size: text.length + ENTRY_LENGTH });
  return parsed;
}

function parse(text: string, listeners?: Listeners): Parsed {
  const { lengthMax, pipesMax, regexesMax, termsMax } = QUERY_LIMITS;
  if (text.length > lengthMax) throw queryError(lengthMax, `a query is limited to ${lengthMax} characters`);
  const reader = new PipeReader(text, listeners);
  const filter = reader.filter();
  const pipes: Pipe[] = [];
  const ends = [reader.next()];
  while (reader.take(/\|/y)) {
    if (pipes.length === pipesMax) throw queryError(reader.next(), `a query is limited to ${pipesMax} pipes`);
    pipes.push(PARSERS[pipeName(reader)](reader));
    ends.push(reader.next());
  }
  if (reader.peek(/\)/y)) throw queryError(reader.next(), 'this parenthesis was not opened');
  const excessWord = reader.peek(/[a-z_]+/iy)?.[0];
  reader.expect(
    /$/y,
    `a comma, the next | or the end of the query${excessWord ? `; ${excessWord} is not supported here` : ''}`,
  );
  const terms = termsIn({ filter, pipes });
  // The limit is doubled because a range is one term for the parser, but two in the syntax tree.
  if (terms.length > 2 * termsMax) throw queryError(0, `a query is limited to ${termsMax} terms`);
  const excess = [...terms, ...pipes].filter((part) => part.kind === 'regex' || part.kind === 'regexp')[
    regexesMax
  ];
  if (excess) throw queryError(excess.offset, `a query is limited to ${regexesMax} regular expressions`);
  return { pipeline: { filter, pipes }, ends };
}

function pipeName(reader: PipeReader): PipeName {
  if (reader.peek(/(?:json|logfmt)(?![\w.:])/y))
    throw queryError(
      reader.next(),
      'fields are already detected: remove this pipe, or use unpack_json or unpack_logfmt for the text in a field',
    );
  // The words filter and stats may be omitted.
  if (reader.peek(/[\w.@]+:/y)) return 'filter';
  if (reader.peek(new RegExp(String.raw`(?:by|${FUNCTIONS.join('|')})\s*\(`, 'iy'))) return 'stats';
  const advice = '. For alternatives write OR, and to find a | put it in "double quotes"';
  return (
    ALIASES.find(([alias]) => reader.keyword(alias))?.[1] ??
    reader.oneOf(Object.keys(PARSERS) as PipeName[], 'pipe', advice)
  );
}

/** `sort [by] (field [desc], …) [desc] [offset N] [limit N]` */
function parseSort(reader: PipeReader): SortPipe {
  const descends = (): boolean => !reader.keyword('asc') && reader.keyword('desc');
  reader.keyword('by');
  const given = reader.list(() => ({ field: reader.name(), isDescending: descends() }));
  const isReversed = descends();
  const keys = given.map(({ field, isDescending }) => ({ field, isDescending: isDescending !== isReversed }));
  let [offset, limit] = [0, NO_LIMIT];
  for (;;) {
    if (reader.keyword('offset')) offset = reader.count();
    else if (reader.keyword('limit')) limit = reader.count();
    else return { kind: 'sort', keys, offset, limit };
  }
}

/** `rename field [as] name, …` */
function parseRename(reader: PipeReader): RenamePipe {
  const pairs = reader.list(() => {
    const [start, from] = [reader.next(), reader.name()];
    reader.keyword('as');
    const to = reader.name();
    if (from.endsWith('*') !== to.endsWith('*'))
      throw queryError(start, 'to rename a prefix, end both names with *, as in rename req_* as http_*');
    return { from, to };
  });
  return { kind: 'rename', pairs };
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
    if (reader.keyword('by')) return { kind: 'context', ...lines, by: reader.list(() => reader.name()) };
  } while (!reader.isAtPipeEnd());
  return { kind: 'context', ...lines };
}
