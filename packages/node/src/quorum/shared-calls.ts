/**
 * Combines the small requests that are submitted for one node in the same tick into one call, so requests for many
 * partitions cost one call per node. Calls to different nodes do not wait for each other.
 */

/** Sends a call, and returns one result for each item, in order. */
type Send<Item, Result> = (items: readonly Item[]) => Promise<readonly Result[]>;

interface OpenCall<Item, Result> {
  readonly items: Item[];
  readonly results: Promise<readonly Result[]>;
  load: number;
}

export class SharedCalls<Item, Result> {
  readonly #loadOf: (item: Item) => number;
  readonly #untilDue: () => Promise<void>;
  readonly #open = new Map<unknown, OpenCall<Item, Result>>();

  /**
   * `loadOf` returns the share of a call's capacity that an item takes. An item above 1 gets a call of its own. A call
   * is sent when `untilDue` resolves, by default from a microtask.
   */
  constructor(loadOf: (item: Item) => number, untilDue = (): Promise<void> => Promise.resolve()) {
    this.#loadOf = loadOf;
    this.#untilDue = untilDue;
  }

  /**
   * Adds an item to the open call with this key, or opens a call that will be sent with `send`. Resolves to the item's
   * result, or to undefined if the response lacks it.
   */
  submit(key: unknown, item: Item, send: Send<Item, Result>): Promise<Result | undefined> {
    const load = this.#loadOf(item);
    const open = this.#open.get(key);
    const call = open !== undefined && open.load + load <= 1 ? open : this.#begin(key, send);
    const index = call.items.push(item) - 1;
    call.load += load;
    return call.results.then((results) => results[index]);
  }

  #begin(key: unknown, send: Send<Item, Result>): OpenCall<Item, Result> {
    const results = this.#untilDue().then(() => {
      if (this.#open.get(key) === call) this.#open.delete(key);
      return send(call.items);
    });
    const call: OpenCall<Item, Result> = { items: [], results, load: 0 };
    this.#open.set(key, call);
    return call;
  }
}
