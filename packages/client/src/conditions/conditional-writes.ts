/**
 * Sends writes that are stored all or none to serial partitions. After an unknown outcome, a write is repeated only if
 * the owner can recognize it: by its idempotency key, or because it consists of appends.
 */
import {
  draftHasPutKey,
  draftsOfAttempt,
  formatVersion,
  LIMITS,
  MendlogError,
  toMendlogError,
} from '@mendlog/core';
import type { AtomicDrafts } from '@mendlog/core/extensions';
import { decideRetry, FIRST_SEND, isOutcomeUnknown, type RetryPolicy } from '@mendlog/core/quorum';
import { mayWorkElsewhere, type NodeConnection, type NodePool } from '../connections/node-pool.js';
import type { HeadLimits } from '../writes/head-limits.js';
import { type AppendRetries, retryPolicyOf } from '../writes/resend-append.js';
import type { SeenCounters } from '../writes/seen-counters.js';
import { withRepeat } from '../writes/settled-writes.js';
import type { WriteHow, WriteResult } from '../writes/write-run.js';
import { bytesOf, ConditionalCalls, type WireWrite } from './conditional-calls.js';
import { WriteBounds } from './write-bounds.js';

export interface ConditionalRequest extends AtomicDrafts, Pick<WriteHow, 'level' | 'signal'> {
  readonly partition: string;
  readonly idempotencyKey?: string | undefined;
}

interface SharedParts {
  readonly seen: SeenCounters;
  readonly retries: AppendRetries;
  readonly limits: HeadLimits;
}

/** The bytes that a write counts toward the queue limit, in addition to its records. */
const WRITE_BYTES = 1024;

export class ConditionalWrites {
  readonly #pool: NodePool;
  readonly #seen: SeenCounters;
  readonly #retries: RetryPolicy;
  readonly #limits: HeadLimits;
  readonly #calls: ConditionalCalls;
  #bytes = 0;

  constructor(pool: NodePool, { seen, retries, limits }: SharedParts) {
    this.#limits = limits;
    this.#pool = pool;
    this.#seen = seen;
    this.#retries = retryPolicyOf(pool.runtime, retries);
    this.#calls = new ConditionalCalls(pool.runtime);
  }

  /** Resolves to the result of each draft. */
  async write(request: ConditionalRequest): Promise<WriteResult[]> {
    checkSize(request);
    const bytes = WRITE_BYTES + bytesOf(request);
    if (this.#bytes + bytes > LIMITS.writeQueueBytesMax)
      return await this.#pool.rejectLater(
        new MendlogError('OVERLOADED', 'too many writes are waiting; await some before you send more'),
      );
    this.#bytes += bytes;
    const bounds = new WriteBounds(request, this.#limits, this.#seen);
    const abandon = (): void => bounds.abandon();
    request.signal?.addEventListener('abort', abandon);
    try {
      return await this.#retried(request, bounds);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      if (isOutcomeUnknown(error) || error.code === 'CLOSED') abandon();
      throw thrown;
    } finally {
      request.signal?.removeEventListener('abort', abandon);
      this.#bytes -= bytes;
    }
  }

  head(partition: string, signal: AbortSignal | undefined): Promise<number> {
    const send = ({ call }: NodeConnection) => call.batches.head.query({ partition }, { signal });
    return this.#pool.read(partition, send, signal);
  }

  async #retried(request: ConditionalRequest, bounds: WriteBounds): Promise<WriteResult[]> {
    const { partition, drafts, idempotencyKey, signal } = request;
    const areAppends = !drafts.some(draftHasPutKey);
    const attemptsMax = areAppends || idempotencyKey !== undefined ? Number.POSITIVE_INFINITY : 1;
    const { runtime, timeoutMs } = this.#pool;
    /** The time after which no node starts any of the sends with an unknown outcome. */
    let expiryMs = Number.NEGATIVE_INFINITY;
    for (let send = FIRST_SEND; ; ) {
      signal?.throwIfAborted();
      const { floor, headMax } = bounds.next();
      const group = { partition, drafts: areAppends ? draftsOfAttempt(drafts, send.attempt) : drafts, floor };
      const isLastSend = runtime.now() >= expiryMs;
      try {
        return await this.#sendOnce({ group, how: wireOptions(request, headMax) }, signal);
      } catch (thrown) {
        const error = toMendlogError(thrown);
        if (bounds.isOutdatedBy(error)) continue;
        if (error.code === 'CONFLICT') {
          // No earlier send is stored, but one that is still on its way could find the condition true again.
          // @mutation conflict-hides-late-send
          if (isLastSend || staysFalse(request, error)) throw error;
          await new Promise<void>((resolve) =>
            runtime.setTimeout(resolve, Math.max(0, expiryMs - runtime.now())),
          );
          continue;
        }
        if (isOutcomeUnknown(error)) expiryMs = runtime.now() + timeoutMs;
        const decision = decideRetry(error, send, { ...this.#retries.budgetAfter(error), attemptsMax });
        if (decision.action !== 'retry') throw decision.error;
        await this.#retries.pause(send.sends, error);
        send = decision.next;
      }
    }
  }

  async #sendOnce(write: WireWrite, signal: AbortSignal | undefined): Promise<WriteResult[]> {
    const { partition, drafts } = write.group;
    const sendTo = async (connection: NodeConnection) => {
      const outcome = await this.#calls.send(connection, write, signal);
      if (outcome.ok) return outcome;
      throw MendlogError.fromShape(outcome.error);
    };
    const written = await this.#pool.request(partition, sendTo, mayWorkElsewhere);
    const { firstCounter, origin, acks } = written;
    this.#seen.note(partition, firstCounter + drafts.length - 1);
    const repeat = write.how.idempotencyKey === undefined ? {} : written;
    return drafts.map((_, i) => {
      const id = firstCounter + i;
      return withRepeat({ version: formatVersion({ counter: id, origin }), id, acks }, repeat);
    });
  }
}

/** The options that are set. Unset ones would be sent too, and both sides would pay for their names. */
function wireOptions(request: ConditionalRequest, headMax: number | undefined): WireWrite['how'] {
  const { conditions, ifHead, idempotencyKey, level } = request;
  const how: { -readonly [Name in keyof WireWrite['how']]: WireWrite['how'][Name] } = {};
  if (conditions !== undefined) how.conditions = conditions;
  if (ifHead !== undefined) how.ifHead = ifHead;
  if (headMax !== undefined) how.headMax = headMax;
  if (idempotencyKey !== undefined) how.idempotencyKey = idempotencyKey;
  if (level !== undefined) how.consistency = level;
  return how;
}

/** Whether the condition that a conflict names can never hold again, because heads and versions only rise. */
function staysFalse({ ifHead, conditions }: AtomicDrafts, { details }: MendlogError): boolean {
  if (typeof details.head === 'number') return details.head > (ifHead ?? 0);
  const expected = conditions?.find(({ index }) => index === details.index)?.expected;
  return details.version !== undefined && Array.isArray(expected);
}

/** Throws TOO_LARGE for a write that no call can carry. The owner checks its exact size. */
function checkSize(request: ConditionalRequest): void {
  const { batchRecordsMax, conditionsMax, valueBytesMax } = LIMITS;
  const { drafts, conditions = [] } = request;
  if (
    drafts.length <= batchRecordsMax &&
    conditions.length <= conditionsMax &&
    bytesOf(request) <= valueBytesMax
  )
    return;
  throw new MendlogError(
    'TOO_LARGE',
    `one write to a serial partition takes up to ${batchRecordsMax} records, ${conditionsMax} conditions and just under ${valueBytesMax} bytes`,
  );
}
