/** Suggests why a query found nothing, if it uses syntax of other query languages that means something else here. */
import { partsOf, type Query } from './query.ts';

const LEVEL_NAME = /^(trace|debug|info|warn|error|fatal)$/i;

/** What to suggest when a query has no matches; undefined if nothing in it looks like a mistake. */
export function noMatchHint(query: Query): string | undefined {
  const parts = partsOf(query);
  return [...parts.map(habitHint), ...parts.map(pastedTextHint)].find((hint) => hint !== undefined);
}

/** Returns a hint if the term looks like text that was copied from a log line and was parsed as query syntax. */
function pastedTextHint(query: Query): string | undefined {
  if (query.kind === 'not' && query.operand.kind === 'text' && query.operand.field === undefined)
    return `records with ${query.operand.text} were excluded; to find text with a leading - or !, put it in "double quotes"`;
  if (query.kind === 'text' && /[\n\r\t]/.test(query.text))
    return String.raw`in quotes, \n, \r and \t are control characters; write \\ for a backslash`;
  if (query.kind === 'text' && query.field !== undefined)
    return `${query.field} was taken as the name of a JSON field; to find text with a colon, put it in "double quotes"`;
  return undefined;
}

function habitHint(query: Query): string | undefined {
  if (query.kind !== 'text' && query.kind !== 'compare') return undefined;
  const text = query.kind === 'text' ? query.text : query.value;
  if (query.field === 'level' && LEVEL_NAME.test(text))
    return 'pino writes levels as numbers: level:>=40 finds warnings and worse, and level:>=50 errors';
  if (query.kind === 'compare') {
    if (/^now($|[-+/])/.test(text)) return 'now is not a time in a query: set the time range of the search';
    return text.endsWith('*') ? '* is a wildcard in field:text*, but not after a comparison' : undefined;
  }
  const [, field, operator, value] = /^([\w.@]+)(==?|!=)([\w.-]+)$/.exec(text) ?? [];
  if (field !== undefined && query.field === undefined)
    return `${text} was searched as text; for a JSON field, write ${operator === '!=' ? 'NOT ' : ''}${field}:${value}`;
  const [, compared, comparison] = /^([\w.@]+)([<>]=?[\w.-]+)$/.exec(text) ?? [];
  if (compared !== undefined && query.field === undefined)
    return `${text} was searched as text; to compare a field, write ${compared}:${comparison}`;
  if (text.startsWith("'")) return 'single quotes are searched as text; put a phrase in "double quotes"';
  if (/\?$|~\d?$/.test(text)) return '? and ~ are searched as text; use prefix* or a /regular expression/';
  return undefined;
}
