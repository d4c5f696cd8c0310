/** `field:in(subquery)`. The coordinator runs each subquery first, and sends its values along with the query. */

import { MendlogError } from '@mendlog/core';
import { logsqlNameOf } from '../filters/logsql-dialect.ts';
import { hasValue } from '../filters/parse-logsql.ts';
import { joined, QUERY_LIMITS, queryError } from '../filters/query.ts';
import { quotedName } from '../filters/query-reader.ts';
import { mapAllTerms, type Pipeline, type QueryRow } from './pipe.ts';
import type { PipeReader } from './pipe-reader.ts';
import { subqueriesIn } from './pipeline-fields.ts';

/** Returns a query for the distinct values of the subquery that the reader has read since `start`. */
export function subqueryText(reader: PipeReader, start: number, { pipes }: Pipeline): string {
  const last = pipes.at(-1);
  const isUniq = last?.kind === 'stats' && last.functions.length === 0;
  const [field, second] =
    last?.kind === 'fields' ? last.fields : isUniq ? last.keys.map(({ name }) => name) : [];
  if (field === undefined || second !== undefined || field.endsWith('*'))
    throw queryError(
      start,
      'expected values with a comma between them, or a subquery that ends in | fields name',
    );
  const name = quotedName(reader.isLogsql ? logsqlNameOf(field) : field);
  // As text, a number keeps its digits, and an array its spelling. The limit leaves room for the empty value, and for
  // one more that shows that there are too many.
  const listing = `rename ${name} as value | uniq by (value) limit ${QUERY_LIMITS.subqueryValuesMax + 2} | format "<value>" as value`;
  // In LogsQL, one row without the field makes every record without it match. That is rarely meant.
  const nonEmpty = reader.isLogsql ? '' : ' | filter value:!=""';
  return `${reader.subqueryOptions}${reader.text.slice(start, reader.next())} | ${listing}${nonEmpty}`;
}

/** The values in the result of a subquery. Throws TOO_LARGE. */
export function subqueryValues(rows: readonly QueryRow[]): string[] {
  const values = rows.map(({ value }) => String(value ?? ''));
  const { subqueryValuesMax, subqueryLengthMax } = QUERY_LIMITS;
  if (values.length <= subqueryValuesMax && values.join('').length <= subqueryLengthMax) return values;
  throw new MendlogError(
    'TOO_LARGE',
    `a subquery may find at most ${subqueryValuesMax} values, of ${subqueryLengthMax} characters together; narrow its filter`,
  );
}

/** Replaces the subqueries by their values, which are in the order of subqueriesIn(). */
export function withValues(pipeline: Pipeline, lists: readonly (readonly string[])[]): Pipeline {
  const texts = subqueriesIn(pipeline);
  return mapAllTerms(pipeline, (term) => {
    const values = term.kind === 'subquery' ? lists[texts.indexOf(term.text)] : undefined;
    if (term.kind !== 'subquery' || values === undefined) return term;
    const among = { kind: 'among', field: term.field, values } as const;
    return values.includes('') ? joined('or', [among, hasValue(term.field, '')]) : among;
  });
}
