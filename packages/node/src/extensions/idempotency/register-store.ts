/**
 * Stores the compare-and-set registers of idempotency keys (compare-and-set-register.ts) in internal partitions. Concurrent
 * operations of the same kind are batched into shared requests.
 */

import { cursorPages, draftOf, MendlogError, putKey } from '@mendlog/core';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type { RegisterStore } from '../../quorum/compare-and-set-register.ts';
import type { GroupWriter } from '../../quorum/group-writer.ts';
import { coalescingRequests } from '../../quorum/request-coalescer.ts';
import type { Uses } from '../../replica/extension-host.ts';

interface RegisterStoreParts extends Uses<'runtime' | 'records' | 'keyReads' | 'survey'> {
  readonly writer: Pick<GroupWriter, 'writeJoined'>;
}

/** Returns a function that gives the store in a partition. */
export function registerStores({
  runtime,
  writer,
  records,
  keyReads,
  survey,
}: RegisterStoreParts): (partition: string) => RegisterStore {
  const batched = <Result>(read: (partition: string, keys: string[]) => Promise<readonly Result[]>) => {
    const submit = coalescingRequests<'QUORUM', string, Result>({
      runtime,
      bytesOf: (key) => key.length,
      execute: ({ partition }, keys) => read(partition, keys),
    });
    return (partition: string, key: string): Promise<Result> =>
      submit({ partition, level: 'QUORUM' }, key, LOCAL_CALLER);
  };
  const readKey = batched((partition, keys) =>
    keyReads.read(
      keys.map((key) => ({ partition, key: putKey(key) })),
      'QUORUM',
      { repair: 'blocking' },
    ),
  );
  const mayHavePrefix = batched((partition, prefixes) => survey.mayHavePrefixes(partition, prefixes));

  return (partition) => ({
    async put(key, text) {
      const written = await writer.writeJoined(draftOf({ key, value: Buffer.from(text) }), {
        partition,
        level: 'QUORUM',
      });
      return { counter: written.firstCounter, origin: written.origin };
    },

    async get(key) {
      const outcome = await readKey(partition, key);
      if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
      return outcome.frame;
    },

    async first(prefix) {
      if (!(await mayHavePrefix(partition, prefix))) return undefined;
      const pages = cursorPages((after) => records.entries(partition, { prefix, after, limit: 1 }, 'QUORUM'));
      for await (const { frames } of pages) if (frames.length > 0) return frames[0];
      return undefined;
    },
  });
}
