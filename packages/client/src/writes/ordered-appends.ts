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
import { type AppendSend, decideRetry, FIRST_SEND } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { type AppendRetries, DEFAULT_RETRIES, pauseAfter } from './resend-append.js';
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
  send: AppendSend;
}

/**
 * The initial retry state of an ordered append. Retries start at attempt 2, because attempt 1 would complete an
 * existing record, whose version may be lower than those being rewritten. Later attempts rewrite any record that was
 * not trimmed.
 */
const FIRST_ORDERED_SEND: AppendSend = { ...FIRST_SEND, retryAttempt: 2 };

/** The initial state of an append that another process may have sent. If that stored a record, the record stays. */
const RESUMED_SEND: AppendSend = { ...FIRST_SEND, attempt: 1, retryAttempt: 1 };

export interface OrderedHow extends WriteHow {
  /** The append key, if the caller keeps it. With `isRetry`, an earlier append may have used it. */
  readonly key?: Uint8Array;
}

export class OrderedAppends {
  readonly #runtime: Runtime;
  readonly #batcher: Pick<WriteBatcher, 'write'>;
  readonly #ready: () => Promise<void>;
  readonly #retries: AppendRetries;
  /** Partitions with queued or in-flight appends. */
  readonly #queues = new Map<string, PendingAppend[]>();
  #waitingBytes = 0;

  /** `ready` resolves once the nodes are known. Awaiting it before queueing could reorder the calls. */
  constructor(
    runtime: Runtime,
    batcher: Pick<WriteBatcher, 'write'>,
    { ready, retries = DEFAULT_RETRIES }: { ready: () => Promise<void>; retries?: AppendRetries },
  ) {
    this.#runtime = runtime;
    this.#batcher = batcher;
    this.#ready = ready;
    this.#retries = retries;
  }

  /** Rejects like any append, or with OVERLOADED if the queue is full, in which case nothing was sent. */
  append(partition: string, value: Uint8Array, how: OrderedHow): Promise<WriteResult> {
    return new Promise((resolve, reject) => {
      const id = how.key ?? newAppendKey(this.#runtime, partition);
      const bytes = draftBytes(draftFor({ value, id }, 0));
      if (this.#waitingBytes + bytes > LIMITS.writeQueueBytesMax)
        throw new MendlogError('OVERLOADED', 'too many writes are waiting; await some before you send more');
      this.#waitingBytes += bytes;
      const send = how.isRetry === true ? RESUMED_SEND : FIRST_ORDERED_SEND;
      const append = { value, id, bytes, how, resolve, reject, send };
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
    for (let sends = 1; pending.length > 0; sends++) {
      // Using one attempt number for all appends keeps them in one request.
      const attempt = pending.reduce((highest, { send }) => Math.max(highest, send.attempt), 0);
      const settled = await Promise.allSettled(
        pending.map((append) => {
          const how = attempt === 0 ? append.how : { ...append.how, isRetry: true };
          return this.#batcher.write(partition, draftFor(append, attempt), how);
        }),
      );
      // @mutation ordered-appends-not-verified
      const outcomes = rejectOutOfOrder(settled, lastId);
      const ended = this.#settlePrefix(pending, outcomes, attempt);
      for (const outcome of outcomes.slice(0, ended))
        if (outcome.status === 'fulfilled') lastId = outcome.value.id;
      pending = pending.slice(ended);
      // Rewriting a batch is costly, so the pauses grow faster than those of a single append.
      const pause = { backoff: this.#retries.backoff, failures: sends === 1 ? 1 : sends + 1 };
      if (pending.length > 0) await pauseAfter(this.#runtime, pause);
    }
  }

  /** Settles the appends before the first that is retried, and returns their number. The rest are sent again. */
  #settlePrefix(appends: readonly PendingAppend[], outcomes: readonly Outcome[], attempt: number): number {
    let ended = 0;
    for (const [i, append] of appends.entries()) {
      const outcome = outcomes[i] as Outcome;
      if (i === ended && outcome.status === 'fulfilled') {
        append.resolve(outcome.value);
        ended++;
        continue;
      }
      // An append stored after one that is being retried would end up out of order.
      const error = outcome.status === 'fulfilled' ? outOfOrder() : toMendlogError(outcome.reason);
      const decision = decideRetry(error, { ...append.send, attempt }, this.#retries.budgetAfter(error));
      append.send = decision.next;
      if (i > ended || decision.action === 'retry') continue;
      append.reject(decision.error);
      ended++;
    }
    return ended;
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
 * Turns each success whose counter is not above the previous one, starting from `afterId`, into a failure. There are
 * two causes. A batch can be split between two nodes, as when a circuit breaker lets one write through, and then be
 * reordered. And a retry of a record that was trimmed meanwhile returns its first version.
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
