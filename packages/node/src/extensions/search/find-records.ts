/** Answers one call of `search`: a page of the newest records that match a filter, as they were stored. */

import {
  formatSearchCursor,
  parseFilter,
  parseSearchCursor,
  planOnCoordinator,
  TopHits,
} from '@mendlog/query';
import { recordJson } from '../../api/calls/records/message.ts';
import { diagnoseFilter } from './diagnosis/diagnose.ts';
import type { SearchPage } from './procedures.ts';
import type { QueryScope } from './query-scope.ts';

export async function findRecords(
  scope: QueryScope,
  { q, cursor, limit }: { readonly q: string; readonly cursor?: string | undefined; readonly limit: number },
): Promise<SearchPage> {
  parseFilter(q);
  const { prefix, shownName } = scope;
  const { window, nowMs } = planOnCoordinator(q, { window: scope.window, nowMs: scope.nowMs });
  const last = cursor === undefined ? undefined : parseSearchCursor(cursor);
  const after = last && { ...last, partition: prefix + last.partition };
  const page = new TopHits({ kind: 'hits', window, limit, after });
  const partitions = await scope.search(q, page, { nowMs });
  const { hits } = page;
  const next = page.last && formatSearchCursor({ ...page.last, partition: shownName(page.last.partition) });
  const warnings =
    after !== undefined || partitions.length === 0
      ? []
      : await diagnoseFilter({ ...scope, window }, q, { partitions, next, hits });
  return {
    partitions: partitions.map(shownName),
    records: hits.map(({ partition, frame, eventTimeMs, nanos }) => ({
      partitionId: shownName(partition),
      ...recordJson(frame),
      eventTimeMs,
      ...(nanos ? { eventTimeNanos: nanos } : {}),
    })),
    next,
    ...(warnings.length > 0 && { warnings }),
  };
}
