/** Handlers for search calls on a node, which coordinates them. */

import { LIMITS, MendlogError, type TimeWindow } from '@mendlog/core';
import {
  ALL_TIME,
  type Collector,
  type CountGroup,
  formatSearchCursor,
  GroupCounts,
  type Matcher,
  parseSearchCursor,
  TopHits,
} from '@mendlog/query';
import { recordJson } from '../../api/calls/records/message.js';
import { QuerySlots } from '../../api/overload/query-slots.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { RequestedLevel } from '../../protocol/record-service.js';
import type { RequestCaller } from '../../protocol/request-caller.js';
import type { Uses } from '../../replica/extension-host.js';
import { PartitionReadings } from './coordination/partition-readings.js';
import type { SearchCoordinator } from './coordination/search-coordinator.js';
import { Findings } from './diagnosis/findings.js';
import { explainLoss, type LossSources } from './explain-loss.js';
import { partitionsMatching } from './partition-names.js';
import { patternsIn, type search } from './procedures.js';
import type { QueryScope } from './query-scope.js';
import { runQuery } from './run-query.js';
import { searchWarnings } from './search-warnings.js';

interface Searched {
  readonly partition: string | readonly string[];
  readonly q: string;
  readonly fromTime?: number | undefined;
  readonly toTime?: number | undefined;
  readonly consistency?: RequestedLevel;
}

export interface SearchSources extends LossSources, Uses<'catalog' | 'survey'> {
  readonly searches: SearchCoordinator;
  readonly matcher: Matcher;
}

export function searchOnNode(parts: SearchSources): Handlers<typeof search> {
  const slots = new QuerySlots(LIMITS.searchesMax);
  const findings = new Findings(parts.runtime);
  let admitted = 0;

  const inSlot = async <Result>(
    { partition, consistency: level }: Searched,
    caller: RequestCaller,
    work: () => Promise<Result>,
  ): Promise<Result> => {
    if (admitted >= LIMITS.searchesMax + LIMITS.searchesWaitingMax)
      throw new MendlogError('OVERLOADED', 'too many searches are in progress; retry later');
    admitted++;
    try {
      await slots.acquire(caller.identity.token?.id ?? '');
      return await work();
    } catch (thrown) {
      throw await explainLoss(parts, thrown, { patterns: patternsIn(partition), level, caller });
    } finally {
      slots.release();
      admitted--;
    }
  };

  const run = (input: Searched, collector: Collector, caller: RequestCaller): Promise<string[]> => {
    const { partition, q, consistency: level } = input;
    return inSlot(input, caller, () =>
      parts.searches.search({ query: q, collector, level, caller }, () =>
        partitionsMatching(parts, patternsIn(partition), { level, caller }),
      ),
    );
  };

  return {
    rows: (input, caller) =>
      inSlot(input, caller, () => runQuery({ ...scopeOf(parts, input, caller), findings }, input)),

    async records(input, caller) {
      const after = input.cursor === undefined ? undefined : parseSearchCursor(input.cursor);
      const page = new TopHits({ kind: 'hits', window: windowOf(input), limit: input.limit, after });
      const partitions = await run(input, page, caller);
      const records = page.hits.map(({ partition, frame, eventTimeMs, nanos }) => {
        return {
          partitionId: partition,
          ...recordJson(frame),
          eventTimeMs,
          ...(nanos ? { eventTimeNanos: nanos } : {}),
        };
      });
      return {
        partitions,
        records,
        next: page.last && formatSearchCursor(page.last),
        ...searchWarnings(parts, input, after === undefined ? partitions : []),
      };
    },

    async count({ by, every, limit, ...input }, caller) {
      const counts = new GroupCounts({
        kind: 'count',
        window: windowOf(input),
        by,
        everyMs: every,
        dropsRare: limit !== undefined,
      });
      const partitions = await run(input, counts, caller);
      const { total, times, undercountMax } = counts;
      return {
        partitions,
        total,
        ...(total > 0 ? { firstTimeMs: times.fromMs, lastTimeMs: times.toMs } : {}),
        groups: by === undefined && every === undefined ? [] : counts.groups(limit).map(withoutAbsent),
        ...(undercountMax > 0 && { undercountMax }),
        ...searchWarnings(parts, { ...input, by }, partitions),
      };
    },
  };
}

function scopeOf(
  parts: SearchSources,
  input: Searched & { readonly prefix?: string | undefined },
  caller: RequestCaller,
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
    window: windowOf(input),
    nowMs: parts.runtime.wallMs(),
    pace: () => searches.pace(caller),
    confirmations: (partition) => parts.survey.confirmations(partition, level),
    sample: (partitions, visit) => searches.sample(partitions, caller, visit),
    search: (query, collector, options, only) =>
      searches.search({ query, collector, level, caller, detection: { options, readings, shownName } }, () =>
        only ? Promise.resolve(only) : listOnce(),
      ),
  };
}

function windowOf({ fromTime, toTime }: Searched): TimeWindow {
  return { fromMs: fromTime ?? ALL_TIME.fromMs, toMs: toTime ?? ALL_TIME.toMs };
}

/** Removes a group's undefined fields, which the binary protocol, unlike JSON, would transmit. */
function withoutAbsent({ timeMs, value, count }: CountGroup): CountGroup {
  return { ...(timeMs === undefined ? {} : { timeMs }), ...(value === undefined ? {} : { value }), count };
}
