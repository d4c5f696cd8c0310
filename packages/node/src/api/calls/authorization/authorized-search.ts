/** Search handlers for a token. Patterns are narrowed to its grants first, so no other partition is touched. */

import { patternsWithin } from '@mendlog/core/cluster';
import { formatSearchCursor, parseSearchCursor } from '@mendlog/query';
import type { TokenHandlers } from '../../../protocol/handler-types.js';
import { expectPartition, type Identity } from '../../../protocol/identity.js';
import { patternsIn, type search } from '../search/procedures.js';
import { fullName } from './tenant-names.js';

type SearchHandlers = TokenHandlers<typeof search>;

export function authorizedSearch(identity: Identity, handlers: SearchHandlers): SearchHandlers {
  const { grants, prefix, expectServed } = identity;
  const withPrefix = (name: string) => prefix + name;
  const withoutPrefix = (name: string) => name.slice(prefix.length);
  const readable = (given: string | readonly string[]): string[] =>
    patternsIn(given).flatMap((pattern) => {
      if (pattern.endsWith('*')) return patternsWithin(grants, 'read', pattern).map(withPrefix);
      expectPartition(identity, 'read', pattern);
      return fullName(identity, pattern);
    });

  return {
    async rows(input, caller) {
      // Pipes can filter and group by `_partition`, so the node has to omit the prefix itself.
      const result = await handlers.rows(
        { ...input, partition: readable(input.partition), prefix: withPrefix(input.prefix ?? '') },
        caller,
      );
      expectServed?.();
      return result;
    },
    async records(input, caller) {
      const cursor = renamed(input.cursor, withPrefix);
      const page = await handlers.records({ ...input, partition: readable(input.partition), cursor }, caller);
      // The token may have expired or been revoked during a long search.
      expectServed?.();
      return {
        ...page,
        partitions: page.partitions.map(withoutPrefix),
        records: page.records.map((hit) => ({ ...hit, partitionId: withoutPrefix(hit.partitionId) })),
        next: renamed(page.next, withoutPrefix),
      };
    },
    async count(input, caller) {
      const counts = await handlers.count({ ...input, partition: readable(input.partition) }, caller);
      expectServed?.();
      return { ...counts, partitions: counts.partitions.map(withoutPrefix) };
    },
  };
}

function renamed(cursor: string | undefined, rename: (partition: string) => string): string | undefined {
  if (cursor === undefined) return undefined;
  const position = parseSearchCursor(cursor);
  return formatSearchCursor({ ...position, partition: rename(position.partition) });
}
