/** `math` gives null for text, and a later sum would skip that like a missing value. */

import { quotedName } from '../filters/query-reader.js';
import { BUILT_IN_FIELDS, type Pipeline } from './pipe.js';
import { addedFields, fieldUse } from './pipeline-fields.js';

/** Numbers, durations, sizes, times, and the ways to write that there is no value. */
const USABLE = '>=0 OR <0 OR >=0s OR <0s OR >=0KB OR >=1970-01-01T00:00:00Z OR ="-" OR =""';

/** Each applies to the partitions in which a record matches `where`. */
export function mathHints(pipeline: Pipeline): { message: string; where: string }[] {
  return pipeline.pipes.flatMap((pipe, i) => {
    if (pipe.kind !== 'math') return [];
    const earlier = pipeline.pipes.slice(0, i);
    if (earlier.some(({ kind }) => kind === 'stats')) return [];
    const made = [...BUILT_IN_FIELDS, ...earlier.flatMap(addedFields)];
    const operands = pipe.results
      .filter(({ steps }) => !steps.some((step) => 'operation' in step && step.operation === 'default'))
      .flatMap(({ steps }) => steps.flatMap((step) => ('field' in step ? step.field : [])));
    return fieldUse(pipeline)
      .read.filter((field) => operands.includes(field) && !made.includes(field))
      .map((field) => ({
        message: `${field} has values that are not numbers, which math treats as missing`,
        where: `${quotedName(field)}:(* NOT (${USABLE}))`,
      }));
  });
}
