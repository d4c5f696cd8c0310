/**
 * Combines the small requests that are submitted under one key at about the same time into one call, and hands each its
 * own result. Calls with different keys do not wait for each other.
 */
import { chunksOf, MendlogError } from '@mendlog/core';
import type { Runtime } from './runtime.ts';

/** The items of one call, in the order of their submission. */
export type Batch<Item> = [Item, ...Item[]];

/** One result for each item, in order. A promise among them lets its item fail or finish apart from the others. */
export type Results<Result> = readonly (Result | Promise<Result>)[];

type Send<Item, Result, Key = void> = (items: Batch<Item>, key: Key) => Promise<Results<Result>>;

export interface SharedCallsOptions<Item, Result, Key> {
  readonly itemsMax?: number;
  /** Returns the share of a call's capacity that an item takes. An item above 1 gets a call of its own. */
  readonly loadOf?: (item: Item) => number;
  /** Called for each new call, which is sent when the promise resolves. By default it is sent from a microtask. */
  readonly untilDue?: (key: Key) => Promise<void>;
  /** Supplies the result of an item that the response lacks. By default such an item fails with INTERNAL. */
  readonly ifMissing?: () => Result;
}

interface OpenCall<Item, Result> {
  readonly items: Batch<Item>;
  readonly results: Promise<Results<Result>>;
  load: number;
}

export class SharedCalls<Item, Result, Key = unknown> {
  readonly #options: Required<SharedCallsOptions<Item, Result, Key>>;
  readonly #open = new Map<Key, OpenCall<Item, Result>>();

  constructor({
    itemsMax = Number.POSITIVE_INFINITY,
    loadOf = () => 0,
    untilDue = () => Promise.resolve(),
    ifMissing = failAsMissing,
  }: SharedCallsOptions<Item, Result, Key>) {
    this.#options = { itemsMax, loadOf, untilDue, ifMissing };
  }

  /** Adds an item to the open call with this key, or opens a call that will be sent with `send`. */
  submit(key: Key, item: Item, send: Send<Item, Result, Key>): Promise<Result> {
    const { itemsMax, loadOf, ifMissing } = this.#options;
    const load = loadOf(item);
    let call = this.#open.get(key);
    if (call !== undefined && call.items.length < itemsMax && call.load + load <= 1) call.items.push(item);
    else call = this.#begin(key, [item], send);
    call.load += load;
    const index = call.items.length - 1;
    return call.results.then((results) => results[index] ?? ifMissing());
  }

  #begin(key: Key, items: Batch<Item>, send: Send<Item, Result, Key>): OpenCall<Item, Result> {
    const results = this.#options.untilDue(key).then(() => {
      if (this.#open.get(key) === call) this.#open.delete(key);
      return send(items, key);
    });
    const call: OpenCall<Item, Result> = { items, results, load: 0 };
    this.#open.set(key, call);
    return call;
  }
}

/**
 * Returns an `untilDue` that sends all calls of an event-loop iteration at its end. They are sent back to back, so the
 * requests that they make can share calls in turn.
 */
export function atIterationEnd(runtime: Runtime): () => Promise<void> {
  let due: Promise<void> | undefined;
  const schedule = (resolve: () => void): void =>
    runtime.setImmediate(() => {
      due = undefined;
      resolve();
    });
  return () => {
    due ??= new Promise(schedule);
    return due;
  };
}

/**
 * Sends items in parts of `size`: the first at once, and each other when all results of the one before are known.
 * Returns each item's result.
 */
export function sendInParts<Item, Result>(
  items: readonly Item[],
  size: number,
  send: Send<Item, Result>,
): Promise<Result>[] {
  let previous: Promise<unknown> | undefined;
  return [...chunksOf(items, size)].flatMap((part) => {
    const sendPart = (): Promise<Results<Result>> => send(part as Batch<Item>);
    const sent = previous?.then(sendPart) ?? sendPart();
    const results = part.map(async (_, i) => (await sent)[i] ?? failAsMissing());
    previous = Promise.allSettled(results);
    return results;
  });
}

/** Sends each item in a call of its own, all at once. Returns each item's result. */
export function sendEachAlone<Item, Result>(
  items: readonly Item[],
  send: Send<Item, Result>,
): Promise<Result>[] {
  return items.map(async (item) => (await send([item]))[0] ?? failAsMissing());
}

export function failAsMissing(): never {
  throw new MendlogError('INTERNAL', 'a batched call got no result');
}
