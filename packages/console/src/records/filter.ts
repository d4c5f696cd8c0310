/** Checks and extends a filter: a query without pipes. */

import { toMendlogError } from '@mendlog/core';
import { fieldEquals, highlightTerms, noMatchHint, parseFilter, type TextTerm } from '@mendlog/query';
import type { Failure } from '../failure.ts';
import type { Field } from './value.ts';

/** A longer term would use up much of a query's length. */
const TERM_CHARS_MAX = 1000;

export function checkFilter(text: string): {
  readonly terms?: readonly TextTerm[];
  /** Advice on the query, to show if nothing matches. */
  readonly hint?: string | undefined;
  readonly failure?: Failure;
} {
  try {
    const query = parseFilter(text);
    return { terms: highlightTerms(query), hint: noMatchHint(query) };
  } catch (thrown) {
    return { failure: toMendlogError(thrown) };
  }
}

/** The term that selects the records with a field's value, if there is a usable one. */
export function termFor({ name, type, text }: Pick<Field, 'name' | 'type' | 'text'>): string | undefined {
  const term = fieldEquals(name, text);
  return name === '' || type === 'object' || type === 'array' || term.length > TERM_CHARS_MAX
    ? undefined
    : term;
}

/** Narrows a valid filter by one more term. */
export function withTerm(text: string, term: string): string {
  const filter = text.replace(/(?<!\\) $/, '').trimStart();
  if (filter === '' || filter === '*') return term;
  return parseFilter(filter).kind === 'or' ? `(${filter}) ${term}` : `${filter} ${term}`;
}
