/**
 * Keeps a client's writes of one key in call order, also after it has given one up. Such a write may still be on its
 * way, so each carries a head limit, and later ones a floor above it (core/src/quorum/writes/head-limit.ts).
 */
import { LIMITS, MendlogError } from '@mendlog/core';

interface Bounds {
  readonly floor: number;
  readonly headMax: number;
}

interface KeyedWrite {
  readonly partition: string;
  readonly keys: readonly string[];
  /** The number of records, including those without a key. */
  readonly records: number;
  readonly signal: AbortSignal | undefined;
}

const REFUSALS_MAX = 8;
/** Once the floor is this far ahead, margins shrink, or a long outage would end in a larger jump than a token may make. */
const FAR_AHEAD = 32 * LIMITS.headMargin;
const SMALL_MARGIN = 64;
const UNKNOWN_OUTCOMES: readonly string[] = ['CONNECTION_LOST', 'WRITE_TIMEOUT', 'INTERNAL', 'CLOSED'];

export class KeyOrder {
  /** The highest counter seen in each partition to which keys were written. */
  readonly #heads = new Map<string, number>();
  /** The highest counter that an abandoned write to each partition can have. */
  readonly #floors = new Map<string, number>();
  /** The end of the last write of each key that has one in flight. */
  readonly #last = new Map<string, Promise<unknown>>();

  /** Sends a write once the earlier ones of its keys have ended. */
  run<Result extends { readonly id: number }>(
    write: KeyedWrite,
    send: (bounds: Bounds) => Promise<Result>,
  ): Promise<Result> {
    const names = write.keys.map((key) => `${write.partition}/${key}`);
    const earlier = names.flatMap((name) => this.#last.get(name) ?? []);
    const sending =
      earlier.length === 0
        ? this.#send(write, send)
        : Promise.all(earlier).then(() => this.#send(write, send));
    const ended = Promise.allSettled([sending]).then(() => {
      for (const name of names) if (this.#last.get(name) === ended) this.#last.delete(name);
    });
    for (const name of names) this.#last.set(name, ended);
    return sending;
  }

  async #send<Result extends { readonly id: number }>(
    { partition, records, signal }: KeyedWrite,
    send: (bounds: Bounds) => Promise<Result>,
  ): Promise<Result> {
    for (let refusals = 0; ; refusals++) {
      signal?.throwIfAborted();
      const bounds = this.#boundsOf(partition, refusals);
      try {
        const result = await send(bounds);
        this.#saw(partition, result.id);
        return result;
      } catch (thrown) {
        const error = thrown instanceof MendlogError ? thrown : undefined;
        if (signal?.aborted || error === undefined || UNKNOWN_OUTCOMES.includes(error.code))
          this.#floors.set(partition, Math.max(this.#floors.get(partition) ?? 0, bounds.headMax + records));
        const head = error?.code === 'OVERLOADED' ? error.details.head : undefined;
        if (typeof head !== 'number' || refusals >= REFUSALS_MAX) throw thrown;
        this.#saw(partition, head);
      }
    }
  }

  #boundsOf(partition: string, refusals: number): Bounds {
    const head = this.#heads.get(partition) ?? 0;
    const floor = Math.max(head, this.#floors.get(partition) ?? 0);
    const margin = floor - head > FAR_AHEAD ? SMALL_MARGIN : LIMITS.headMargin * 2 ** Math.min(refusals, 4);
    return { floor, headMax: floor + margin };
  }

  #saw(partition: string, counter: number): void {
    this.#heads.set(partition, Math.max(counter, this.#heads.get(partition) ?? 0));
  }
}
