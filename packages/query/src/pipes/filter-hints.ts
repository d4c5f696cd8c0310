/** Terms of a `query` that are valid, but cannot match what was probably meant. */

import { habitHint, pastedTextHint } from '../filters/no-match-hint.js';
import { partsOf, type Query } from '../filters/query.js';
import { LEVEL } from '../filters/query-warnings.js';

/** Filters of LogsQL and LogQL, which are plain words here. */
const FOREIGN_SYNTAX: readonly (readonly [RegExp, string])[] = [
  [/:!/, 'to exclude a value, write NOT field:value'],
  [/:~/, 'write a regular expression as field:/pattern/'],
  [/[a-z]\(/, 'filters have no functions: write field:(a OR b) for a list, and field:[1 TO 5] for a range'],
  [/\{[\w.]+[!=]/, 'filters have no stream selectors: write field:=value'],
  [/=""\*/, 'write a prefix as field:"text"*, without ='],
  [/(?:^|\s)(?:and|or|not)\s/, 'the operators AND, OR and NOT are written in capitals'],
];

/** What to suggest for a filter without matches. */
export function emptyResultHint(text: string, filter: Query): string | undefined {
  const [start = ''] = text.replace(/"(?:[^"\\]|\\.)*"/g, '""').split(/(?<!\|)\|(?!\|)/);
  return (
    FOREIGN_SYNTAX.find(([pattern]) => pattern.test(start))?.[1] ??
    partsOf(filter)
      .map(hintFor)
      .find((hint) => hint !== undefined)
  );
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
