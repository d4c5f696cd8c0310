/** Sends appends that have an idempotency key. The cluster recognizes a repeated one, so any node may get a retry. */

import { createHash } from 'node:crypto';
import { formatVersion, LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { isOutcomeUnknown, type RetryPolicy, sendWithRetries } from '@mendlog/core/quorum';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { atIterationEnd, type Batch, type Results, SharedCalls } from '@mendlog/transport/shared-calls';
import { mayWorkElsewhere, type NodeConnection, type NodePool } from '../connections/node-pool.ts';
import { type AppendRetries, retryPolicyOf } from './append-retries.ts';
import type { SeenCounters } from './seen-counters.ts';
import { withRepeat } from './settled-writes.ts';
import type { WriteHow, WriteResult } from './write-run.ts';

type AppendOnce = NodeConnection['call']['batches']['appendOnce']['mutate'];
type Input = Parameters<AppendOnce>[0];
type Written = Awaited<ReturnType<AppendOnce>>;

interface KeyedAppend extends Pick<WriteHow, 'level' | 'signal'> {
  readonly partition: string;
  readonly key: string;
  readonly value: Uint8Array;
  readonly batchHash?: string | undefined;
}

interface Acknowledged {
  readonly result: WriteResult;
  readonly isSameBatch: boolean;
}

interface Waiting {
  readonly append: KeyedAppend;
  resolve(): void;
  reject(error: MendlogError): void;
}

/** The limits on appends in flight. The limit is lower for an append that needs its own request, which costs more. */
const IN_FLIGHT_MAX = { batched: 1024, alone: 128 };
/** The bytes that an append counts toward the queue limit, in addition to its value. */
const APPEND_BYTES = 1024;

export class KeyedAppends {
  readonly #pool: NodePool;
  readonly #seen: SeenCounters;
  readonly #retries: RetryPolicy;
  /** The small appends that go to the same node in one event-loop iteration share a request. */
  readonly #calls: SharedCalls<Input, Written, NodeConnection>;
  readonly #waiting: Waiting[] = [];
  #inFlight = 0;
  #acknowledged = 0;
  #bytes = 0;

  constructor(pool: NodePool, seen: SeenCounters, retries: AppendRetries) {
    this.#pool = pool;
    this.#calls = new SharedCalls({
      itemsMax: LIMITS.keyedAppendsMax,
      untilDue: atIterationEnd(pool.runtime),
    });
    this.#seen = seen;
    this.#retries = retryPolicyOf(pool.runtime, retries);
  }

  async append(append: KeyedAppend): Promise<WriteResult> {
    return (await this.#queued(append)).result;
  }

  /**
   * Appends values that each have an idempotency key. The first append registers a hash of all the values, and the
   * others wait for it, so a batch that conflicts stores nothing. If the first key was already used without that hash,
   * the appends are sent one at a time, up to the first unused key.
   */
  appendAll(given: readonly (KeyedAppend | MendlogError)[]): Promise<WriteResult>[] {
    // A batch with an invalid value has no hash to compare, so none of it is sent.
    const cause = given.find((append) => append instanceof MendlogError);
    if (cause !== undefined) {
      const why = `not sent, because of the value at index ${given.indexOf(cause)}: ${cause.message}`;
      const unsent = new MendlogError(cause.code, why, { cause });
      return given.map((append) => Promise.reject(append instanceof MendlogError ? append : unsent));
    }
    const appends = given as readonly KeyedAppend[];
    const batchHash = batchHashOf(appends);
    let mayConflict = Promise.resolve(true);
    return appends.map(async (append, i) => {
      const sending = mayConflict.then(() =>
        untilAborted(append.signal, () => this.#queued(i === 0 ? { ...append, batchHash } : append)),
      );
      mayConflict = mayConflict.then(
        (may) => may && sending.then(({ result, isSameBatch }) => result.isRepeat === true && !isSameBatch),
      );
      return (await Promise.all([sending, mayConflict]))[0].result;
    });
  }

  async #queued(append: KeyedAppend): Promise<Acknowledged> {
    const bytes = APPEND_BYTES + append.value.length;
    if (this.#bytes + bytes > LIMITS.writeQueueBytesMax)
      return await this.#pool.rejectLater(
        new MendlogError('OVERLOADED', 'too many appends are waiting; await some before you send more'),
      );
    this.#bytes += bytes;
    try {
      if (this.#waiting.length === 0 && this.#hasSlotFor(append)) this.#inFlight++;
      else await new Promise<void>((resolve, reject) => this.#waiting.push({ append, resolve, reject }));
      return await this.#inSlot(append);
    } finally {
      this.#bytes -= bytes;
    }
  }

  async #inSlot(append: KeyedAppend): Promise<Acknowledged> {
    const before = this.#acknowledged;
    try {
      const written = await this.#retried(append);
      const { firstCounter: id, origin, acks, isSameBatch = false } = written;
      this.#seen.note(append.partition, id);
      this.#acknowledged++;
      const result = withRepeat({ version: formatVersion({ counter: id, origin }), id, acks }, written);
      return { result, isSameBatch };
    } catch (thrown) {
      if (this.#acknowledged === before && !append.signal?.aborted && isOutage(toMendlogError(thrown)))
        this.#rejectWaiting(append.partition, thrown);
      throw thrown;
    } finally {
      this.#inFlight--;
      for (; this.#waiting[0] !== undefined && this.#hasSlotFor(this.#waiting[0].append); this.#inFlight++)
        this.#waiting.shift()?.resolve();
    }
  }

  #hasSlotFor(append: KeyedAppend): boolean {
    return this.#inFlight < IN_FLIGHT_MAX[this.#isBatched(append) ? 'batched' : 'alone'];
  }

  /** Whether an append can share a request. One with a signal gets its own request, so that it can be cancelled. */
  #isBatched({ value, signal }: KeyedAppend): boolean {
    return signal === undefined && value.length <= LIMITS.keyedValueBytesMax;
  }

  /**
   * Rejects the waiting appends of a partition. They would otherwise time out one after another, which can take hours.
   */
  #rejectWaiting(partition: string, cause: unknown): void {
    const why = `earlier appends to ${partition} have timed out, and this one was not sent`;
    const error = new MendlogError('UNAVAILABLE', why, { cause });
    for (const waiting of this.#waiting.splice(0)) {
      if (waiting.append.partition === partition) waiting.reject(error);
      else this.#waiting.push(waiting);
    }
  }

  #retried(append: KeyedAppend): Promise<Written> {
    const { partition, key, value, batchHash, level, signal } = append;
    const input = { partition, key, values: [value], batchHash, consistency: level };
    const sendTo = (connection: NodeConnection) =>
      this.#isBatched(append)
        ? this.#calls.submit(connection, input, sendBatch)
        : connection.call.batches.appendOnce.mutate(input, { signal });
    return sendWithRetries(
      this.#retries,
      () => this.#pool.request(partition, sendTo, mayWorkElsewhere),
      signal,
    );
  }
}

async function sendBatch(appends: Batch<Input>, { call }: NodeConnection): Promise<Results<Written>> {
  if (appends.length === 1) return [await call.batches.appendOnce.mutate(appends[0])];
  const outcomes = await call.batches.appendEachOnce.mutate({ appends });
  return outcomes.map((outcome) =>
    outcome.ok ? outcome : Promise.reject(MendlogError.fromShape(outcome.error)),
  );
}

function isOutage(error: MendlogError): boolean {
  return isOutcomeUnknown(error) || error.code === 'READ_TIMEOUT' || error.code === 'UNREACHABLE';
}

function batchHashOf(appends: readonly KeyedAppend[]): string {
  const hash = createHash('sha256');
  for (const { value } of appends) hash.update(`${value.length}:`).update(value);
  return hash.digest().toString('base64url', 0, 18);
}
