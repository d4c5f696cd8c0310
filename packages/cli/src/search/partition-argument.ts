/** Parses and checks the partition argument of `query`, `alert` and `tail`. */

import { MendlogError } from '@mendlog/core';
import { listed } from '../flags/value-parsers.ts';
import { warn } from '../terminal/standard-error.ts';

export function patternsOf(names: string, query?: string): readonly string[] {
  const patterns = listed(names);
  if (patterns.length === 0)
    throw new MendlogError('BAD_REQUEST', "no partition is given: name one, or use '*' for all");
  if (query === '*' && /[:"|\s]/.test(patterns.join('')))
    throw new MendlogError('BAD_REQUEST', "the partitions come before the query: use '*' for all of them");
  return patterns;
}

/**
 * Throws NOT_FOUND if no partition was found, and warns about each named one that is missing. A mistyped name must not
 * look like a search without matches.
 */
export function expectPartitions(patterns: readonly string[], found: readonly string[]): void {
  if (found.length === 0)
    throw new MendlogError('NOT_FOUND', `there is no partition ${patterns.join(' or ')}`);
  for (const name of patterns)
    if (!name.endsWith('*') && !found.includes(name)) warn(`there is no partition ${name}`);
}
