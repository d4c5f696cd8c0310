/** Finds the partitions that a query names in its filter, since the API of VictoriaLogs has no other place for them. */

import type { Query } from '../filters/query.ts';
import { namePrefixesOf } from '../filters/regex-source.ts';
import { parsePipeline } from '../pipes/parse-pipeline.ts';
import { subqueriesIn } from '../pipes/pipeline-fields.ts';

/**
 * The only partitions that can match a query or its subqueries, as names and `prefix*` patterns. Undefined if any can.
 * Throws BAD_REQUEST.
 */
export function namedPartitions(text: string): string[] | undefined {
  const pipeline = parsePipeline(text);
  return union([partitionsIn(pipeline.filter), ...subqueriesIn(pipeline).map(namedPartitions)]);
}

function partitionsIn(filter: Query): string[] | undefined {
  if (filter.kind === 'compare' && filter.field === '_partition' && filter.operator === '=')
    return /^[\w.@-]+$/.test(filter.value) ? [filter.value] : undefined;
  if (filter.kind === 'regex' && filter.field === '_partition' && !filter.ignoresCase)
    return namePrefixesOf(filter.source)?.map((prefix) => `${prefix}*`);
  if (!('operands' in filter)) return undefined;
  const lists = filter.operands.map(partitionsIn);
  return filter.kind === 'and' ? lists.find((list) => list !== undefined) : union(lists);
}

function union(lists: readonly (string[] | undefined)[]): string[] | undefined {
  return lists.every((list) => list !== undefined) ? [...new Set(lists.flat())] : undefined;
}
