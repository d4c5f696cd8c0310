/**
 * Batches requests for the same partition and consistency level that arrive in one event-loop iteration into
 * one coordinator message, one commit and one metrics update. Partitions do not wait for each other.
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
}: CoalescingOptions<Level, Item, Result>): SubmitRequest<Level, Item, Result> {
  const calls = new SharedCalls<Request<Level, Item>, Result>({
    itemsMax: LIMITS.rangesMax,
    loadOf: ({ item }) => bytesOf(item) / LIMITS.batchBytesTarget,
    untilDue: atIterationEnd(runtime),
  });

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
    return calls.submit(key, { of, item, caller }, send);
  };
}
