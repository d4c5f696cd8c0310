/**
 * Suggests completions for the query text before the caret. That text is unfinished, so the query parser cannot be
 * used.
 */
import { fieldEquals, type PipeName, quotedName, STATS_FUNCTIONS, unquote } from '@mendlog/query';
import { excerpt } from '../../records/highlight.ts';

export interface Place {
  /** What is being typed at the caret. `name` is a field name in a pipe, and `field` is a field name in a filter. */
  readonly kind: 'pipe' | 'function' | 'name' | 'field' | 'value';
  /** The offset from which a completion replaces the text. */
  readonly start: number;
  readonly prefix: string;
  /** For the kind `value`, the field that the value belongs to. `operator` is the comparison between the two. */
  readonly field?: string;
  readonly operator?: string;
}

export interface Completion {
  readonly text: string;
  readonly hint?: string;
  readonly inserted: string;
}

const PIPES: Readonly<Record<PipeName, string>> = {
  stats: 'by (_time:1m, path) count(), avg(took)',
  top: '10 by (path)',
  patterns: 'by (_level)',
  sort: 'by (took desc)',
  limit: '10',
  fields: '_time, path',
  filter: 'hits:>100',
  extract: '"from <ip> port <port>"',
  field_names: '',
  uniq: 'by (path) with hits',
  math: 'errors / total as ratio',
  rename: 'req.url as url',
  delete: 'pid, hostname',
  extract_regexp: '"port (?P<port>[0-9]+)"',
  unpack_json: 'from payload',
  unpack_logfmt: 'from message',
  stream_context: 'before 2 after 5',
  format: '"<method> <path>" as request',
  replace: '("secret", "***") at msg',
  replace_regexp: '("[0-9]+", "N") at path',
  copy: 'req.url as url',
  first: '3 by (took)',
  last: '3 by (took) partition by (host)',
};
const FUNCTIONS = ['by (', 'count()', ...STATS_FUNCTIONS.map((name) => `${name}(`)];
const COMPLETIONS_MAX = 30;
const LITERAL = /"(?:[^"\\]|\\.)*"|(?<=^|[\s(:])\/(?:[^/\\|\s]|\\.)(?:[^/\\]|\\.)*\/(?=i?[\s)|])|\\.|\|\|/gs;
const VALUE = /(?<=^|[\s(|])-?([^\s(|:"-][^\s(|:"]*):([<>]?=?)("[^"]*|[^\s()|"]*)$/;

export function placeAt(before: string): Place | undefined {
  const masked = before.replace(LITERAL, (literal) => '_'.repeat(literal.length));
  const stageAt = masked.replace(/".*/s, '').lastIndexOf('|') + 1;
  const stage = masked.slice(stageAt);
  const isFilter = stageAt === 0 || /^\s*(?:filter|where)\s|\bif\s*\([^)]*$/i.test(stage);
  const [, name, operator = '', value = ''] = (isFilter && VALUE.exec(masked)) || [];
  if (name !== undefined) {
    const start = before.length - `${name}:${operator}${value}`.length;
    const textAt = (from: number, to?: number) => unquote(before.slice(from, to).replace(/^"|"$/g, ''));
    return {
      kind: 'value',
      start,
      operator,
      field: textAt(start, start + name.length),
      prefix: textAt(before.length - value.length),
    };
  }
  const [, word] = /(?:^|[\s(,|])-?([^\s(),|:]*)$/.exec(masked) ?? [];
  if (word === undefined || stage.includes('"')) return undefined;
  const place = { start: before.length - word.length, prefix: before.slice(before.length - word.length) };
  if (isFilter) return { kind: 'field', ...place };
  if (stage.trimStart() === word) return { kind: 'pipe', ...place };
  const isFunction = /^\s*stats\s/i.test(stage) && !/\([^)]*$|\bby\s+\S*$/i.test(stage);
  return { kind: isFunction ? 'function' : 'name', ...place };
}

/**
 * Returns the completions that contain the typed prefix, those that start with it first. `known` holds the field names
 * or, if a value is being typed, the values of its field.
 */
export function completionsAt(place: Place, known: readonly string[]): Completion[] {
  const offsetIn = ({ text }: Completion) => text.toLowerCase().indexOf(place.prefix.toLowerCase());
  return candidatesAt(place, known)
    .filter((completion) => offsetIn(completion) >= 0)
    .sort((a, b) => Math.sign(offsetIn(a)) - Math.sign(offsetIn(b)))
    .slice(0, COMPLETIONS_MAX);
}

function candidatesAt({ kind, field = '', operator }: Place, known: readonly string[]): Completion[] {
  switch (kind) {
    case 'pipe':
      return Object.entries(PIPES).map(([text, hint]) => ({ text, hint, inserted: `${text} ` }));
    case 'function':
      return FUNCTIONS.map((text) => ({ text, inserted: text }));
    case 'value':
      return known.map((value) => {
        const name = quotedName(field);
        const literal = fieldEquals(field, value).slice(`${name}:=`.length);
        return { text: excerpt(value), inserted: `${name}:${operator || '='}${literal} ` };
      });
    case 'field':
      return known.map((name) => ({ text: excerpt(name), inserted: `${quotedName(name)}:` }));
    case 'name':
      return known.map((name) => ({ text: excerpt(name), inserted: quotedName(name) }));
  }
}
