/**
 * Stores the compare-and-set registers of idempotency keys (compare-and-set-register.ts) in internal partitions. Concurrent
 * operations of the same kind are batched into shared requests.
 */

import { cursorPages, type Draft, draftBytes, draftOf, LIMITS, MendlogError, putKey } from '@mendlog/core';
import { IDEMPOTENCY_PARTITION } from '@mendlog/core/extensions';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import type { SharedRounds } from '../../common/shared-rounds.ts';
import type { WrittenGroup } from '../../protocol/record-service.ts';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type { RegisterStore } from '../../quorum/compare-and-set-register.ts';
import type { GroupWriter } from '../../quorum/group-writer.ts';
import { coalescingRequests } from '../../quorum/request-coalescer.ts';
import type { Uses } from '../../replica/extension-host.ts';

interface RegisterStoreParts extends Uses<'runtime' | 'records' | 'keyReads' | 'survey'> {
  readonly writer: Pick<GroupWriter, 'write'>;
  readonly rounds: SharedRounds;
}

export interface KeyRegisters extends RegisterStore {
  /** Puts all drafts or none. */
  putAll(drafts: readonly Draft[]): Promise<WrittenGroup>;
  /** False only if no key begins with the prefix. */
  mayHave(prefix: string): Promise<boolean>;
}

const WRITE = { level: 'QUORUM', caller: LOCAL_CALLER, isRetried: true } as const;

/** Returns a function that gives the store in a partition. */
export function registerStores(parts: RegisterStoreParts): (partition: string) => KeyRegisters {
  const { runtime, writer, records, keyReads, survey, rounds } = parts;
  // A companion has only one writer, which makes its own batches.
  const inRound = <Result>(partition: string, kind: 'read' | 'write', step: () => Promise<Result>) =>
    partition === IDEMPOTENCY_PARTITION ? rounds.join(kind, step) : step();
  const batched = <Result>(read: (partition: string, keys: string[]) => Promise<readonly Result[]>) => {
    const submit = coalescingRequests<'QUORUM', string, Result>({
      runtime,
      bytesOf: (key) => key.length,
      execute: ({ partition }, keys) => read(partition, keys),
    });
    return (partition: string, key: string): Promise<Result> =>
      inRound(partition, 'read', () => submit({ partition, level: 'QUORUM' }, key, LOCAL_CALLER));
  };
  const readKey = batched((partition, keys) =>
    keyReads.read(
      keys.map((key) => ({ partition, key: putKey(key) })),
      'QUORUM',
      { repair: 'blocking' },
    ),
  );
  const mayHavePrefix = batched((partition, prefixes) => survey.mayHavePrefixes(partition, prefixes));
  const puts = new SharedCalls<readonly Draft[], WrittenGroup, string>({ loadOf });
  const writeAll = async (lists: readonly (readonly Draft[])[], partition: string) => {
    const written = await writer.write(lists.flat(), { ...WRITE, partition });
    let end = written.firstCounter;
    return lists.map(({ length }) => {
      end += length;
      return { ...written, firstCounter: end - length };
    });
  };
  const putAll = (partition: string, drafts: readonly Draft[]) =>
    inRound(partition, 'write', () => puts.submit(partition, drafts, writeAll));

  return (partition) => ({
    putAll: (drafts) => putAll(partition, drafts),
    mayHave: (prefix) => mayHavePrefix(partition, prefix),

    async put(key, text) {
      const { firstCounter, origin } = await putAll(partition, [draftOf({ key, value: Buffer.from(text) })]);
      return { counter: firstCounter, origin };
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

function loadOf(drafts: readonly Draft[]): number {
  const bytes = drafts.reduce((sum, draft) => sum + draftBytes(draft), 0);
  return Math.max(bytes / LIMITS.batchBytesTarget, drafts.length / LIMITS.rangesMax);
}
