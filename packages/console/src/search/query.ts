/** Checks and extends the text of a query. */
import { highlightTerms, noMatchHint, parseQuery, type TextTerm, toMendlogError } from '@mendlog/core';
import type { Failure } from '../api.ts';

export function checkQuery(text: string): {
  readonly terms?: readonly TextTerm[];
  /** Shown if nothing matches. */
  readonly hint?: string | undefined;
  readonly failure?: Failure;
} {
  try {
    const query = parseQuery(text);
    return { terms: highlightTerms(query), hint: noMatchHint(query) };
  } catch (thrown) {
    return { failure: toMendlogError(thrown) };
  }
}

/** Narrows a valid query by one more term. */
export function withTerm(text: string, term: string): string {
  return (parseQuery(text).kind === 'or' ? `(${text}) ${term}` : `${text} ${term}`).trim();
}
