/** Where a feed's records come from: a scan of one partition, or a search. */
import { formatSearchCursor } from '@mendlog/query';
import { api, searchApi } from '../api.ts';
import { failureOf } from '../failure.ts';
import type { Scope } from '../search/address.ts';
import type { Source } from './feed.ts';
import { positionOf } from './list.ts';

const PAGE = 100;

export function scanSource(partitionId: string): Source {
  return {
    partitionId,
    async page({ next, last }) {
      try {
        const to = next ?? last?.version;
        const page = await api.records.scan.query({ partitionId, reverse: true, limit: PAGE, to });
        return { records: page.records.map((record) => ({ ...record, partitionId })), next: page.next };
      } catch (thrown) {
        // A partition does not exist until its first write.
        if (failureOf(thrown).code === 'NOT_FOUND') return { records: [] };
        throw thrown;
      }
    },
  };
}

/** Returns a source that runs the search `q`. It can be followed only if the scope is a single partition. */
export function searchSource(scope: Scope, q: string): Source {
  return {
    partitionId: scope.partition,
    query: q,
    page({ next, last }, signal) {
      const cursor = next ?? (last && formatSearchCursor(positionOf(last)));
      return searchApi.records.query({ ...scope, q, limit: PAGE, cursor }, { signal });
    },
  };
}
