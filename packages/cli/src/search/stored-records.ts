/** `mendlog query --format`: the records that match a filter, as they were stored. */

import { bytesCodec, type Client, type SearchOptions } from '@mendlog/client';
import type { PrintedRecord } from '../records/print-records.ts';
import { warn } from '../terminal/standard-error.ts';
import { type FollowOptions, follow } from './follow.ts';
import { expectPartitions } from './partition-argument.ts';

export async function* storedRecords(
  client: Client,
  options: FollowOptions & { readonly isFollowing: boolean },
  range: SearchOptions<Uint8Array>,
): AsyncGenerator<PrintedRecord> {
  const { patterns, query, isFollowing } = options;
  const onPartitions = (found: readonly string[]) => isFollowing || expectPartitions(patterns, found);
  const search = (limit: number | undefined) =>
    client.search(patterns, query, { ...range, limit, codec: bytesCodec, onPartitions, onWarning: warn });
  if (!isFollowing) return yield* search(options.limit);
  const batches = follow<PrintedRecord>(client, options, {
    async *newest(limit) {
      for await (const hit of search(limit))
        yield { item: hit, partition: hit.partition, version: hit.version, bytes: hit.value.length };
    },
    itemOf: ({ record }) => record,
  });
  for await (const records of batches) yield* records;
}
