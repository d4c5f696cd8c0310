/** Handlers for search calls on a node, which coordinates them. */

import { LIMITS, MendlogError, Slots } from '@mendlog/core';
import {
  ALL_TIME,
  formatSearchCursor,
  type Matcher,
  parseFilter,
  parseSearchCursor,
  planOnCoordinator,
  TopHits,
} from '@mendlog/query';
import { recordJson } from '../../api/calls/records/message.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import { snapshotLevelOf } from '../../protocol/snapshot-pages.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { PartitionReadings } from './coordination/partition-readings.ts';
import type { SearchCoordinator } from './coordination/search-coordinator.ts';
import type { SearchRequest } from './coordination/search-request.ts';
import { positionOf, SearchSnapshots } from './coordination/search-snapshots.ts';
import { diagnoseFilter } from './diagnosis/diagnose.ts';
import { Findings } from './diagnosis/findings.ts';
import { explainLoss, type LossSources } from './explain-loss.ts';
import { partitionsMatching } from './partition-names.ts';
import { patternsIn, type Searched, type SearchPage, type search } from './procedures.ts';
import type { QueryScope } from './query-scope.ts';
import { runQuery } from './run-query.ts';

export interface SearchSources extends LossSources, Uses<'catalog' | 'survey' | 'records'> {
  readonly searches: SearchCoordinator;
  readonly matcher: Matcher;
}

type Paged = Searched & { readonly cursor?: string | undefined };

export function searchOnNode(parts: SearchSources): Handlers<typeof search> {
  const slots = new Slots(LIMITS.searchesMax);
  const findings = new Findings(parts.runtime);
  let admitted = 0;

  const answering =
    <Input, Page extends { readonly next?: string | undefined }>(
      answer: (scope: QueryScope, input: Input) => Promise<Page>,
    ) =>
    async (input: Input & Paged, caller: RequestCaller): Promise<Page> => {
      const { partition, cursor, consistency } = input;
      if (admitted >= LIMITS.searchesMax + LIMITS.searchesWaitingMax)
        throw new MendlogError('OVERLOADED', 'too many searches are in progress; retry later');
      admitted++;
      try {
        await slots.acquire(caller.identity.token?.id ?? '');
        const level = snapshotLevelOf(consistency);
        const snapshots = level && new SearchSnapshots(parts.records, { cursor, level }, caller);
        const scope = { ...scopeOf(parts, input, { caller, snapshots }), findings };
        const page = await answer(scope, { ...input, cursor: positionOf(cursor) });
        return snapshots && page.next !== undefined ? { ...page, next: snapshots.cursorAt(page.next) } : page;
      } catch (thrown) {
        throw await explainLoss(parts, thrown, {
          patterns: patternsIn(partition),
          level: consistency,
          caller,
        });
      } finally {
        slots.release();
        admitted--;
      }
    };

  return { rows: answering(runQuery), records: answering(findRecords) };
}

function scopeOf(
  parts: SearchSources,
  input: Searched,
  { caller, snapshots }: Pick<SearchRequest, 'caller' | 'snapshots'>,
): Omit<QueryScope, 'findings'> {
  const { searches, catalog, matcher } = parts;
  const { prefix = '', consistency: level } = input;
  const patterns = patternsIn(input.partition);
  if (!patterns.every((pattern) => pattern.startsWith(prefix)))
    throw new MendlogError('BAD_REQUEST', 'every partition must start with the prefix');
  const shownName = (partition: string): string => partition.slice(prefix.length);
  const readings = new PartitionReadings(catalog);
  // A partition whose whole name is the prefix would have no name in the result.
  const list = async (): Promise<string[]> =>
    (await partitionsMatching(parts, patterns, { level, caller })).filter(
      (name) => !/^\.{0,2}$/.test(shownName(name)),
    );
  let names: Promise<string[]> | undefined;
  const listOnce = () => (names ??= list());
  return {
    matcher,
    prefix,
    neighbours: (request) => searches.neighbours(request, level, caller),
    shownName,
    readingOf: (partition) => readings.compiled(partition),
    window: { fromMs: input.fromTime ?? ALL_TIME.fromMs, toMs: input.toTime ?? ALL_TIME.toMs },
    nowMs: parts.runtime.wallMs(),
    pace: () => searches.replicaFilter.pace(caller),
    confirmations: (partition) => parts.survey.confirmations(partition, level),
    sample: (partitions, visit) => searches.sample(partitions, caller, visit),
    search(query, collector, options, only) {
      const request = { query, collector, level, caller, options, readings, shownName };
      // Neither the search for a warning's evidence nor one that can find nothing needs a snapshot.
      if (only !== undefined) return searches.search(request, async () => only);
      const { fromMs, toMs } = collector.goal.window;
      return searches.search(fromMs > toMs ? request : { ...request, snapshots }, listOnce);
    },
  };
}

/** Answers one call of `search`: a page of the newest records that match a filter, as they were stored. */
async function findRecords(
  scope: QueryScope,
  input: Paged & { readonly limit: number },
): Promise<SearchPage> {
  const { q, cursor, limit } = input;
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
      : await diagnoseFilter({ ...scope, window }, input, { rows: [], partitions, next, records: { hits } });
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
