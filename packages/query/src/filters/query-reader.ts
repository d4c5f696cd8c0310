/**
 * A cursor over the text of a query, which reads its smallest parts: field names, words, quoted text and
 * regular expressions.
 */
import { type Query, queryError, type RegexTerm, type TextTerm } from './query.ts';

const NAME = String.raw`[\p{L}_@$](?:[\p{L}\p{N}_@$./-]|\\.)*(?<!-)|"(?:[^"\\]|\\.)+"`;
/**
 * Matches a field name before a colon or a comparison. The colons in `http://host` and `std::io` are part of a word,
 * whereas the first colon in `ip:::1/128` ends a name.
 */
export const FIELD = new RegExp(
  String.raw`(${NAME})(?::(?!//|:)|:(?=::[\da-f.:]*/\d)|\s*(?=[<>]=?\s*["\d.-])|\s+:(?=\s))`,
  'uy',
);
/** Matches a range of LogsQL, whose brackets need not pair, as in `[1, 5)`. */
export const INTERVAL = String.raw`([[(])\s*"?([^\s,()[\]"|]+)"?\s*,\s*"?([^\s,()[\]"|]+)"?\s*([\])])`;
const QUOTED = /"((?:[^"\\]|\\.)*)"/sy;
const WORD = /(?:[^\s()"\\]|\\.?)+/sy;
const BOUND = /(?:[^\s()"\\\]}]|\\.)+/sy;
export const REGEX_BODY = String.raw`(?:[^/\\[]|\\.|\[(?:[^\]\\]|\\.)*\])+`;
const REGEX = new RegExp(String.raw`/(${REGEX_BODY})/(i?)(?=[\s)]|$)`, 'sy');
/** A word that starts with a slash, such as /api/orders. */
const PATH = /\/[\p{L}\p{N}_./~%@:?=&-]*\*?(?=[\s)]|$)/uy;
const CONTROLS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

const STRING = /"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|`([^`]*)`/sy;

/** Functions that receive parts of a query with their places in its text, in order to rewrite it. */
export interface Listeners {
  /** Receives each term on `_time` as it is written. */
  readonly onTimeTerm?: (term: Query, start: number, end: number) => void;
  readonly onFilter?: (filter: Query, start: number, end: number) => void;
  /** Receives each name of a field in a pipe, outside filters and patterns. */
  readonly onName?: (name: string, start: number, end: number) => void;
}

export class QueryReader {
  readonly text: string;
  readonly listeners: Listeners;
  #at = 0;

  constructor(text: string, listeners: Listeners = {}) {
    this.text = text;
    this.listeners = listeners;
  }

  /** Skips white space and returns the offset of what follows. */
  next(): number {
    while (/\s/.test(this.text.charAt(this.#at))) this.#at++;
    return this.#at;
  }

  /** Matches a sticky pattern after any white space, without consuming it. */
  peek(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.next();
    return pattern.exec(this.text);
  }

  take(pattern: RegExp): RegExpExecArray | null {
    const found = this.peek(pattern);
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  field(): string | undefined {
    const name = this.take(FIELD)?.[1];
    if (name === undefined) return undefined;
    return name.startsWith('"') ? unquote(name.slice(1, -1)) : unescapeWord(name);
  }

  string(): string | undefined {
    const [, double, single = double, raw] = this.take(STRING) ?? [];
    return single === undefined ? raw : unquote(single);
  }

  /** Reads a quoted regular expression. Its backslashes may be doubled, as LogsQL requires, or single. */
  regexp(): string | undefined {
    const [, double, single = double, raw] = this.take(STRING) ?? [];
    return single === undefined ? raw : single.replaceAll('\\\\', '\\');
  }

  /** Reads the value of a comparison or, with `isInRange`, one end of a range. */
  value(isInRange = false): string {
    const quoted = this.#quoted();
    if (quoted !== undefined) return quoted;
    const word = this.take(isInRange ? BOUND : WORD);
    if (word === null) throw queryError(this.#at, 'expected a value to compare with');
    return unescapeWord(word[0]);
  }

  /** Reads a word, a phrase or a regular expression. */
  term(): TextTerm | RegexTerm {
    const start = this.next();
    const regex = this.take(REGEX);
    if (regex !== null)
      return { kind: 'regex', source: regex[1] as string, ignoresCase: regex[2] === 'i', offset: start + 1 };
    if (this.text[start] === '/' && !this.peek(PATH))
      throw queryError(start, 'a regular expression must end with / or /i; write a slash inside it as \\/');
    const isOpenStart = this.take(/\*+(?=\S)/y) !== null;
    const phrase = this.#quoted();
    if (phrase === '') throw queryError(start, 'the phrase is empty; field:="" finds an empty value');
    if (phrase === undefined) return { kind: 'text', isOpenStart, ...this.#word() };
    const isOpenEnd = this.text[this.#at] === '*';
    if (isOpenEnd) this.#at++;
    if (/[~^]/.test(this.text.charAt(this.#at)))
      throw queryError(this.#at, 'proximity and boosting are not supported');
    return { kind: 'text', text: phrase, isOpenStart, isOpenEnd };
  }

  #word(): { text: string; isOpenEnd: boolean } {
    const start = this.next();
    const word = this.take(WORD)?.[0];
    if (word === undefined) throw queryError(start, 'expected a word, a "phrase" or a /regular expression/');
    const masked = word.replace(/\\./gs, '__');
    const star = masked.indexOf('*');
    if (star >= 0 && /[^*]/.test(masked.slice(star)))
      throw queryError(start + star, '* can only start or end a word; use a /regular expression/ or quotes');
    return { text: unescapeWord(star < 0 ? word : word.slice(0, star)), isOpenEnd: star >= 0 };
  }

  #quoted(): string | undefined {
    if (!this.peek(/"/y)) return undefined;
    const quoted = this.take(QUOTED);
    if (quoted === null) throw queryError(this.#at, 'this quote is not closed');
    return unquote(quoted[1] as string);
  }
}

/**
 * Removes the backslashes that escape punctuation. One before a letter or digit stays, so that Windows paths can be
 * pasted.
 */
function unescapeWord(word: string): string {
  return word.replace(/\\([^\p{L}\p{N}])/gsu, '$1');
}

export function unquote(text: string): string {
  return text.replace(/\\([nrt]|[^\p{L}\p{N}])/gsu, (_, escaped: string) => CONTROLS[escaped] ?? escaped);
}

/** The term that matches records in which `field` is exactly `value`: a string's text, or a number's digits. */
export function fieldEquals(field: string, value: string): string {
  // Without quotes, 1.10 would also find the text 1.1.
  return `${quotedName(field)}:=${/^(?:[a-z_][\w.-]*|0|-?[1-9]\d*)$/i.test(value) ? value : quote(value)}`;
}

export function quotedName(field: string): string {
  return /^[a-z_@][\w.@]*$/i.test(field) ? field : quote(field);
}

export function quote(text: string): string {
  return `"${text.replace(/["\\\n\r\t]/g, (special) => JSON.stringify(special).slice(1, -1))}"`;
}
