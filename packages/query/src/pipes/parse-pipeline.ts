/** Parses a filter and the pipes after it. The pipes have the syntax of VictoriaLogs' LogsQL. */

import { QUERY_LIMITS, queryError } from '../filters/query.js';
import { FUNCTIONS, parseFieldNames, parsePatterns, parseStats, parseTop } from './parse-stats.js';
import { type ExtractPipe, NO_LIMIT, type Pipe, type Pipeline, type SortPipe } from './pipe.js';
import { PipeReader } from './pipe-reader.js';
import { termsIn } from './pipeline-fields.js';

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
} satisfies Record<string, (reader: PipeReader) => Pipe>;
export type PipeName = keyof typeof PARSERS;

const ALIASES = [
  ['order', 'sort'],
  ['head', 'limit'],
  ['keep', 'fields'],
  ['where', 'filter'],
] as const;
const ENTITIES: Readonly<Record<string, string>> = { '&lt;': '<', '&gt;': '>', '&amp;': '&' };

/** Throws like parseQuery(). */
export function parsePipeline(text: string): Pipeline {
  return parse(text).pipeline;
}

/** The text of the filter, and then that of each pipe. Throws like parseQuery(). */
export function splitPipeline(text: string): string[] {
  const { ends } = parse(text);
  return ends.map((end, i) => text.slice((ends[i - 1] ?? -1) + 1, end));
}

function parse(text: string): { pipeline: Pipeline; ends: number[] } {
  const { lengthMax, pipesMax, regexesMax, termsMax } = QUERY_LIMITS;
  if (text.length > lengthMax) throw queryError(lengthMax, `a query is limited to ${lengthMax} characters`);
  const reader = new PipeReader(text);
  const filter = reader.filter();
  const pipes: Pipe[] = [];
  const ends = [reader.next()];
  while (reader.take(/\|/y)) {
    if (pipes.length === pipesMax) throw queryError(reader.next(), `a query is limited to ${pipesMax} pipes`);
    pipes.push(PARSERS[pipeName(reader)](reader));
    ends.push(reader.next());
  }
  if (reader.peek(/\)/y)) throw queryError(reader.next(), 'this parenthesis was not opened');
  reader.expect(/$/y, 'a comma, the next | or the end of the query');
  const terms = termsIn({ filter, pipes });
  // A range is one term for the parser, and two here.
  if (terms.length > 2 * termsMax) throw queryError(0, `a query is limited to ${termsMax} terms`);
  const excess = terms.filter((term) => term.kind === 'regex')[regexesMax];
  if (excess) throw queryError(excess.offset, `a query is limited to ${regexesMax} regular expressions`);
  return { pipeline: { filter, pipes }, ends };
}

function pipeName(reader: PipeReader): PipeName {
  if (reader.peek(/(?:unpack_\w+|json|logfmt)(?![\w.:])/y))
    throw queryError(reader.next(), 'fields are already detected: remove this pipe');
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

/** `extract [if (filter)] "text <field> text" [from field] [keep_original_fields | skip_empty_results]` */
function parseExtract(reader: PipeReader): ExtractPipe {
  const condition = reader.condition();
  const start = reader.next();
  const [prefix = '', ...parts] = (reader.string() ?? '')
    .split(/<([^<>]*)>/)
    .map((part) => part.replace(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity));
  const placeholders = Array.from({ length: parts.length / 2 }, (_, i) => {
    const [given = '', suffix = ''] = parts.slice(2 * i);
    const name = given.replace(/^plain:/, '').trim();
    return { name: name === '_' || name === '*' ? '' : name, unquotes: !given.startsWith('plain:'), suffix };
  });
  if (placeholders.every(({ name }) => name === '') || placeholders.length > QUERY_LIMITS.listMax)
    throw queryError(
      start,
      `expected a quoted pattern with 1 to ${QUERY_LIMITS.listMax} fields, such as "from <ip> port <port>"`,
    );
  if (placeholders.slice(0, -1).some(({ suffix }) => suffix === ''))
    throw queryError(start, 'the fields of a pattern need text between them');
  const from = reader.keyword('from') ? reader.name() : '_message';
  let keeps: ExtractPipe['keeps'] = 'nothing';
  if (reader.keyword('keep_original_fields')) keeps = 'original';
  else if (reader.keyword('skip_empty_results')) keeps = 'unlessFound';
  return { kind: 'extract', condition, from, keeps, prefix, placeholders };
}
