/**
 * A cursor over the text of a query, which reads its smallest parts: field names, words, quoted text and
 * regular expressions. It knows how each of the two dialects spells them.
 */
import { type Query, queryError, type RegexTerm, type TextTerm } from './query.ts';

/** Matches where a term may end: before white space, a closing parenthesis or a lone `|`. */
export const TERM_END = String.raw`(?=[\s)]|\|(?!\|)|$)`;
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
const WORD = /(?:[^\s()"\\|]|\|\||\\.?)+/sy;
const BOUND = /(?:[^\s()"\\\]}|]|\|\||\\.)+/sy;
/** What LogsQL allows in a word without quotes. Only the value of a field may have a colon, or start with a minus. */
const LOGSQL_WORD = new RegExp(String.raw`(?!-(?![\d.]))[\p{L}\p{N}\p{M}_.@$/+:-]+(?=\**${TERM_END})`, 'uy');
/** Matches an escape of Go, with the digits of a character's code. */
const GO_ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U(00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|.)/gsu;
export const REGEX_BODY = String.raw`(?:[^/\\[]|\\.|\[(?:[^\]\\]|\\.)*\])+`;
const REGEX = new RegExp(`/(${REGEX_BODY})/(i?)${TERM_END}`, 'sy');
/** A word that starts with a slash, such as /api/orders. */
const PATH = new RegExp(String.raw`/[\p{L}\p{N}_./~%@:?=&-]*\*?${TERM_END}`, 'uy');
const CONTROLS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

const STRING = /"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|`([^`]*)`/sy;

const STRING_FIELD = new RegExp(`(?:${STRING.source}):`, 'sy');

export interface ReaderOptions {
  /** Whether the text is in the dialect `logsql`. */
  readonly isLogsql?: boolean;
  /** Leaves the names in LogsQL's pipes as they are written, except `_msg`. Such pipes can be examined, but not run. */
  readonly keepsNames?: boolean;
}

export abstract class QueryReader {
  readonly text: string;
  /** Each term on `_time` as it is written, with its place in the text. */
  readonly timeTerms: { readonly term: Query; readonly start: number; readonly end: number }[] = [];
  readonly keepsNames: boolean;
  isLogsql: boolean;
  /** The fields that the pipes before the cursor have set. */
  made: readonly string[] = [];
  #at = 0;

  constructor(text: string, { isLogsql = false, keepsNames = false }: ReaderOptions) {
    this.text = text;
    this.isLogsql = isLogsql;
    this.keepsNames = keepsNames;
  }

  /** Reads a filter and pipes that end in one field, and returns a query for that field's values. */
  abstract subquery(): string;

  /** Skips white space and LogsQL's comments, and returns the offset of what follows. */
  next(): number {
    const { text } = this;
    for (;;) {
      while (/\s/.test(text.charAt(this.#at))) this.#at++;
      if (!this.isLogsql || text[this.#at] !== '#' || /\S/.test(text.charAt(this.#at - 1))) return this.#at;
      this.#at = text.indexOf('\n', this.#at) + 1 || text.length;
    }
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

  expect(pattern: RegExp, what: string): string {
    return this.take(pattern)?.[0] ?? this.fail(`expected ${what}`);
  }

  /** Throws BAD_REQUEST for the place of the cursor. */
  fail(problem: string): never {
    throw queryError(this.next(), problem);
  }

  field(): string | undefined {
    if (this.isLogsql && this.peek(STRING_FIELD)) {
      const name = this.string() || '_msg';
      this.#at++;
      return name;
    }
    const name = this.take(FIELD)?.[1];
    if (name === undefined) return undefined;
    return name.startsWith('"') ? unquote(name.slice(1, -1)) : unescapeWord(name);
  }

  string(): string | undefined {
    const start = this.next();
    const [, double, single = double, raw] = this.take(STRING) ?? [];
    if (single === undefined) return raw;
    if (!this.isLogsql) return unquote(single);
    return single.replace(GO_ESCAPE, (part: string, byte?: string, unit?: string, point?: string) => {
      if (/^\\(?:x[89a-fA-F]|[0-7])/.test(part))
        throw queryError(start, `the escape ${part} is not supported; write the character`);
      const digits = byte ?? unit ?? point;
      return digits === undefined ? unquote(part) : String.fromCodePoint(Number.parseInt(digits, 16));
    });
  }

  isAtQuote(): boolean {
    return this.peek(this.isLogsql ? /["'`]/y : /"/y) !== null;
  }

  /** Reads a quoted regular expression. Its backslashes may be doubled, as LogsQL requires, or single. */
  regexp(): string | undefined {
    const [, double, single = double, raw] = this.take(STRING) ?? [];
    return single === undefined ? raw : single.replaceAll('\\\\', '\\');
  }

  /** Reads the value of a comparison or, with `isInRange`, one end of a range. */
  value(isInRange = false): string {
    return this.#quoted() ?? unescapeWord(this.expect(isInRange ? BOUND : WORD, 'a value to compare with'));
  }

  /** Reads a word, a phrase or a regular expression. */
  term(hasField: boolean): TextTerm | RegexTerm {
    const start = this.next();
    const bare = this.isLogsql ? this.peek(LOGSQL_WORD)?.[0] : undefined;
    if (bare !== undefined && this.peek(REGEX)?.[0] === bare)
      throw queryError(
        start,
        `${bare} is not supported without quotes; write "text" or ~"regular expression"`,
      );
    const regex = bare === undefined ? this.take(REGEX) : null;
    if (regex !== null)
      return { kind: 'regex', source: regex[1] as string, ignoresCase: regex[2] === 'i', offset: start + 1 };
    if (this.text[start] === '/' && !this.peek(PATH))
      throw queryError(start, 'a regular expression must end with / or /i; write a slash inside it as \\/');
    const isOpenStart = this.take(/\*+(?=[^\s|]|\|\|)/y) !== null;
    const phrase = this.#quoted();
    if (phrase === '') throw queryError(start, 'the phrase is empty; field:="" finds an empty value');
    const kind = { kind: 'text', isOpenStart, ...(this.isLogsql && { keepsCase: true }) } as const;
    if (phrase === undefined) return { ...kind, ...this.#word(hasField) };
    const isOpenEnd = this.text[this.#at] === '*';
    if (isOpenEnd) this.#at++;
    if (/[~^]/.test(this.text.charAt(this.#at)))
      throw queryError(this.#at, 'proximity and boosting are not supported');
    return { ...kind, text: phrase, isOpenEnd };
  }

  #word(hasField: boolean): { text: string; isOpenEnd: boolean } {
    const start = this.next();
    const bare = this.isLogsql ? this.peek(LOGSQL_WORD)?.[0] : undefined;
    const word = this.expect(WORD, 'a word, a "phrase" or a /regular expression/');
    if (this.isLogsql && (bare === undefined || (!hasField && /^-|:/.test(bare))))
      throw queryError(
        start,
        `the filter ${word} is not supported; test a field as in "field":=value, or put text in "double quotes"`,
      );
    const masked = word.replace(/\\./gs, '__');
    const star = masked.indexOf('*');
    if (star >= 0 && /[^*]/.test(masked.slice(star)))
      throw queryError(start + star, '* can only start or end a word; use a /regular expression/ or quotes');
    return { text: unescapeWord(star < 0 ? word : word.slice(0, star)), isOpenEnd: star >= 0 };
  }

  #quoted(): string | undefined {
    return this.isAtQuote() ? (this.string() ?? this.fail('this quote is not closed')) : undefined;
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

/** Writes a word or phrase as text that parses to the same term. */
export function termText({ field, text, isOpenStart, isOpenEnd }: TextTerm): string {
  const name = field === undefined ? '' : `${quotedName(field)}:`;
  return `${name}${isOpenStart ? '*' : ''}${quote(text)}${isOpenEnd ? '*' : ''}`;
}

export function quotedName(field: string): string {
  return /^[a-z_@][\w.@]*$/i.test(field) ? field : quote(field);
}

export function quote(text: string): string {
  return `"${text.replace(/["\\\n\r\t]/g, (special) => JSON.stringify(special).slice(1, -1))}"`;
}
