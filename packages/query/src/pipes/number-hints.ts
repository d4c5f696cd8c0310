/**
 * Makes hints about values that are not numbers. `math` yields null for them, which a later sum skips like a missing
 * value, and `sort` ranks them above every number.
 */

import { quotedName } from '../filters/query-reader.ts';
import type { FilterHint } from './filter-hints.ts';
import { BUILT_IN_FIELDS, type Pipe } from './pipe.ts';
import { inputsOf } from './pipeline-fields.ts';

/**
 * A filter for the values that need no hint: numbers, durations, sizes, times, and `-` or an empty string for no value.
 */
const USABLE = '>=0 OR <0 OR >=0s OR <0s OR >=0KB OR >=1970-01-01T00:00:00Z OR ="-" OR =""';

/** Matches a list of numbers, such as nginx's `502, 504`. A comparison accepts such a value, but a pipe does not. */
const LIST = String.raw`/^[\d.-]+(,| :) /`;

const notNumbers = (field: string): string => `${quotedName(field)}:(* NOT (${USABLE}) OR ${LIST})`;

export function numberHints(pipe: Pipe): FilterHint[] {
  const isStored = (field: string) => inputsOf(pipe).includes(field) && !BUILT_IN_FIELDS.includes(field);
  if (pipe.kind === 'sort')
    return pipe.keys
      .filter(({ field }) => isStored(field))
      .map(({ field }) => ({
        message: `${field} has values that are not numbers, which sort ranks above every number`,
        where: notNumbers(field),
        provided: `${quotedName(field)}:(>=0 OR <0 OR >=0s OR >=0KB)`,
        excuse: '*',
      }));
  if (pipe.kind !== 'math') return [];
  return pipe.results
    .filter(({ steps }) => !steps.some((step) => 'operation' in step && step.operation === 'default'))
    .flatMap(({ steps }) => steps.flatMap((step) => ('field' in step ? step.field : [])))
    .filter(isStored)
    .map((field) => ({
      message: `${field} has values that are not numbers, which math treats as missing`,
      where: notNumbers(field),
      excuse: `${quotedName(field)}:(${USABLE})`,
    }));
}
