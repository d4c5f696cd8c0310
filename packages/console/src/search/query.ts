/** Checks and extends the text of a query. */
import { highlightTerms, parseQuery, type TextTerm, toMendlogError } from '@mendlog/core';
import type { Failure } from '../api.ts';

export function checkQuery(text: string): {
  readonly terms?: readonly TextTerm[];
  readonly failure?: Failure;
} {
  try {
    return { terms: highlightTerms(parseQuery(text)) };
  } catch (thrown) {
    return { failure: toMendlogError(thrown) };
  }
}

/** Narrows a valid query by one more term. */
export function withTerm(text: string, term: string): string {
  return (parseQuery(text).kind === 'or' ? `(${text}) ${term}` : `${text} ${term}`).trim();
}
