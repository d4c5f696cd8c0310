/**
 * Stores the compare-and-set registers of idempotency keys (key-register.ts) in an internal partition. Concurrent
 * operations of the same kind are batched into shared requests.
 */

import { cursorPages, draftOf, MendlogError, putKey } from '@mendlog/core';
import { IDEMPOTENCY_PARTITION as partition } from '@mendlog/core/extensions';
import { LOCAL_CALLER } from '../../protocol/request-caller.js';
import type { GroupWriter } from '../../quorum/group-writer.js';
import type { RegisterStore } from '../../quorum/key-register.js';
import { coalescingRequests } from '../../quorum/request-coalescer.js';
import type { Uses } from '../../replica/extension-host.js';

interface RegisterStoreParts extends Uses<'runtime' | 'records' | 'coordinator' | 'survey'> {
  readonly writer: Pick<GroupWriter, 'writeJoined'>;
}

const TARGET = { partition, level: 'QUORUM' } as const;

export function registerStore({
  runtime,
  writer,
  records,
  coordinator,
  survey,
}: RegisterStoreParts): RegisterStore {
  const batched = <Result>(read: (keys: string[]) => Promise<readonly Result[]>) => {
    const submit = coalescingRequests<'QUORUM', string, Result>({
      runtime,
      bytesOf: (key) => key.length,
      execute: (_, keys) => read(keys),
    });
    return (key: string): Promise<Result> => submit(TARGET, key, LOCAL_CALLER);
  };
  const readKey = batched((keys) =>
    coordinator.readKeys(
      keys.map((key) => ({ partition, key: putKey(key) })),
      'QUORUM',
      { repair: 'blocking' },
    ),
  );
  const mayHavePrefix = batched((prefixes) => survey.mayHavePrefixes(partition, prefixes));

  return {
    async put(key, text) {
      const written = await writer.writeJoined(draftOf({ key, value: Buffer.from(text) }), TARGET);
      return { counter: written.firstCounter, origin: written.origin };
    },

    async get(key) {
      const outcome = await readKey(key);
      if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
      return outcome.frame;
    },

    async first(prefix) {
      if (!(await mayHavePrefix(prefix))) return undefined;
      const pages = cursorPages((after) => records.entries(partition, { prefix, after, limit: 1 }, 'QUORUM'));
      for await (const { frames } of pages) if (frames.length > 0) return frames[0];
      return undefined;
    },
  };
}
