/** Answers one call of `query`: a page of matching rows, or a whole aggregate. */

import { LIMITS, MendlogError, packItems } from '@mendlog/core';
import {
  Aggregation,
  type CompiledPlan,
  formatSearchCursor,
  type Hit,
  NO_LIMIT,
  type Plan,
  type PlanOptions,
  parsePipeline,
  parseSearchCursor,
  planOnCoordinator,
  type QueryRow,
  subqueriesIn,
  subqueryValues,
  TopHits,
  withTimesIn,
} from '@mendlog/query';
import { contextRows } from './context-rows.ts';
import { type Answered, diagnose } from './diagnosis/diagnose.ts';
import type { QueryResult, Searched } from './procedures.ts';
import type { QueryScope } from './query-scope.ts';

interface QueryInput extends PlanOptions, Pick<Searched, 'q' | 'partition'> {
  readonly cursor?: string | undefined;
}

type Found = QueryResult & Pick<Answered, 'records'>;

const PAGE_ROWS = 100;
/** The size of the records that are converted to rows in one call. */
const BATCH_BYTES = 16 * 1024;
/**
 * The format of a page cursor, `count[.time]~position`: the number of matches in earlier pages, the time at which the
 * first page ran (only if the query has relative times), and the position of the last match.
 */
const CURSOR = /^(\d{1,10})(?:\.(\d{1,14}))?~(.*)$/;

export async function runQuery(called: QueryScope, given: QueryInput): Promise<QueryResult> {
  const input = { ...given, q: withTimesIn(given.timeZone, given.q) };
  const { q, cursor, timeZone, limit } = input;
  // Later pages and subqueries run at the time of the first page.
  const first = { ...called, nowMs: Number(CURSOR.exec(cursor ?? '')?.[2] ?? called.nowMs) };
  // A subquery has the partitions, time range and permissions of its query.
  const inner: QueryResult[] = [];
  for (const text of subqueriesIn(parsePipeline(q)))
    inner.push(await runQuery(first, { q: text, partition: given.partition, timeZone }));
  const listed = inner.length > 0 && { lists: inner.map(({ rows }) => subqueryValues(rows)) };
  const planOptions = { ...listed, timeZone, limit, window: first.window, nowMs: first.nowMs };
  const { window, nowMs, ...plan } = planOnCoordinator(q, planOptions);
  const scope: QueryScope = {
    ...called,
    window,
    search: (query, collector, options, only) =>
      called.search(query, collector, { ...options, nowMs, ...(query === q && listed) }, only),
  };
  const compiled = scope.matcher.compilePlan(plan);
  let result: Found;
  if (plan.paging !== undefined) result = await pageOf(scope, compiled, { ...input, nowMs }, plan.paging);
  else if (cursor !== undefined)
    throw new MendlogError('BAD_REQUEST', 'this query returns all its rows at once, and takes no cursor');
  else {
    const aggregation = new Aggregation({ kind: 'aggregate', window: scope.window }, compiled);
    const partitions = await scope.search(q, aggregation, { timeZone, limit });
    const { rows, warnings, tallies } = await aggregation.finishInSlices(scope.pace);
    result = { rows, warnings, partitions, records: { tallies } };
  }
  const { warnings: own = [], records, ...rest } = result;
  const diagnosis = await diagnose(scope, input, { ...rest, records });
  const diagnoses = [...(cursor === undefined ? inner : []), diagnosis];
  const warnings = [...new Set([...own, ...diagnoses.flatMap((one) => one.warnings ?? [])])];
  const mistakes = [...new Set(diagnoses.flatMap((one) => one.mistakes ?? []))];
  const [replicas] = result.partitions
    .map((partition) => scope.confirmations(partition))
    .sort((a, b) => a.confirmed - b.confirmed || b.total - a.total);
  return {
    ...rest,
    ...(warnings.length > 0 && { warnings }),
    ...(mistakes.length > 0 && { mistakes }),
    partitions: result.partitions.map(scope.shownName),
    ...(replicas && { replicas }),
  };
}

async function pageOf(
  scope: QueryScope,
  compiled: CompiledPlan,
  { q, cursor, limit, nowMs }: QueryInput,
  { limit: total, context, isOldestFirst }: NonNullable<Plan['paging']>,
): Promise<Found> {
  const [, returned = 0, , position = ''] = CURSOR.exec(cursor ?? '') ?? [];
  const last = cursor === undefined ? undefined : parseSearchCursor(position);
  const after = last && { ...last, partition: scope.prefix + last.partition };
  const left = Math.max(0, total - Number(returned));
  const size = Math.min(left, limit ?? (total === NO_LIMIT ? PAGE_ROWS : total), LIMITS.searchPageRecordsMax);
  // Fetch one extra match, to detect whether there is another page.
  const page = new TopHits({
    kind: 'hits',
    window: scope.window,
    limit: Math.min(size + 1, LIMITS.searchPageRecordsMax),
    after,
    isOldestFirst,
  });
  const partitions = await scope.search(q, page, {});
  const hits = page.hits.slice(0, size);
  const { used, ...shown } =
    context === undefined
      ? await rowsOf(scope, compiled, hits)
      : await contextRows(scope, { compiled, context, hits, after, returned: Number(returned) });
  const found = { ...shown, partitions, records: { hits: hits.slice(0, used) } };
  const end = page.hits[used - 1];
  if (end === undefined || used === left || (used === page.hits.length && page.last === undefined))
    return found;
  const next = formatSearchCursor({ ...end, partition: scope.shownName(end.partition) });
  return { ...found, next: `${Number(returned) + used}${nowMs === undefined ? '' : `.${nowMs}`}~${next}` };
}

/**
 * Converts matches to rows until the page's byte limit is reached. `used` is the number of matches converted, which may
 * not be all, because a row is several times the size of its record.
 */
async function rowsOf(
  scope: QueryScope,
  compiled: CompiledPlan,
  hits: readonly Hit[],
): Promise<{ rows: QueryRow[]; used: number }> {
  const rows: QueryRow[] = [];
  let [used, bytes, batchBytesMax] = [0, 0, BATCH_BYTES];
  for (let first = hits[0]; first !== undefined; first = hits[used]) {
    await scope.pace();
    const [{ partition }, frames] = [first, [first.frame]];
    for (let size = first.frame.length, next = hits[used + 1]; next?.partition === partition;) {
      size += next.frame.length;
      if (size > batchBytesMax) break;
      next = hits[used + frames.push(next.frame)];
    }
    const own = compiled.rows(packItems(scope.shownName(partition), frames), scope.readingOf(partition));
    if (bytes + own.bytes <= LIMITS.searchPageBytesMax || used + frames.length === 1) {
      rows.push(...own.rows);
      [used, bytes] = [used + frames.length, bytes + own.bytes];
    } else if (frames.length === 1) break;
    // The page ends within this batch, so its matches are converted again one by one.
    else batchBytesMax = 0;
  }
  return { rows, used };
}
