/**
 * Batches requests for the same partition and consistency level that arrive in one event-loop iteration into
 * one coordinator message, one commit and one metrics update. Partitions do not wait for each other.
 *
 * A commit costs the replicas as much as about a hundred records. So while a large batch of writes is in flight, the next
 * one stays open until it is as large, much as in Nagle's algorithm (RFC 896).
 */

import { LIMITS, toMendlogError } from '@mendlog/core';
import { levelText, requestAbandoned, type WriteLevel } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import {
  atIterationEnd,
  type Batch,
  type Results,
  SharedCalls,
  sendEachAlone,
  sendInParts,
} from '@mendlog/transport/shared-calls';
import { combinedCaller, type RequestCaller } from '../protocol/request-caller.ts';

export interface CoalescingKey<Level extends WriteLevel> {
  readonly partition: string;
  readonly level: Level | undefined;
}

interface Request<Level extends WriteLevel, Item> {
  readonly of: CoalescingKey<Level>;
  readonly item: Item;
  readonly caller: RequestCaller;
}

interface CoalescingOptions<Level extends WriteLevel, Item, Result> {
  readonly runtime: Runtime;
  readonly execute: (
    of: CoalescingKey<Level>,
    items: Item[],
    caller: RequestCaller,
  ) => Promise<Results<Result>>;
  readonly bytesOf: (item: Item) => number;
  /** Whether a batch waits for a large one that is in flight. */
  readonly isPaced?: boolean;
}

/** The size from which a batch holds up the next. Smaller ones mean a light load, at which latency matters more. */
export const LARGE_BATCH_ITEMS = 16;
/** How long a batch may hold up the next, which matters if the replicas are far away or the coordinator has stopped. */
export const HOLD_MS_MAX = 20;

/** A large batch in flight. */
interface Hold {
  /** Resolves when the next batch may be sent. */
  readonly ended: Promise<void>;
  readonly end: () => void;
  /** The requests that the next batch still lacks to be as large. */
  missing: number;
}

export type SubmitRequest<Level extends WriteLevel, Item, Result> = (
  of: CoalescingKey<Level>,
  item: Item,
  caller: RequestCaller,
) => Promise<Result>;

export function coalescingRequests<Level extends WriteLevel, Item, Result>({
  runtime,
  execute,
  bytesOf,
  isPaced = false,
}: CoalescingOptions<Level, Item, Result>): SubmitRequest<Level, Item, Result> {
  const iterationEnd = atIterationEnd(runtime);
  const holds = new Map<string, Hold>();
  const calls = new SharedCalls<Request<Level, Item>, Result, string>({
    itemsMax: LIMITS.rangesMax,
    loadOf: ({ item }) => bytesOf(item) / LIMITS.batchBytesTarget,
    untilDue: isPaced ? (key) => iterationEnd().then(() => holds.get(key)?.ended) : iterationEnd,
  });

  function sendAndHold(requests: Batch<Request<Level, Item>>, key: string): Promise<Results<Result>> {
    if (!isPaced || requests.length < LARGE_BATCH_ITEMS) return send(requests);
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const timer = runtime.setTimeout(end, HOLD_MS_MAX);
    holds.set(key, { ended, end, missing: requests.length });
    // The entry goes only as the held batches resume, so that no later one overtakes them.
    void ended.then(() => {
      runtime.clearTimeout(timer);
      if (holds.get(key)?.ended === ended) holds.delete(key);
    });
    return send(requests).finally(end);
  }

  async function send(requests: Batch<Request<Level, Item>>): Promise<Results<Result>> {
    const awaited = requests.filter(({ caller }) => !caller.isCancelled);
    if (awaited.length < requests.length) {
      const results = sendInParts(awaited, awaited.length, send);
      const resultOf = new Map(awaited.map((request, i) => [request, results[i]]));
      return requests.map((request) => resultOf.get(request) ?? Promise.reject(requestAbandoned()));
    }
    try {
      const items = requests.map(({ item }) => item);
      const callers = requests.map(({ caller }) => caller);
      return await execute(requests[0].of, items, combinedCaller(runtime, callers));
    } catch (thrown) {
      const error = toMendlogError(thrown);
      if (requests.length === 1) throw error;
      // One unreadable record must not fail the others.
      if (error.code === 'READ_TIMEOUT') return sendEachAlone(requests, send);
      if (error.code !== 'TOO_LARGE') throw error;
      // Each may fit on its own. If they ran concurrently, all the records that did not fit would be in memory at once.
      return sendInParts(requests, 1, (one) => runtime.nextIteration().then(() => send(one)));
    }
  }

  return (of, item, caller) => {
    const key = of.level === undefined ? of.partition : `${levelText(of.level)} ${of.partition}`;
    const hold = holds.get(key);
    if (hold !== undefined && --hold.missing === 0) void iterationEnd().then(hold.end);
    return calls.submit(key, { of, item, caller }, sendAndHold);
  };
}
