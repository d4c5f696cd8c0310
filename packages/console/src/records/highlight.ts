/** Splits a value into the pieces that are styled differently. */
import { highlightPattern, type TextTerm } from '@mendlog/query';
import ansiRegex from 'ansi-regex';
import type { Field } from './value.ts';

export interface Piece {
  readonly text: string;
  /** How the piece is styled. `syntax` is for the keys and punctuation of JSON. */
  readonly kind: 'match' | 'syntax' | 'plain';
}

/** Returns the pattern to highlight in a field or, without one, anywhere. */
export type Highlighter = (field?: string) => RegExp | undefined;

const TERMINAL_CODES = ansiRegex();
const MATCHES_MAX = 500;
const LINE_CHARS = 480;
/** Characters shown before a match that would be beyond the end of the line. */
const LEAD_CHARS = 60;

export function highlighterOf(terms: readonly TextTerm[]): Highlighter {
  const patternOf = (name?: string) =>
    highlightPattern(terms.filter(({ field }) => field === undefined || field === name));
  const anywhere = patternOf();
  const byField = new Map(terms.map(({ field }) => [field, patternOf(field)]));
  return (field) => byField.get(field) ?? anywhere;
}

/** Splits text into the matches of `pattern` and the pieces between them. ANSI escape codes are removed first. */
export function piecesOf(
  coloured: string,
  pattern: RegExp | undefined,
  kind: Piece['kind'] = 'plain',
): Piece[] {
  const text = coloured.replace(TERMINAL_CODES, '');
  const pieces: Piece[] = [];
  let at = 0;
  for (const { 0: match, index } of pattern === undefined ? [] : text.matchAll(pattern)) {
    pieces.push({ text: text.slice(at, index), kind }, { text: match, kind: 'match' });
    at = index + match.length;
    if (pieces.length >= 2 * MATCHES_MAX) break;
  }
  return [...pieces, { text: text.slice(at), kind }];
}

/**
 * Returns a one-line preview of a value, as styled pieces: its start or, if the first match is beyond that, the part
 * around the match.
 */
export function lineOf(text: string, fields: readonly Field[], highlighter: Highlighter): Piece[] {
  const pieces = fields.flatMap(({ name, start, end }, i) => [
    ...piecesOf(text.slice(fields[i - 1]?.end, start), highlighter(), 'syntax'),
    ...piecesOf(text.slice(start, end), highlighter(name)),
  ]);
  pieces.push(
    ...piecesOf(text.slice(fields.at(-1)?.end), highlighter(), fields.length > 0 ? 'syntax' : 'plain'),
  );
  const firstMatch = pieces.findIndex(({ kind }) => kind === 'match');
  const before = pieces.slice(0, Math.max(0, firstMatch));
  const matchAt = before.reduce((chars, piece) => chars + piece.text.length, 0);
  const from = text.length > LINE_CHARS && matchAt > LINE_CHARS - LEAD_CHARS ? matchAt - LEAD_CHARS : 0;
  let at = -from;
  const line = pieces.map(({ text: whole, kind }) => {
    const part = whole.slice(Math.max(0, -at), Math.max(0, LINE_CHARS - at));
    at += whole.length;
    return { text: part, kind };
  });
  const ellipsis = (isCut: boolean): Piece => ({ text: isCut ? '…' : '', kind: 'syntax' });
  return [ellipsis(from > 0), ...line, ellipsis(at > LINE_CHARS)].filter((piece) => piece.text !== '');
}

/** Replaces the characters that are invisible or reorder text, except for tabs, line feeds and joiners. */
export function visible(text: string): string {
  return text.replace(/(?![\t\n\u200c\u200d])[\p{Cc}\p{Cf}\p{Cs}]/gu, (character) => {
    const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase();
    return `⟨U+${code.padStart(4, '0')}⟩`;
  });
}

/** The start of a value, for a label or a narrow cell. */
export function excerpt(text: string): string {
  return visible(
    lineOf(text, [], () => undefined)
      .map((piece) => piece.text)
      .join(''),
  );
}
