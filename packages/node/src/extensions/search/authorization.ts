/** Search handlers for a token. Patterns are narrowed to its grants first, so no other partition is touched. */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { patternsWithin } from '@mendlog/core/cluster';
import { fullName } from '../../api/calls/authorization/tenant-names.ts';
import type { TokenHandlers } from '../../protocol/handler-types.ts';
import { expectPartition, type Identity } from '../../protocol/identity.ts';
import { patternsIn, type Searched, type search } from './procedures.ts';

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
  const asToken =
    <Input extends Searched, Caller, Result>(
      run: (input: Input, caller: Caller) => Result | Promise<Result>,
    ) =>
    async (input: Input, caller: Caller): Promise<Result> => {
      // A query can filter and group by `_partition`, so the node has to omit the prefix itself.
      const omitted = withPrefix(input.prefix ?? '');
      const own = { ...input, partition: readable(input.partition), ...(omitted && { prefix: omitted }) };
      const result = await Promise.resolve(run(own, caller)).catch(rethrow);
      // The token may have expired or been revoked during a long search.
      expectServed?.();
      return result;
    };
  return { rows: asToken(handlers.rows), records: asToken(handlers.records) };
}
