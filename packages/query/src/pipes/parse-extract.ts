/** Parses the pipes that extract new fields from the text of another field. */

import { QUERY_LIMITS, queryError } from '../filters/query.ts';
import type { Extraction, ExtractPipe, RegexpPipe, UnpackPipe } from './pipe.ts';
import type { PipeReader } from './pipe-reader.ts';

const ENTITIES: Readonly<Record<string, string>> = { '&lt;': '<', '&gt;': '>', '&amp;': '&', '&quot;': '"' };
/** Matches the start of a group that captures, or an escape or character class, whose content must not be mistaken for one. */
const GROUP = /\\.|\[(?:[^\]\\]|\\.)*\]|\(\?P?<([\w.]+)>|\((?!\?)/gs;
const UNPACK_OPTION = /(?:fields|result_prefix|keep_original_fields|skip_empty_results)(?![\w.])|[|)]|$/iy;

/** Splits a pattern into its literal texts, with the content of a `<placeholder>` between each two. */
export function splitPattern(pattern: string): string[] {
  return pattern
    .split(/<([^<>]*)>/)
    .map((part) => part.replace(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity));
}

/** The name of each group of a regular expression, which is empty if it has none. */
export function groupNames(source: string): string[] {
  return [...source.matchAll(GROUP)].flatMap(([start, name = '']) => (start.startsWith('(') ? name : []));
}

/** `extract [if (filter)] "text <field> text" [from field] [keep_original_fields | skip_empty_results]` */
export function parseExtract(reader: PipeReader): ExtractPipe {
  const condition = reader.condition();
  const start = reader.next();
  const [prefix = '', ...parts] = splitPattern(reader.string() ?? '');
  const placeholders = Array.from({ length: parts.length / 2 }, (_, i) => {
    const [given = '', suffix = ''] = parts.slice(2 * i);
    const name = reader.fieldOf(given.replace(/^plain:/, '').trim());
    return { name: name === '_' || name === '*' ? '' : name, unquotes: !given.startsWith('plain:'), suffix };
  });
  if (placeholders.every(({ name }) => name === '') || placeholders.length > QUERY_LIMITS.listMax)
    throw queryError(
      start,
      `expected a quoted pattern with 1 to ${QUERY_LIMITS.listMax} fields, such as "from <ip> port <port>"`,
    );
  if (placeholders.slice(0, -1).some(({ suffix }) => suffix === ''))
    throw queryError(start, 'the fields of a pattern need text between them');
  return { kind: 'extract', condition, prefix, placeholders, ...endings(reader) };
}

/** `extract_regexp [if (filter)] "text (?P<field>…)" [from field] [keep_original_fields | skip_empty_results]` */
export function parseRegexp(reader: PipeReader): RegexpPipe {
  const condition = reader.condition();
  const start = reader.next();
  const source = reader.regexp() ?? '';
  const names = groupNames(source).flatMap((name) => reader.fieldOf(name) || []);
  const { listMax } = QUERY_LIMITS;
  if (names.length === 0 || names.length > listMax)
    throw queryError(
      start,
      `expected a quoted regular expression with 1 to ${listMax} named groups, such as "port (?P<port>[0-9]+)"`,
    );
  if (new Set(names).size < names.length) throw queryError(start, 'two groups have the same name');
  return { kind: 'regexp', condition, source, offset: start + 1, names, ...endings(reader) };
}

/** `unpack_json [if (filter)] [[from] field] [fields (name, …)] [result_prefix text]`, and the endings of `extract` */
export function parseUnpack(reader: PipeReader, format: UnpackPipe['format']): UnpackPipe {
  const condition = reader.condition();
  const from = reader.keyword('from') || !reader.peek(UNPACK_OPTION) ? reader.name() : '_message';
  const listed = reader.keyword('fields') ? reader.list(() => reader.writtenName()) : [];
  const prefix = reader.keyword('result_prefix') ? reader.argument('a prefix') : '';
  const fields = listed.length > 0 ? listed : ['*'];
  const keeps = keptFields(reader);
  return { kind: 'unpack', format, condition, from, fields, prefix, keeps, setsLevel: reader.isLogsql };
}

function endings(reader: PipeReader): Pick<Extraction, 'from' | 'keeps'> {
  return { from: reader.keyword('from') ? reader.name() : '_message', keeps: keptFields(reader) };
}

export function keptFields(reader: PipeReader): Extraction['keeps'] {
  if (reader.keyword('keep_original_fields')) return 'original';
  return reader.keyword('skip_empty_results') ? 'unlessFound' : 'nothing';
}
