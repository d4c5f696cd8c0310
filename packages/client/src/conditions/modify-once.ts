/**
 * One attempt of `partition.modify()`: reads the key, applies the function, and writes if the key is unchanged. The write
 * has an idempotency key, so that it is repeated after an unknown outcome.
 */
import { errorOfCall, MendlogError } from '@mendlog/core';
import { type AtomicWrite, modifiedValue, type WithKey } from '@mendlog/core/extensions';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { ReadRecord } from '../reads/record-decoder.ts';
import type { WriteResult } from '../writes/write-run.ts';

interface Modification<T, Result> {
  readonly partition: string;
  readonly key: string;
  readonly change: (value: T | undefined) => Result | PromiseLike<Result>;
  readonly signal: AbortSignal | undefined;
  readonly withKey: WithKey;
  get(): Promise<ReadRecord<T> | undefined>;
  write(write: AtomicWrite<Result>, idempotencyKey: string): Promise<WriteResult>;
}

/** Resolves to the write's conflict, if it has one, rather than rejects with it. */
export async function modifyOnce<T, Result>({
  partition,
  key,
  change,
  signal,
  withKey,
  get,
  write,
}: Modification<T, Result>): Promise<(WriteResult & { readonly value: Result }) | MendlogError> {
  const record = await get();
  // An abort ends the key's turn even if the function never settles.
  const value = modifiedValue(await untilAborted(signal, async () => await change(record?.value)));
  const put = { put: key, value, ifAbsent: record === undefined, ifVersion: record?.version };
  return await withKey(async (idempotencyKey) => {
    try {
      // @mutation modify-not-repeated
      const { version, id, acks } = await write(put, idempotencyKey);
      return { version, id, acks, value };
    } catch (thrown) {
      const error = thrown === signal?.reason ? thrown : errorOfCall(thrown, 'modify', partition);
      if (error instanceof MendlogError && error.code === 'CONFLICT') return error;
      throw error;
    }
  });
}
