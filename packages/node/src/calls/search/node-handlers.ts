/** Handlers for search calls on a node, which coordinates them. */

import {
  ALL_TIME,
  type Collector,
  type CountGroup,
  formatSearchCursor,
  GroupCounts,
  LIMITS,
  MendlogError,
  parseQuery,
  parseSearchCursor,
  queryWarnings,
  type TimeWindow,
  TopHits,
} from '@mendlog/core';
import { QuerySlots } from '../../overload/query-slots.js';
import type { PeerFeatures } from '../../replication/membership/peer-features.js';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import type { RequestedLevel } from '../../replication/protocol/record-service.js';
import type { RequestCaller } from '../../replication/protocol/request-caller.js';
import type { SearchCoordinator } from '../../replication/search/search-coordinator.js';
import { recordJson } from '../records/message.js';
import { type NameSources, partitionsMatching } from './partition-names.js';
import { patternsIn, type search } from './procedures.js';

interface Searched {
  readonly partition: string | readonly string[];
  readonly q: string;
  readonly fromTime?: number | undefined;
  readonly toTime?: number | undefined;
  readonly consistency?: RequestedLevel;
}

export function searchOnNode(
  parts: NameSources & { readonly searches: SearchCoordinator; readonly features: PeerFeatures },
): Handlers<typeof search> {
  const slots = new QuerySlots(LIMITS.searchesMax);
  let admitted = 0;

  const run = async (input: Searched, collector: Collector, caller: RequestCaller): Promise<string[]> => {
    if (admitted >= LIMITS.searchesMax + LIMITS.searchesWaitingMax)
      throw new MendlogError('OVERLOADED', 'too many searches are in progress; retry later');
    admitted++;
    try {
      await slots.acquire(caller.identity.token?.id ?? '');
      const level = input.consistency;
      return await parts.searches.search({ query: input.q, collector, level, caller }, () =>
        partitionsMatching(parts, patternsIn(input.partition), { level, caller }),
      );
    } finally {
      slots.release();
      admitted--;
    }
  };

  return {
    async records(input, caller) {
      const after = input.cursor === undefined ? undefined : parseSearchCursor(input.cursor);
      const ignoresNanos = after?.nanos === undefined && parts.features.isLacking('hasNanos');
      const page = new TopHits({
        kind: 'hits',
        window: windowOf(input),
        limit: input.limit,
        after,
        ignoresNanos,
      });
      const partitions = await run(input, page, caller);
      const records = page.hits.map(({ partition, frame, eventTimeMs, nanos }) => {
        return {
          partitionId: partition,
          ...recordJson(frame),
          eventTimeMs,
          ...(nanos ? { eventTimeNanos: nanos } : {}),
        };
      });
      return { partitions, records, next: page.last && formatSearchCursor(page.last), ...warningsOf(input) };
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
        ...warningsOf(input),
      };
    },
  };
}

function warningsOf({ q }: Searched): { warnings?: string[] } {
  const warnings = queryWarnings(parseQuery(q));
  return warnings.length === 0 ? {} : { warnings };
}

function windowOf({ fromTime, toTime }: Searched): TimeWindow {
  return { fromMs: fromTime ?? ALL_TIME.fromMs, toMs: toTime ?? ALL_TIME.toMs };
}

/** Unlike JSON, the binary protocol would keep fields that are undefined. */
function withoutAbsent({ timeMs, value, count }: CountGroup): CountGroup {
  return { ...(timeMs === undefined ? {} : { timeMs }), ...(value === undefined ? {} : { value }), count };
}
