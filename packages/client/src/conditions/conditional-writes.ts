/**
 * Sends writes that are stored all or none to serial partitions. After an unknown outcome, a write is repeated only if
 * the owner can recognize it: by its idempotency key, or because it consists of appends.
 */
import {
  type Draft,
  draftBytes,
  draftHasPutKey,
  draftsOfAttempt,
  formatVersion,
  LIMITS,
  MendlogError,
  parseRecordId,
  toMendlogError,
} from '@mendlog/core';
import { type AtomicDrafts, bytesInBatch, SERIAL_BATCH_BYTES_MAX } from '@mendlog/core/extensions';
import { decideRetry, FIRST_SEND, isOutcomeUnknown, type RetryPolicy } from '@mendlog/core/quorum';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { type AppendRetries, retryPolicyOf } from '../writes/retry-limits-and-backoff.ts';
import { withRepeat } from '../writes/settled-writes.ts';
import type { WriteBatcher } from '../writes/write-batcher.ts';
import { isOrdered, type WriteHow, type WriteResult } from '../writes/write-run.ts';

export interface ConditionalRequest extends AtomicDrafts, Pick<WriteHow, 'level' | 'signal'> {
  readonly partition: string;
  readonly idempotencyKey?: string | undefined;
}

export class ConditionalWrites {
  readonly #pool: NodePool;
  readonly #batcher: WriteBatcher;
  readonly #retries: RetryPolicy;

  constructor(pool: NodePool, batcher: WriteBatcher, retries: AppendRetries) {
    this.#pool = pool;
    this.#batcher = batcher;
    this.#retries = retryPolicyOf(pool.runtime, retries);
  }

  head(partition: string, signal: AbortSignal | undefined): Promise<number> {
    const send = ({ call }: NodeConnection) => call.batches.head.query({ partition }, { signal });
    return this.#pool.read(partition, send, signal);
  }

  /** Queues the write before it returns, so that it keeps its place among the partition's writes. Resolves to the result of each draft. */
  async write(request: ConditionalRequest): Promise<WriteResult[]> {
    if (isOrdered(request) && !request.drafts.some(draftHasPutKey))
      return await this.#sendOnce(request, request.drafts, undefined);
    const abandonLater: (() => void)[] = [];
    try {
      return await this.#sendUntilKnown(request, abandonLater);
    } catch (thrown) {
      for (const abandon of abandonLater) abandon();
      throw thrown;
    }
  }

  async #sendUntilKnown(request: ConditionalRequest, abandonLater: (() => void)[]): Promise<WriteResult[]> {
    const { drafts, idempotencyKey, signal } = request;
    const areAppends = !drafts.some(draftHasPutKey);
    const attemptsMax = areAppends || idempotencyKey !== undefined ? Number.POSITIVE_INFINITY : 1;
    const { runtime, timeoutMs } = this.#pool;
    /** The time after which no node starts any of the sends with an unknown outcome. */
    let expiryMs = Number.NEGATIVE_INFINITY;
    for (let send = FIRST_SEND; ;) {
      signal?.throwIfAborted();
      const isLastSend = runtime.now() >= expiryMs;
      try {
        const sent = areAppends ? draftsOfAttempt(drafts, send.attempt) : drafts;
        return await this.#sendOnce(request, sent, idempotencyKey === undefined ? undefined : abandonLater);
      } catch (thrown) {
        const error = toMendlogError(thrown);
        if (error.code === 'CONFLICT') {
          // No earlier send is stored, but one that is still on its way could find the condition true again.
          // @mutation conflict-hides-late-send
          if (isLastSend || staysFalse(request, error)) throw error;
          await runtime.pause(Math.max(0, expiryMs - runtime.now()));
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

  async #sendOnce(
    request: ConditionalRequest,
    drafts: readonly Draft[],
    abandonLater: WriteHow['abandonLater'],
  ): Promise<WriteResult[]> {
    const { partition, conditions, ifHead, idempotencyKey, level, signal } = request;
    // Options that are not set would be sent too, and both sides would pay for their names.
    const atomic = {
      ...(conditions !== undefined && { conditions }),
      ...(ifHead !== undefined && { ifHead }),
      ...(idempotencyKey !== undefined && { idempotencyKey }),
    };
    const how = { level, order: undefined, isSerial: true, signal, abandonLater, atomic };
    const first = await this.#batcher.writeWhole(partition, drafts, how);
    const { origin = '' } = parseRecordId(first.version);
    const repeat = idempotencyKey === undefined ? {} : first;
    return drafts.map((_, i) => {
      const id = first.id + i;
      return withRepeat({ version: formatVersion({ counter: id, origin }), id, acks: first.acks }, repeat);
    });
  }
}

/** Whether the condition that a conflict names can never hold again, because heads and versions only rise. */
function staysFalse({ ifHead, conditions }: AtomicDrafts, { details }: MendlogError): boolean {
  if (typeof details.head === 'number') return details.head > (ifHead ?? 0);
  const expected = conditions?.find(({ index }) => index === details.index)?.expected;
  return details.version !== undefined && Array.isArray(expected);
}

/** Returns the bytes of a write's drafts. Throws TOO_LARGE if the owner cannot take it. */
export function checkedSize({ drafts, conditions = [], ...write }: ConditionalRequest): number {
  const { batchRecordsMax, conditionsMax, valueBytesMax } = LIMITS;
  const bytes = { length: drafts.reduce((sum, draft) => sum + draftBytes(draft), 0) };
  if (
    drafts.length <= batchRecordsMax &&
    conditions.length <= conditionsMax &&
    bytesInBatch({ ...write, bytes, ends: drafts }) <= SERIAL_BATCH_BYTES_MAX
  )
    return bytes.length;
  throw new MendlogError(
    'TOO_LARGE',
    `one write to a serial partition takes up to ${batchRecordsMax} records, ${conditionsMax} conditions and just under ${valueBytesMax} bytes`,
  );
}
