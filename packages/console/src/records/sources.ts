/** Where a feed's records come from: a scan of one partition, or a search. */
import { formatSearchCursor } from '@mendlog/core';
import { api, failureOf, searchApi } from '../api.ts';
import type { Permissions } from '../permissions.ts';
import type { Source } from './feed.ts';
import { positionOf } from './list.ts';

/** The input that searches and counts share. Both times are inclusive. */
export interface Search {
  /** Names and `prefix*`, separated by commas. */
  readonly partition: string;
  readonly q: string;
  readonly fromTime?: number | undefined;
  readonly toTime?: number | undefined;
}

const PAGE = 100;

export function scanSource(partitionId: string, toTime: number | undefined): Source {
  return {
    partitions: async () => [partitionId],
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

export function searchSource(search: Search, may: Permissions): Source {
  const { partition, q, fromTime = Number.NEGATIVE_INFINITY } = search;
  return {
    query: q,
    accepts: ({ eventTimeMs = 0 }) => eventTimeMs >= fromTime,
    async partitions() {
      const names = await Promise.all(partition.split(',').map((pattern) => namesOf(pattern.trim())));
      return names.includes(undefined)
        ? []
        : [...new Set(names.flatMap((some) => some ?? []))].filter((name) => may.partition('read', name));
    },
    page({ next, last }, signal) {
      const cursor = next ?? (last && formatSearchCursor(positionOf(last)));
      return searchApi.records.query({ ...search, limit: PAGE, cursor }, { signal });
    },
  };
}

/** Returns undefined if a pattern matches more than a page of names. */
async function namesOf(pattern: string): Promise<readonly string[] | undefined> {
  if (!pattern.endsWith('*')) return [pattern];
  const prefix = pattern.slice(0, -1);
  // The list starts after the cursor, and `~` sorts after every character of a name.
  const cursor = prefix.replace(/.$/, (last) => `${String.fromCharCode(last.charCodeAt(0) - 1)}~`);
  const { partitions, next } = await api().partitions.list.query({ cursor, limit: PAGE });
  if (next?.startsWith(prefix)) return undefined;
  return partitions.map(({ partitionId }) => partitionId).filter((name) => name.startsWith(prefix));
}
