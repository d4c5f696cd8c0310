/**
 * Writes groups of records for callers that have no append keys of their own, such as HTTP senders. Appends
 * get their keys here, and a group whose outcome is unknown is settled, or sent again under the same keys, so that
 * one copy remains (core/src/quorum/retries/write-retry-rule.ts).
 */

import {
  type Backoff,
  backoffMs,
  type Draft,
  decodePacked,
  draftBytes,
  draftOf,
  draftsOfAttempt,
  type ErrorCode,
  encodeDrafts,
  LIMITS,
  MendlogError,
  newAppendDrafts,
  type PackedGroup,
  toMendlogError,
} from '@mendlog/core';
import {
  type AppendBudget,
  isMissing,
  type RetryPolicy,
  sendWithRetries,
  type WriteLevel,
} from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { RecordService, WrittenGroup } from '../protocol/record-service.ts';
import type { RequestCaller } from '../protocol/request-caller.ts';
import { LOCAL_CALLER } from '../protocol/request-caller.ts';
import { type CoalescingKey, coalescingRequests, type SubmitRequest } from './request-coalescer.ts';

export interface GroupOptions {
  readonly partition: string;
  readonly level: WriteLevel | undefined;
  readonly caller: RequestCaller;
  /**
   * Whether to retry OVERLOADED too. Given that error, a log sender would drop its request body, or resend the part
   * that is already stored.
   */
  readonly waitsForCapacity?: boolean;
  /** See `WriteOptions.isRetried`. */
  readonly isRetried?: boolean;
  readonly bounds?: Bounds | undefined;
  /** See `WriteOptions.settles`. */
  readonly settles?: boolean;
}

/** The floor and the head limit of a group (core/src/quorum/writes/head-limit.ts). */
export interface Bounds {
  readonly floor: number;
  readonly headMax: number;
}

export function groupsOf(partition: string, drafts: readonly Draft[], bounds?: Bounds): PackedGroup[] {
  const groups = decodePacked(encodeDrafts([{ partition, drafts, floor: bounds?.floor ?? 0 }]));
  return bounds === undefined ? groups : groups.map((group) => ({ ...group, headMax: bounds.headMax }));
}

export const SENDS_MAX = 8;
/** No attempt starts later than this after the first. Common senders give up after 10 s. */
const RETRY_WINDOW_MS = 6000;
/** Batches of more records than this count as large, and only a few per partition are in flight at once. */
const SMALL_BATCH_RECORDS = 256;
const BATCH_WAIT_MS_MAX = 10_000;
const PAUSE: Backoff = { firstMs: 50, maxMs: 1000 };
/** The error codes after which nothing was stored, and a retry goes to another coordinator. */
const TRANSIENT: readonly ErrorCode[] = ['UNREACHABLE', 'CLOSED'];

export class GroupWriter {
  readonly #runtime: Runtime;
  readonly #service: Pick<RecordService, 'write' | 'isStandalone'>;
  /** For each partition, promises that resolve when its latest large batches have finished. */
  readonly #batches = new Map<string, Promise<unknown>[]>();
  readonly #joined: SubmitRequest<WriteLevel, Draft, WrittenGroup>;

  constructor(runtime: Runtime, service: Pick<RecordService, 'write' | 'isStandalone'>) {
    this.#runtime = runtime;
    this.#service = service;
    this.#joined = coalescingRequests({
      runtime,
      bytesOf: draftBytes,
      execute: async (target, drafts, caller) => {
        const written = await this.write(drafts, { ...target, caller, isRetried: true });
        return drafts.map((_, i) => ({ ...written, firstCounter: written.firstCounter + i }));
      },
    });
  }

  /**
   * Writes a put, or the first attempt of an append, in one group with the other such writes to the same partition and
   * level in this event-loop iteration. The caller must recover from an unknown outcome.
   */
  writeJoined(draft: Draft, target: CoalescingKey<WriteLevel>): Promise<WrittenGroup> {
    return this.#joined(target, draft, LOCAL_CALLER);
  }

  /** Writes all drafts or none, in one attempt. */
  async write(drafts: readonly Draft[], options: GroupOptions): Promise<WrittenGroup> {
    const { partition, level, caller, isRetried, bounds, settles } = options;
    const groups = groupsOf(partition, drafts, bounds);
    const [outcome] = await this.#service.write(
      groups,
      { level, mayShareCall: !settles, isRetried, settles },
      caller,
    );
    if (outcome === undefined) throw new MendlogError('INTERNAL', 'a write had no outcome');
    if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
    return outcome;
  }

  /**
   * Like append(), but limits a partition's large batches in flight to the number that its coordinator commits at once.
   * If the coordinator died, any more would all have an unknown outcome and be retried, and an append key is slow to
   * index once later keys have been stored.
   */
  appendBatch(values: readonly Uint8Array[], options: GroupOptions): Promise<WrittenGroup> {
    if (values.length <= SMALL_BATCH_RECORDS || this.#service.isStandalone)
      return this.append(values, options);
    const { partition } = options;
    const latest = this.#batches.get(partition) ?? [];
    const endMs = this.#runtime.now() + BATCH_WAIT_MS_MAX;
    const written = Promise.resolve(latest.length < LIMITS.groupCommitsMax ? undefined : latest.shift()).then(
      () => {
        if (this.#runtime.now() < endMs) return this.append(values, options);
        throw new MendlogError('OVERLOADED', `too many batches are waiting for ${partition}; retry later`);
      },
    );
    const ended = Promise.allSettled([written, ...latest]).then(() => {
      if (latest.at(-1) === ended) this.#batches.delete(partition);
    });
    latest.push(ended);
    this.#batches.set(partition, latest);
    return written;
  }

  /**
   * Appends all values or none, with retries. If it rejects with WRITE_TIMEOUT, CONNECTION_LOST or INTERNAL, the
   * outcome is unknown.
   */
  async append(values: readonly Uint8Array[], options: GroupOptions): Promise<WrittenGroup> {
    const runtime = this.#runtime;
    // Append keys cost disk space, and a single node needs none: no other node can fail and force a retry.
    const hasKeys = !this.#service.isStandalone;
    const first = hasKeys
      ? newAppendDrafts(runtime, options.partition, values)
      : values.map((value) => draftOf({ value }));
    const budget: AppendBudget = {
      sendsMax: SENDS_MAX,
      attemptsMax: hasKeys ? SENDS_MAX : 1,
      waitsOut: (refusal) => isTransient(refusal, options),
      maySkipLookup: true,
    };
    let sent = 0;
    return await sendWithRetries(retriesFor(runtime, options.caller, budget), async ({ attempt }) => {
      try {
        if (attempt > sent)
          return await this.write(draftsOfAttempt(first, sent), { ...options, settles: true });
      } catch (thrown) {
        if (!isMissing(toMendlogError(thrown))) throw thrown;
      }
      sent = attempt;
      return await this.write(draftsOfAttempt(first, attempt), options);
    });
  }
}

/** Retries within the budget, until the caller cancels or the retry window, which starts now, ends. */
export function retriesFor(runtime: Runtime, caller: RequestCaller, budget: AppendBudget): RetryPolicy {
  const endMs = runtime.now() + RETRY_WINDOW_MS;
  return {
    budgetAfter: () => ({ ...budget, isExpired: runtime.now() >= endMs || caller.isCancelled }),
    pause: (failures) => runtime.pause(backoffMs(PAUSE, failures, runtime.random())),
  };
}

/** Whether a refused write is worth retrying, because the cause is likely to pass within moments. */
export function isTransient(
  { code, details }: MendlogError,
  { waitsForCapacity = false }: Pick<GroupOptions, 'waitsForCapacity'>,
): boolean {
  if (code === 'OVERLOADED') return waitsForCapacity;
  if (code !== 'UNAVAILABLE') return TRANSIENT.includes(code);
  // The error of a failed counter round lists the recovering replicas in `withoutVote`. If there are none, the round
  // failed only because a response was missing, which is worth a retry.
  const { withoutVote, missing } = details;
  return Array.isArray(withoutVote) ? withoutVote.length === 0 : missing === undefined;
}
