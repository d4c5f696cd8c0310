/** Checks and extends a filter: a query without pipes. */

import { toMendlogError } from '@mendlog/core';
import { highlightTerms, noMatchHint, parseFilter, type TextTerm } from '@mendlog/query';
import type { Failure } from '../failure.ts';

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

/** Narrows a valid filter by one more term. */
export function withTerm(text: string, term: string): string {
  const filter = text.replace(/(?<!\\) $/, '').trimStart();
  if (filter === '' || filter === '*') return term;
  return parseFilter(filter).kind === 'or' ? `(${filter}) ${term}` : `${filter} ${term}`;
}
