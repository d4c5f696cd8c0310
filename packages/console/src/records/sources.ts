/** Where a feed's records come from: a scan or a search of one partition. */
import { formatSearchCursor } from '@mendlog/core';
import { api, searchApi } from '../api.ts';
import { failureOf } from '../failure.ts';
import type { Source } from './feed.ts';
import { positionOf } from './list.ts';

const PAGE = 100;

export function scanSource(partitionId: string, toTime: number | undefined): Source {
  return {
    partitionId,
    async page({ next, last }) {
      try {
        const to = next ?? last?.version;
        const page = await api().records.scan.query({ partitionId, reverse: true, limit: PAGE, to, toTime });
        return { records: page.records.map((record) => ({ ...record, partitionId })), next: page.next };
      } catch (thrown) {
        // A partition does not exist until its first write.
        if (failureOf(thrown).code === 'NOT_FOUND') return { records: [] };
        throw thrown;
      }
    },
  };
}

export function searchSource(partition: string, q: string, toTime: number | undefined): Source {
  return {
    partitionId: partition,
    query: q,
    page({ next, last }, signal) {
      const cursor = next ?? (last && formatSearchCursor(positionOf(last)));
      return searchApi.records.query({ partition, q, toTime, limit: PAGE, cursor }, { signal });
    },
  };
}
