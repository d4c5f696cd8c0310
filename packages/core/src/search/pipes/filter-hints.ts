/** Terms of a `query` that are valid, but cannot match what was probably meant. */

import { habitHint, pastedTextHint } from '../query/no-match-hint.js';
import { partsOf, type Query } from '../query/query.js';
import { LEVEL } from '../query/query-warnings.js';

/** What to suggest for a filter without matches. */
export function emptyResultHint(filter: Query): string | undefined {
  return partsOf(filter)
    .map(hintFor)
    .find((hint) => hint !== undefined);
}

function hintFor(term: Query): string | undefined {
  if (term.kind !== 'text' && term.kind !== 'compare') return undefined;
  const [field, text] = [term.field, term.kind === 'text' ? term.text : term.value];
  if (field === '_time' && !/^\d{4}/.test(text))
    return '_time takes ISO times; for the last minutes or hours, set the time range (--from-time 5m)';
  if (field === '_level')
    return LEVEL.test(text) ? undefined : 'the levels are trace, debug, info, warn, error and fatal';
  if (field !== undefined && /level|severity/i.test(field) && LEVEL.test(text))
    return `_level:${text} finds that level in any spelling`;
  return habitHint(term) ?? (field === undefined ? pastedTextHint(term) : undefined);
}
