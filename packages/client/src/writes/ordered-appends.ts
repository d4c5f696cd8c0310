/**
 * Keeps concurrent appends in call order. Each partition has one batch in flight; appends issued meanwhile
 * form the next. If an append has an unknown outcome or is rejected only for its version, it and all later
 * appends of the batch are rewritten. Each record thus gets a version higher than those of earlier calls, and
 * higher than any that the first attempt may have stored.
 */

import {
  type Draft,
  draftBytes,
  draftOf,
  LIMITS,
  MendlogError,
  newAppendKey,
  toMendlogError,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { isStaleVersion, isUnknown, pauseAfter, SENDS_MAX } from './append-retry.js';
import { BATCH_BYTES_TARGET } from './run-queue.js';
import type { WriteBatcher } from './write-batcher.js';
import type { WriteHow, WriteResult } from './write-run.js';

interface PendingAppend {
  readonly value: Uint8Array;
  readonly id: Uint8Array;
  readonly bytes: number;
  readonly how: WriteHow;
  readonly resolve: (result: WriteResult) => void;
  readonly reject: (error: MendlogError) => void;
  /** Set once an attempt may have been stored. */
  unknown: MendlogError | undefined;
}

export class OrderedAppends {
  readonly #runtime: Runtime;
  readonly #batcher: Pick<WriteBatcher, 'write'>;
  readonly #ready: () => Promise<void>;
  /** Partitions with queued or in-flight appends. */
  readonly #queues = new Map<string, PendingAppend[]>();
  #waitingBytes = 0;

  /** `ready` resolves once the nodes are known. Awaiting it before queueing could reorder the calls. */
  constructor(runtime: Runtime, batcher: Pick<WriteBatcher, 'write'>, ready: () => Promise<void>) {
    this.#runtime = runtime;
    this.#batcher = batcher;
    this.#ready = ready;
  }

  /** Rejects like any append, or with OVERLOADED if the queue is full, in which case nothing was sent. */
  append(partition: string, value: Uint8Array, how: WriteHow): Promise<WriteResult> {
    return new Promise((resolve, reject) => {
      const id = newAppendKey(this.#runtime, partition);
      const bytes = draftBytes(draftFor({ value, id }, 0));
      if (this.#waitingBytes + bytes > LIMITS.writeQueueBytesMax)
        throw new MendlogError('OVERLOADED', 'too many writes are waiting; await some before you send more');
      this.#waitingBytes += bytes;
      const append = { value, id, bytes, how, resolve, reject, unknown: undefined };
      const queue = this.#queues.get(partition);
      if (queue !== undefined) {
        queue.push(append);
        return;
      }
      const newQueue = [append];
      this.#queues.set(partition, newQueue);
      this.#runtime.setImmediate(() => void this.#sendAll(partition, newQueue));
    });
  }

  async #sendAll(partition: string, queue: PendingAppend[]): Promise<void> {
    while (queue.length > 0) {
      const failure = await this.#ready().then(() => undefined, toMendlogError);
      const batch = takeBatch(queue);
      for (const { bytes } of batch) this.#waitingBytes -= bytes;
      if (failure === undefined) await this.#send(partition, batch);
      else for (const { reject } of batch) reject(failure);
    }
    this.#queues.delete(partition);
  }

  /** Resolves when every append of the batch has settled. */
  async #send(partition: string, batch: PendingAppend[]): Promise<void> {
    let pending = batch;
    let lastId = 0;
    // Attempt 1 is skipped: it would complete an existing record, whose version may be lower than those being
    // rewritten. Later attempts rewrite any record that was not trimmed.
    for (let attempt = 0; pending.length > 0; attempt = Math.max(2, attempt + 1)) {
      const settled = await Promise.allSettled(
        pending.map((append) => {
          const how = attempt === 0 ? append.how : { ...append.how, isRetry: true };
          return this.#batcher.write(partition, draftFor(append, attempt), how);
        }),
      );
      // @mutation ordered-appends-not-verified
      const outcomes = rejectOutOfOrder(settled, lastId);
      const retryFrom =
        attempt >= SENDS_MAX ? -1 : outcomes.findIndex((outcome, i) => needsRetry(outcome, pending[i]));
      const ended = retryFrom === -1 ? pending.length : retryFrom;
      for (let i = 0; i < ended; i++) settle(pending[i] as PendingAppend, outcomes[i] as Outcome);
      for (let i = ended; i < pending.length; i++)
        noteUnknown(pending[i] as PendingAppend, outcomes[i] as Outcome);
      for (const outcome of outcomes.slice(0, ended))
        if (outcome.status === 'fulfilled') lastId = outcome.value.id;
      pending = pending.slice(ended);
      if (pending.length > 0) await pauseAfter(this.#runtime, attempt + 1);
    }
  }
}

type Outcome = PromiseSettledResult<WriteResult>;

/** The longest prefix that fits a batch; at least one. */
function takeBatch(queue: PendingAppend[]): PendingAppend[] {
  let bytes = 0;
  let count = 0;
  for (const append of queue) {
    const fits = bytes + append.bytes <= BATCH_BYTES_TARGET && count < LIMITS.batchRecordsMax;
    if (count > 0 && !fits) break;
    bytes += append.bytes;
    count++;
  }
  return queue.splice(0, count);
}

/**
 * A batch can be split between two nodes, as when a circuit breaker lets one write through, and then be reordered. A
 * retry of a record that was trimmed meanwhile returns its first version, which may be below `afterId`.
 */
function rejectOutOfOrder(outcomes: readonly Outcome[], afterId: number): Outcome[] {
  let lastId = afterId;
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') return outcome;
    if (outcome.value.id <= lastId) return { status: 'rejected', reason: outOfOrder() };
    lastId = outcome.value.id;
    return outcome;
  });
}

function outOfOrder(): MendlogError {
  const message = 'outcome unknown: the record is stored, but possibly before one that was appended earlier';
  return new MendlogError('WRITE_TIMEOUT', message);
}

function draftFor({ value, id }: Pick<PendingAppend, 'value' | 'id'>, attempt: number): Draft {
  return draftOf({ value, append: { id, attempt } });
}

/** Whether a retry could resolve the append's outcome. */
function needsRetry(outcome: Outcome, append: PendingAppend | undefined): boolean {
  if (outcome.status === 'fulfilled') return false;
  const error = toMendlogError(outcome.reason);
  return isUnknown(error) || isStaleVersion(error) || (append?.unknown !== undefined && error.retryable);
}

function settle({ resolve, reject, unknown }: PendingAppend, outcome: Outcome): void {
  if (outcome.status === 'fulfilled') resolve(outcome.value);
  else {
    const error = toMendlogError(outcome.reason);
    reject(isUnknown(error) ? error : (unknown ?? error));
  }
}

/** An append stored after one that is being retried would end up out of order, so it is retried too. */
function noteUnknown(append: PendingAppend, outcome: Outcome): void {
  if (outcome.status === 'fulfilled') {
    append.unknown = outOfOrder();
    return;
  }
  const error = toMendlogError(outcome.reason);
  if (isUnknown(error)) append.unknown = error;
}
