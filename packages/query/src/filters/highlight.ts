/**
 * Finds what to highlight in a matching record. Regular expressions are left out: JavaScript's engine does
 * not run them in linear time.
 */
import type { Query, TextTerm } from './query.ts';

const TOKEN = String.raw`[\p{Alphabetic}\p{N}_]`;
const STARTS_TOKEN = new RegExp(`^${TOKEN}`, 'u');
const ENDS_TOKEN = new RegExp(`${TOKEN}$`, 'u');

/** The words, phrases, prefixes and exact values that the query asks for, without the negated ones. */
export function highlightTerms(query: Query, isNegated = false): TextTerm[] {
  if (query.kind === 'not') return highlightTerms(query.operand, !isNegated);
  if ('operands' in query) return query.operands.flatMap((operand) => highlightTerms(operand, isNegated));
  if (isNegated) return [];
  if (query.kind === 'text') return [query];
  if (query.kind !== 'compare' || query.operator !== '=' || query.value === '') return [];
  return [{ kind: 'text', field: query.field, text: query.value, isOpenStart: false, isOpenEnd: false }];
}

/** A global pattern for `text.matchAll()` that finds any of the terms, or undefined if there are none. */
export function highlightPattern(terms: readonly TextTerm[]): RegExp | undefined {
  const longestFirst = terms.toSorted((left, right) => right.text.length - left.text.length);
  return terms.length === 0 ? undefined : new RegExp(longestFirst.map(sourceOf).join('|'), 'giu');
}

function sourceOf({ text, isOpenStart, isOpenEnd }: TextTerm): string {
  const before = !isOpenStart && STARTS_TOKEN.test(text) ? `(?<!${TOKEN})` : '';
  const after = !isOpenEnd && ENDS_TOKEN.test(text) ? `(?!${TOKEN})` : '';
  return before + RegExp.escape(text) + after;
}
