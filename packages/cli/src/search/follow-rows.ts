/** `mendlog query -f`: the rows of the earlier matches, and of each new one. */

import type { Client } from '@mendlog/client';
import type { QueryRow } from '@mendlog/query';
import { type FollowOptions, follow } from './follow.ts';

export function followRows(
  client: Client,
  options: FollowOptions,
  pages: (limit: number) => AsyncIterable<readonly QueryRow[]>,
): AsyncGenerator<QueryRow[]> {
  return follow<QueryRow>(client, options, {
    async *newest(limit) {
      for await (const rows of pages(limit))
        for (const row of rows)
          yield {
            item: row,
            partition: String(row._partition),
            version: String(row._version),
            bytes: JSON.stringify(row).length,
          };
    },
    itemOf: ({ row }) => row(),
  });
}
