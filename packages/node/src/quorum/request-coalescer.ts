/**
 * Batches requests for the same partition and consistency level that arrive in one event-loop iteration into
 * one coordinator message, one commit and one metrics update. Partitions do not wait for each other.
 */

import { LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { levelText, requestAbandoned, type WriteLevel } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { combinedCaller, type RequestCaller } from '../protocol/request-caller.js';

export interface CoalescingKey<Level extends WriteLevel> {
  readonly partition: string;
  readonly level: Level | undefined;
}

interface Pending<Item, Result> {
  readonly item: Item;
  readonly caller: RequestCaller;
  readonly resolve: (result: Result | Promise<Result>) => void;
  readonly reject: (error: MendlogError) => void;
}

interface Lane<Level extends WriteLevel, Item, Result> {
  readonly of: CoalescingKey<Level>;
  readonly pending: Pending<Item, Result>[];
}

export interface CoalescerOptions<Level extends WriteLevel, Item, Result> {
  readonly runtime: Runtime;
  /** Executes a batch and returns one result per item, in order. */
  readonly execute: (
    of: CoalescingKey<Level>,
    items: Item[],
    caller: RequestCaller,
  ) => Promise<readonly (Result | Promise<Result>)[]>;
  readonly bytesOf: (item: Item) => number;
}

export class RequestCoalescer<Level extends WriteLevel, Item, Result> {
  readonly #options: CoalescerOptions<Level, Item, Result>;
  readonly #lanes = new Map<string, Lane<Level, Item, Result>>();

  constructor(options: CoalescerOptions<Level, Item, Result>) {
    this.#options = options;
  }

  submit(of: CoalescingKey<Level>, item: Item, caller: RequestCaller): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.#lanes.size === 0) this.#options.runtime.setImmediate(() => this.#flush());
      const name = of.level === undefined ? of.partition : `${levelText(of.level)} ${of.partition}`;
      let lane = this.#lanes.get(name);
      if (lane === undefined) {
        lane = { of, pending: [] };
        this.#lanes.set(name, lane);
      }
      lane.pending.push({ item, caller, resolve, reject });
    });
  }

  #flush(): void {
    const lanes = [...this.#lanes.values()];
    this.#lanes.clear();
    for (const { of, pending } of lanes) {
      const waited = pending.filter(isStillAwaited);
      for (const part of this.#parts(waited)) void this.#send(of, part);
    }
  }

  /** Splits the requests into batches that each fit in one message. */
  *#parts(pending: readonly Pending<Item, Result>[]): Generator<Pending<Item, Result>[]> {
    let part: Pending<Item, Result>[] = [];
    let bytes = 0;
    for (const one of pending) {
      const more = this.#options.bytesOf(one.item);
      if (part.length > 0 && (bytes + more > LIMITS.batchBytesTarget || part.length === LIMITS.rangesMax)) {
        yield part;
        part = [];
        bytes = 0;
      }
      part.push(one);
      bytes += more;
    }
    if (part.length > 0) yield part;
  }

  async #send(of: CoalescingKey<Level>, part: readonly Pending<Item, Result>[]): Promise<void> {
    try {
      const items = part.map(({ item }) => item);
      const callers = part.map(({ caller }) => caller);
      const results = await this.#options.execute(of, items, combinedCaller(this.#options.runtime, callers));
      for (const [i, { resolve, reject }] of part.entries()) {
        const result = results[i];
        if (result === undefined) reject(new MendlogError('INTERNAL', 'a batched call got no result'));
        else resolve(result);
      }
    } catch (thrown) {
      const error = toMendlogError(thrown);
      // Retry individually: each may fit on its own, and one unreadable record must not fail the others.
      const isShared = error.code === 'TOO_LARGE' || error.code === 'READ_TIMEOUT';
      if (!isShared || part.length === 1) for (const { reject } of part) reject(error);
      else if (error.code === 'READ_TIMEOUT') for (const one of part) void this.#send(of, [one]);
      else await this.#sendOneByOne(of, part);
    }
  }

  /**
   * Retries the requests of a batch that was too large, one after another. If they ran concurrently, all the records
   * that did not fit would be in memory at once.
   */
  async #sendOneByOne(of: CoalescingKey<Level>, part: readonly Pending<Item, Result>[]): Promise<void> {
    for (const one of part) {
      await this.#options.runtime.nextIteration();
      if (isStillAwaited(one)) await this.#send(of, [one]);
    }
  }
}

/** Whether a request's caller is still waiting. If not, rejects the request. */
function isStillAwaited({ caller, reject }: Omit<Pending<unknown, never>, 'resolve'>): boolean {
  if (caller.isCancelled) reject(requestAbandoned());
  return !caller.isCancelled;
}
