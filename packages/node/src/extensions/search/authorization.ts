/** Search handlers for a token. Patterns are narrowed to its grants first, so no other partition is touched. */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { patternsWithin } from '@mendlog/core/cluster';
import { formatSearchCursor, parseSearchCursor } from '@mendlog/query';
import { fullName } from '../../api/calls/authorization/tenant-names.js';
import type { TokenHandlers } from '../../protocol/handler-types.js';
import { expectPartition, type Identity } from '../../protocol/identity.js';
import { patternsIn, type search } from './procedures.js';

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
  /** Rethrows the error of a search, with the names that the token uses for the partitions in it. */
  const rethrow = (thrown: unknown): never => {
    const { code, message, details } = toMendlogError(thrown);
    const { partitionId, lostPartitions, otherPartitions } = details;
    if (typeof partitionId !== 'string' || !partitionId.startsWith(prefix)) throw thrown;
    throw new MendlogError(code, message.replaceAll(`partition ${prefix}`, 'partition '), {
      details: {
        ...details,
        partitionId: withoutPrefix(partitionId),
        ...(typeof lostPartitions === 'object' && { lostPartitions: lostPartitions.map(withoutPrefix) }),
        ...(typeof otherPartitions === 'object' && {
          otherPartitions: otherPartitions.map(withoutPrefix).filter(Boolean),
        }),
      },
    });
  };
  const renamingErrors = <Result>(result: Result) => Promise.resolve(result).catch(rethrow);

  return {
    async rows(input, caller) {
      // Pipes can filter and group by `_partition`, so the node has to omit the prefix itself.
      const result = await renamingErrors(
        handlers.rows(
          { ...input, partition: readable(input.partition), prefix: withPrefix(input.prefix ?? '') },
          caller,
        ),
      );
      expectServed?.();
      return result;
    },
    async records(input, caller) {
      const cursor = renamed(input.cursor, withPrefix);
      const page = await renamingErrors(
        handlers.records({ ...input, partition: readable(input.partition), cursor }, caller),
      );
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
      const counts = await renamingErrors(
        handlers.count({ ...input, partition: readable(input.partition) }, caller),
      );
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
