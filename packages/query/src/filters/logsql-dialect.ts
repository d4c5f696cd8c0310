/**
 * What names and terms mean in the dialect `logsql`, in which the API of VictoriaLogs reads its queries. The parsers
 * ask their reader for the differences in spelling.
 */
import { hasPrefix, hasValue } from './parse-logsql.ts';
import { joined, not, type Query, queryError, type Term } from './query.ts';
import type { QueryReader } from './query-reader.ts';

/** Each name in LogsQL, and the field that it stands for. A line's own field gives way, as in Loki. */
export const LOGSQL_NAMES: ReadonlyMap<string, string> = new Map([
  ['_msg', '_message'],
  ['level', '_level'],
  ['level_extracted', 'level'],
  ['partition', '_partition'],
  ['partition_extracted', 'partition'],
  ['_stream', '_partition'],
]);

/** The values that are also sought in a line's own `level` or `partition`: numbers, and Grafana's rarer spellings. */
const OWN_VALUE = /^(?:\d+|eror|dbug|informational|unknown)$/i;

export function logsqlNameOf(field: string): string {
  return LOGSQL_NAMES.entries().find(([, own]) => own === field)?.[0] ?? field;
}

/** Gives a term the meaning that it has in LogsQL. Throws BAD_REQUEST, for the offset `start`, if it has none here. */
export function logsqlTerm(term: Term, start: number, { made }: QueryReader): Query {
  const { field: name = '_message' } = term;
  const field = LOGSQL_NAMES.get(name) ?? name;
  const isWord = term.kind === 'text' && !term.isOpenStart && !term.isOpenEnd;
  const value = term.kind === 'text' ? term.text : term.kind === 'compare' ? term.value : '';
  const refusal = (remedy: string) => queryError(start, `this filter on ${name} is not supported; ${remedy}`);
  if (name === '_stream' || name === '_stream_id') throw refusal('write {partition="name"}');
  if (name.endsWith('*')) throw refusal('name one field');
  if (name === '_time' && value && !/^\d{4}-\d\d/.test(value))
    throw refusal('write _time:5m or _time:[FROM, TO)');
  if (name === '_time') return term;
  if (term.kind === 'exists') return not(hasValue(field, ''));
  if (term.kind === 'subquery') return { ...term, field };
  const isAmbiguous = (name === 'level' || name === 'partition') && !made.includes(field);
  if (isAmbiguous && name === 'level' && /^\d+$/.test(value)) return term;
  // A pattern may be written for a line's own spelling of a level.
  const isPattern = !isWord && term.kind !== 'compare';
  const isOwnToo = isAmbiguous && (OWN_VALUE.test(value) || (isPattern && name === 'level'));
  const testOf = (field: string): Query => {
    if (term.kind !== 'compare')
      return isWord && field === '_level' ? hasValue(field, value) : { ...term, field };
    if (term.operator !== '=') return { ...term, field, inNanoseconds: true };
    if (!term.isQuoted && value.endsWith('*')) return hasPrefix(field, value.slice(0, -1));
    // Grafana filters for an array by the text that a row shows.
    return /^[[{]/.test(value) ? { kind: 'among', field, values: [value] } : hasValue(field, value);
  };
  if (isOwnToo && term.kind === 'compare' && term.operator !== '=') return testOf(name);
  return joined('or', (isOwnToo ? [field, name] : [field]).map(testOf));
}
