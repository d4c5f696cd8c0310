/** Parses the pipes that give a field a new text. */

import { QUERY_LIMITS, queryError } from '../filters/query.ts';
import { groupNames, keptFields, splitPattern } from './parse-extract.ts';
import { FORMAT_STYLES, type FormatPipe, NO_LIMIT, type ReplacePipe } from './pipe.ts';
import type { PipeReader } from './pipe-reader.ts';

type FormatPart = FormatPipe['parts'][number];

/** Matches literal text, and the `$$`, `$name` or `${name}` after it. */
const REPLACEMENT_PART = /(.*?)(?:\$(?:(\$)|(\w+)|\{(\w+)\})|$)/gs;

/** `format [if (filter)] "text <field> text" [as name] [keep_original_fields | skip_empty_results]` */
export function parseFormat(reader: PipeReader): FormatPipe {
  const condition = reader.condition();
  const start = reader.next();
  const pattern = reader.argument('a quoted pattern, such as "<method> <path>"');
  if (/<[^>]*(?:<|$)/.test(pattern))
    throw queryError(start, 'a < in this pattern is not closed; write &lt; for the sign');
  const pieces = splitPattern(pattern);
  const { listMax } = QUERY_LIMITS;
  if (pieces.length > 2 * listMax + 1) throw queryError(start, `a pattern is limited to ${listMax} fields`);
  const parts = Array.from({ length: (pieces.length + 1) / 2 }).flatMap((_, i): FormatPart[] => {
    const [text = '', placeholder = ''] = pieces.slice(2 * i);
    const [, option = '', name = ''] =
      /^(?:([^:]*):)?(.*)$/s.exec(placeholder)?.map((own) => own?.trim()) ?? [];
    const style = FORMAT_STYLES.find((known) => known === (option || 'plain'));
    if (style === undefined)
      throw queryError(
        start,
        `the option ${option}: of format is not supported; it has ${FORMAT_STYLES.join(', ')}`,
      );
    if (name.length > 1 && name.endsWith('*'))
      throw queryError(start, 'format needs the whole name of a field');
    const field = name === '_' || name === '*' ? '' : reader.fieldOf(name);
    if (!(reader.isLogsql && name === '_stream')) return [{ text, field, style }];
    return [
      { text: `${text}{partition=`, field, style: 'q' },
      { text: '}', field: '', style: 'plain' },
    ];
  });
  const from = reader.keyword('as') ? targetField(reader) : '_message';
  return { kind: 'format', condition, from, keeps: keptFields(reader), parts };
}

/** `replace [if (filter)] ("old", "new") [at field] [limit N]`, and `replace_regexp` */
export function parseReplace(reader: PipeReader, isRegexp: boolean): ReplacePipe {
  const condition = reader.condition();
  reader.expect(/\(/y, 'the old and the new text in parentheses');
  const offset = reader.next() + 1;
  const source = (isRegexp ? reader.regexp() : undefined) ?? reader.argument('the text to replace');
  reader.expect(/,/y, 'a comma');
  const text = reader.argument('the new text');
  reader.expect(/\)/y, 'a closing parenthesis');
  const from = reader.keyword('at') ? targetField(reader) : '_message';
  const limit = (reader.keyword('limit') && reader.count()) || NO_LIMIT;
  const replacement = isRegexp ? withGroups(text, groupNames(source)) : [{ text, group: NO_LIMIT }];
  return { kind: 'replace', condition, from, keeps: 'nothing', isRegexp, source, offset, replacement, limit };
}

/** Splits a replacement at its references to groups. One to a group that does not exist stands for no text. */
function withGroups(replacement: string, names: readonly string[]): ReplacePipe['replacement'] {
  return Array.from(
    replacement.matchAll(REPLACEMENT_PART),
    ([, text = '', dollar = '', bare, name = bare]) => {
      if (name === undefined) return { text: text + dollar, group: NO_LIMIT };
      const isNumber = /^(?:0|[1-9]\d{0,7})$/.test(name);
      return { text, group: isNumber ? Number(name) : names.indexOf(name) + 1 || NO_LIMIT };
    },
  );
}

function targetField(reader: PipeReader): string {
  const [start, name] = [reader.next(), reader.name()];
  if (name.endsWith('*')) throw queryError(start, 'expected the whole name of a field');
  return name;
}
