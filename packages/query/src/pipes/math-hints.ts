/**
 * Makes hints about non-numeric fields in `math`. It yields null for text, which a later sum skips like a missing
 * value.
 */

import { quotedName } from '../filters/query-reader.js';
import type { FilterHint } from './filter-hints.js';
import { BUILT_IN_FIELDS, type Pipe } from './pipe.js';
import { inputsOf } from './pipeline-fields.js';

/**
 * A filter for the values that need no hint: numbers, durations, sizes, times, and `-` or an empty string for no value.
 */
const USABLE = '>=0 OR <0 OR >=0s OR <0s OR >=0KB OR >=1970-01-01T00:00:00Z OR ="-" OR =""';

/** Matches a list of numbers, such as nginx's `502, 504`. A comparison accepts such a value, but `math` does not. */
const LIST = String.raw`/^[\d.-]+(,| :) /`;

export function mathHints(pipe: Pipe): FilterHint[] {
  if (pipe.kind !== 'math') return [];
  return pipe.results
    .filter(({ steps }) => !steps.some((step) => 'operation' in step && step.operation === 'default'))
    .flatMap(({ steps }) => steps.flatMap((step) => ('field' in step ? step.field : [])))
    .filter((field) => inputsOf(pipe).includes(field) && !BUILT_IN_FIELDS.includes(field))
    .map((field) => ({
      message: `${field} has values that are not numbers, which math treats as missing`,
      where: `${quotedName(field)}:(* NOT (${USABLE}) OR ${LIST})`,
    }));
}
