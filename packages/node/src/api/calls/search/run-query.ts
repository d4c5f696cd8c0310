/** Answers one call of `query`: a page of the newest matching rows, or a whole aggregate. */

import { LIMITS, MendlogError, packItems } from '@mendlog/core';
import {
  Aggregation,
  type CompiledPlan,
  formatSearchCursor,
  type Hit,
  NO_LIMIT,
  type PlanOptions,
  parseSearchCursor,
  planQuery,
  type QueryRow,
  TopHits,
} from '@mendlog/query';
import type { QueryResult } from './procedures.js';
import { diagnose } from './query-diagnosis.js';
import type { QueryScope } from './query-scope.js';

interface QueryInput extends PlanOptions {
  readonly q: string;
  readonly cursor?: string | undefined;
}

const PAGE_ROWS = 100;

export async function runQuery(scope: QueryScope, input: QueryInput): Promise<QueryResult> {
  const { q, cursor, timeZone, limit } = input;
  const plan = planQuery(q, input);
  const compiled = scope.matcher.compilePlan(plan);
  let result: QueryResult;
  if (plan.paging !== undefined)
    result = await pageOf(scope, compiled, { ...input, total: plan.paging.limit });
  else if (cursor !== undefined)
    throw new MendlogError('BAD_REQUEST', 'this query returns all its rows at once, and takes no cursor');
  else {
    const aggregation = new Aggregation({ kind: 'aggregate', window: scope.window }, compiled);
    const partitions = await scope.search(q, aggregation, { timeZone, limit });
    const { rows, warnings } = aggregation.finish();
    result = { rows, warnings, partitions };
  }
  const { warnings: own = [], ...rest } = result;
  const warnings = [...own, ...(cursor === undefined ? await diagnose(scope, q, result) : [])];
  const [replicas] = result.partitions
    .map((partition) => scope.confirmations(partition))
    .sort((a, b) => a.confirmed - b.confirmed || b.total - a.total);
  return {
    ...rest,
    ...(warnings.length > 0 && { warnings }),
    partitions: result.partitions.map(scope.shownName),
    ...(replicas && { replicas }),
  };
}

/** A cursor has the number of records in earlier pages, and the position of the last. */
async function pageOf(
  scope: QueryScope,
  compiled: CompiledPlan,
  { q, cursor, limit, total }: QueryInput & { total: number },
): Promise<QueryResult> {
  const [, returned = 0, position = ''] = /^(\d{1,10})~(.*)$/.exec(cursor ?? '') ?? [];
  const last = cursor === undefined ? undefined : parseSearchCursor(position);
  const after = last && { ...last, nanos: last.nanos ?? 0, partition: scope.prefix + last.partition };
  const left = Math.max(0, total - Number(returned));
  const size = Math.min(left, limit ?? (total === NO_LIMIT ? PAGE_ROWS : total), LIMITS.searchPageRecordsMax);
  // One more tells whether there is another page.
  const page = new TopHits({
    kind: 'hits',
    window: scope.window,
    limit: Math.min(size + 1, LIMITS.searchPageRecordsMax),
    after,
  });
  const partitions = await scope.search(q, page, {});
  const { rows, used } = rowsOf(scope, compiled, page.hits.slice(0, size));
  const end = page.hits[used - 1];
  if (end === undefined || used === left || (used === page.hits.length && page.last === undefined))
    return { rows, partitions };
  const next = formatSearchCursor({ ...end, partition: scope.shownName(end.partition) });
  return { rows, next: `${Number(returned) + used}~${next}`, partitions };
}

/** A row is several times the size of its record, so the page may end before its hits do. */
function rowsOf(
  scope: QueryScope,
  compiled: CompiledPlan,
  hits: readonly Hit[],
): { rows: QueryRow[]; used: number } {
  const rows: QueryRow[] = [];
  let bytes = 0;
  for (const [used, { partition, frame }] of hits.entries()) {
    const own = compiled.rows(packItems(scope.shownName(partition), [frame]), scope.readingOf(partition));
    bytes += own.bytes;
    if (used > 0 && bytes > LIMITS.searchPageBytesMax) return { rows, used };
    rows.push(...own.rows);
  }
  return { rows, used: hits.length };
}
