// What a query means, written for reading and not for speed. The Rust matcher must agree with it.
import type { Query, TextTerm } from '@mendlog/query';

/** A member of an object, or an element of an array, under its dotted path. */
interface Value {
  readonly path: string;
  readonly kind: 'string' | 'bare' | 'container';
  /** The container that has the value. */
  readonly parent: Value | undefined;
  /** The member's key, or undefined for an element of an array. */
  readonly key: string | undefined;
  /** The position of the member's key, or of the value if it has none. */
  readonly start: number;
  readonly isObject: boolean;
  /** Undefined for a container that does not end. */
  raw: string | undefined;
}

const STRING = /"(?:[^"\\]|\\.)*"/sy;
const ESCAPES = /(?:\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))+/g;
const NUMBER = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,9}))?$/;
const ISO =
  /^(\d{4}-\d\d-\d\d)(?:[Tt ]([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d|60)(?:[.,](\d+))?)? ?(?:[Zz]|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)?)?$/;
const ESCAPE = '\x1b';
const COLOUR = new RegExp(`${ESCAPE}[[(][0-?]*[a-zA-Z]|#033\\[[0-?]*[mK]|#033[[(][0-?]*B(?=#)`, 'g');
/** An escape of rsyslog. At the start of a word, only white space before a letter is one, or the start of a sequence. */
const OCTAL = /(?<=[^ (["'=]|[^ ([{=:,]["'])#0[0-3][0-7]|#01[125](?=[a-zA-Z_]|\P{ASCII})|#033(?=[[(])/gu;
const TOKEN = /[\p{Alphabetic}\p{N}_]/u;

export class OracleRecord {
  /** The record's text, and the readable forms of its parts. */
  readonly #texts: readonly string[];
  readonly #values: readonly Value[];
  /** Whether the line is whole JSON. The oracle does not know the fields of other formats. */
  readonly isJson: boolean;

  constructor(value: Uint8Array) {
    const stored = Buffer.from(value).toString();
    const inner = /^[ \t\n\f\r]*"((?:[^"\\]|\\.)*)"[ \t\n\f\r]*$/s.exec(stored)?.[1];
    const line = (inner === undefined ? stored : decoded(inner)).replace(/^\uFEFF/, '');
    const { values, isWhole } = read(line);
    const isJson = /^[ \t\n\r]*\{[ \t\n\r]*"/.test(line) || (/^[ \t\n\r]*\[/.test(line) && isWhole);
    const text = isJson ? decoded(line) : line;
    const strings = isJson ? values.filter(({ kind }) => kind === 'string').map(textOf) : [];
    const parts =
      text.includes('\\') || text.includes(ESCAPE) || text.search(OCTAL) >= 0
        ? [...strings, ...(isJson && isWhole ? [] : [line])]
        : [];
    this.isJson = isJson && isWhole && !line.includes(ESCAPE);
    this.#texts = [text, ...parts.filter((part) => readable(part) !== part).map(readable)];
    this.#values = /^[ \t\n\r]*\{/.test(line) ? read(withoutReplaced(line)).values : [];
  }

  matches(query: Query): boolean {
    if (query.kind === 'not') return !this.matches(query.operand);
    if ('operands' in query)
      return query.operands[query.kind === 'and' ? 'every' : 'some']((operand) => this.matches(operand));
    const { field } = query;
    if (field === undefined) return this.#texts.some((text) => holds(query, text, false));
    const isOrder = query.kind === 'compare' && query.operator !== '=';
    return this.#values
      .filter(({ path, kind }) => kind !== 'container' && `${path}.`.startsWith(`${field}.`))
      .some((value) =>
        [readable(textOf(value)), ...(isOrder ? [] : [fieldText(value)])].some((text) =>
          holds(query, text, value.kind === 'bare'),
        ),
      );
  }
}

function holds(term: Exclude<Query, { kind: 'and' | 'or' | 'not' }>, text: string, isBare: boolean): boolean {
  const isNull = isBare && text === 'null';
  switch (term.kind) {
    case 'range':
    case 'among':
    case 'subquery':
      throw new TypeError(`the oracle has no ${term.kind}`);
    case 'exists':
      return !isNull;
    case 'regex':
      // In JavaScript the Kelvin sign folds to k. Its neighbour stands in for it.
      return regexOf(term.source, term.ignoresCase).test(text.replaceAll('\u212a', '\u212b'));
    case 'text': {
      const isExact = isBare && !term.isOpenStart && !term.isOpenEnd;
      const order = isExact ? compareNumbers(text, term.text) : undefined;
      return order === undefined ? hasPhrase(text, term) : order === 0;
    }
    case 'compare': {
      const isSpelled =
        !isBare ||
        (String(Number(term.value)) !== term.value && /^(-0$|-?0\d|[-\d]*\.\d*0$)/.test(term.value));
      if (term.isQuoted && term.operator === '=' && isSpelled) return text === term.value;
      const isList = /^[\d.,: -]*$/.test(text) && /[,:] /.test(text);
      if (isList && term.operator !== '=' && NUMBER.test(term.value))
        return text.split(' ').some((word) => holds(term, word.replace(/,$/, ''), false));
      const order = compare(text, term.value, term.operator === '=');
      if (order === undefined || (isNull && term.operator !== '=')) return false;
      return term.operator.includes(order < 0 ? '<' : order > 0 ? '>' : '=');
    }
  }
}

/** The alternative never matches. Without it, Node.js 26 does not find /[^a]$/u in an emoji. */
export function regexOf(source: string, ignoresCase: boolean): RegExp {
  return new RegExp(`${source}|(?!)`, ignoresCase ? 'iu' : 'u');
}

function hasPhrase(text: string, term: TextTerm): boolean {
  const [characters, phrase] = [[...text].map(fold), [...term.text].map(fold)];
  const isInsideToken = (at: number) =>
    TOKEN.test(characters[at - 1] ?? '') && TOKEN.test(characters[at] ?? '');
  const skipsNames = term.field === undefined && !term.isOpenStart && /^[a-z_]\w*$/i.test(term.text);
  const isName = (start: number) => {
    const before = characters
      .slice(0, start)
      .join('')
      .replace(/[\w.@-]*$/, '');
    const after = characters
      .slice(start)
      .join('')
      .replace(/^[\w.@-]*/, '');
    if (/^"[ \t\n\f\r]*:/.test(after)) return /^$|(?:^|[{,])[ \t\n\f\r]*"$/.test(before);
    if (before.endsWith('"') && /^="[,}\]]/.test(after)) return false;
    return /^=(?!=)/.test(after) && /(?:^|[" \t\n\f\r])$/.test(before);
  };
  return characters.some(
    (_, start) =>
      phrase.every((character, i) => characters[start + i] === character) &&
      (term.isOpenStart || !isInsideToken(start)) &&
      (term.isOpenEnd || !isInsideToken(start + phrase.length)) &&
      !(skipsNames && isName(start)),
  );
}

function fold(character: string): string {
  const [lower = character] = character.toLowerCase().replace('ς', 'σ');
  return character > '\x7f' && lower <= '\x7f' ? character : lower;
}

function compare(text: string, bound: string, isEquality: boolean): number | undefined {
  if (NUMBER.test(bound)) return compareNumbers(text, bound);
  const boundMs = isEquality ? undefined : timeOf(bound);
  if (boundMs === undefined) return Buffer.compare(Buffer.from(text), Buffer.from(bound));
  const timeMs = timeOf(text);
  return timeMs === undefined
    ? undefined
    : timeMs - boundMs || nanosOf(text, timeMs) - nanosOf(bound, boundMs);
}

function nanosOf(text: string, timeMs: number): number {
  const digits = NUMBER.test(text)
    ? String(scaled(text)).slice(String(timeMs).length)
    : (ISO.exec(text)?.[5] ?? '').slice(3);
  return Number(digits.padEnd(6, '0').slice(0, 6));
}

/** The number times 10^SCALE. Tests use no exponent that is large enough to matter. */
const SCALE = 500n;
function scaled(text: string): bigint | undefined {
  const [, whole, fraction = '', exponent = '0'] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return undefined;
  return BigInt(whole + fraction) * 10n ** (SCALE + BigInt(exponent) - BigInt(fraction.length));
}

function compareNumbers(left: string, right: string): number | undefined {
  const [a, b] = [scaled(left), scaled(right)];
  return a === undefined || b === undefined ? undefined : Math.sign(Number(a - b));
}

function timeOf(text: string): number | undefined {
  const number = scaled(text);
  if (number !== undefined)
    return [-3n, 0n, 3n, 6n]
      .map((unit) => Number(number / 10n ** (SCALE + unit)))
      .find((timeMs) => timeMs >= 1e11 && timeMs < 1e14);
  const [, date, hours = 0, minutes = 0, seconds = 0, fraction = '', sign, zoneHours = 0, zoneMinutes = 0] =
    ISO.exec(text) ?? [];
  const midnight = new Date(`${date}T00:00:00Z`);
  if (!(midnight.getTime() >= 0) || midnight.toISOString().slice(0, 10) !== date) return undefined;
  const zone = (sign === '-' ? -1 : 1) * (+zoneHours * 60 + +zoneMinutes);
  const timeMs = midnight.setUTCHours(
    +hours,
    +minutes - zone,
    +seconds,
    +fraction.padEnd(3, '0').slice(0, 3),
  );
  return timeMs >= 0 ? timeMs : undefined;
}

function textOf({ kind, raw = '' }: Value): string {
  return kind === 'string' ? decoded(raw.slice(1, -1)) : raw;
}

/** A field's value has no terminal colours, except that an array, which is kept as JSON, has those that it escapes. */
function fieldText(value: Value): string {
  const isInArray = ({ parent }: Value): boolean =>
    parent !== undefined && (!parent.isObject || isInArray(parent));
  return textOf(value).replace(COLOUR, (code) => (code.startsWith(ESCAPE) && isInArray(value) ? code : ''));
}

function readable(text: string): string {
  const unescaped = (part: string, levels: number): string => {
    if (levels === 0) return part;
    const [, prefix = '', outer = '', inner = ''] =
      /^(.*?)(?:(\{[ \t\n\f\r]*".*?)(\{[ \t\n\f\r]*\\".*)?)?$/s.exec(part) ?? [];
    return pairs(prefix, levels) + pairs(decoded(outer), levels - 1) + unescaped(decoded(inner), levels - 1);
  };
  const pairs = (part: string, levels: number): string =>
    levels === 0
      ? part
      : part.replace(/="((?:[^"\\]|\\.?)*)/gs, (_, value) => `="${unescaped(decoded(value), levels - 1)}`);
  return unescaped(text, 3)
    .replace(COLOUR, '')
    .replace(OCTAL, (code) => String.fromCharCode(Number.parseInt(code.slice(1), 8)));
}

function decoded(text: string): string {
  return text.replace(ESCAPES, (run) => Buffer.from(JSON.parse(`"${run}"`)).toString());
}

/** Removes each member whose object repeats its key, and then each field whose dotted name a later field has. */
function withoutReplaced(line: string): string {
  const { values } = read(line);
  const isNamed = (value: Value | undefined): boolean =>
    value?.parent === undefined || (value.key !== undefined && isNamed(value.parent));
  const fields = values.filter((value) => !value.isObject && isNamed(value));
  const firstRepeated = (list: Value[], isSame: (a: Value, b: Value) => boolean) =>
    list.find((value, i) => list.slice(i + 1).some((later) => isSame(value, later)));
  const gone =
    firstRepeated(values, (a, b) => a.key !== undefined && a.key === b.key && a.parent === b.parent) ??
    firstRepeated(fields, (a, b) => a.path === b.path);
  if (gone === undefined) return line;
  const [before, member] = [line.slice(0, gone.start), line.slice(gone.start)];
  const after = member
    .replace(/^[ \t\n\r]*"(?:[^"\\]|\\.)*"[ \t\n\r]*:[ \t\n\r]*/s, '')
    .slice(gone.raw?.length);
  const rest = after.replace(/^[ \t\n\r]*/, '');
  return withoutReplaced(rest.startsWith(',') ? before + rest.slice(1) : before.replace(/,$/, '') + rest);
}

/** The values up to the first syntax error, in order. */
function read(line: string): { values: Value[]; isWhole: boolean } {
  const values: Value[] = [];
  let at = 0;
  const take = (pattern: RegExp): string | undefined => {
    while (/[ \t\n\r]/.test(line.charAt(at))) at++;
    pattern.lastIndex = at;
    const token = pattern.exec(line)?.[0];
    at += token?.length ?? 0;
    return token;
  };
  const value = (keys: readonly string[], place: Pick<Value, 'parent' | 'key' | 'start'>): boolean => {
    const token = take(STRING) ?? take(/[a-zA-Z0-9+.-]+|[[{]/y);
    if (token === undefined) return false;
    const kind = token.startsWith('"') ? 'string' : /[[{]/.test(token) ? 'container' : 'bare';
    const entry: Value = {
      ...place,
      path: keys.join('.'),
      kind,
      isObject: token === '{',
      raw: undefined,
    };
    values.push(entry);
    const start = at - token.length;
    const closer = token === '{' ? /\}/y : /\]/y;
    if (kind === 'container' && !take(closer)) {
      do {
        const memberStart = at;
        const key = token === '{' ? take(STRING) : undefined;
        if (token === '{' && (key === undefined || !take(/:/y))) return false;
        const name = key && decoded(key.slice(1, -1));
        const place = { parent: entry, key: name, start: memberStart };
        if (!value(name === undefined ? keys : [...keys, name], place)) return false;
      } while (take(/,/y));
      if (!take(closer)) return false;
    }
    entry.raw = line.slice(start, at);
    return true;
  };
  return {
    values,
    isWhole: value([], { parent: undefined, key: undefined, start: 0 }) && take(/$/y) !== undefined,
  };
}
