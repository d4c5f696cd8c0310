/** Merges the tails of all partitions that match some names or patterns, including those created later. */

import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client, type TailedRecord } from '@mendlog/client';
import { MendlogError, toMendlogError } from '@mendlog/core';
import { REPORTING_MISSES } from '../records/missed-records.ts';

interface Arrival {
  readonly partition: string;
  readonly record: TailedRecord<Uint8Array>;
}

/** A record, with the function that requests the next one of its tail; or the error that ended a tail. */
type Event = (Arrival & { readonly resume: () => void }) | { readonly error: unknown };

const PARTITIONS_MAX = 256;
const DISCOVERY_INTERVAL_MS = 1000;

export class PartitionTails implements Disposable {
  readonly #client: Client;
  readonly #patterns: readonly string[];
  readonly #disposed = new AbortController();
  readonly #signal: AbortSignal;
  readonly #followed = new Set<string>();
  /** The queue of undelivered events. It holds at most one per tail, so a slow consumer slows the tails. */
  readonly #events: Event[] = [];
  #wake = () => {};

  constructor(client: Client, patterns: readonly string[], signal: AbortSignal) {
    this.#client = client;
    this.#patterns = patterns;
    this.#signal = AbortSignal.any([signal, this.#disposed.signal]);
  }

  /** Starts the tails. Once this resolves, every record that is appended will be delivered. */
  async begin(): Promise<void> {
    const names = await this.#newPartitions();
    await Promise.all(names.map((name) => this.#follow(name, 'now')));
    if (this.#patterns.some(isPattern)) this.#discover().catch((error) => this.#push({ error }));
  }

  /** Yields the records of all tails as they arrive. Throws the first error of any tail. */
  async *records(): AsyncGenerator<Arrival> {
    for (;;) {
      const event = this.#events.shift();
      if (event === undefined) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        continue;
      }
      if ('error' in event) throw event.error;
      event.resume();
      yield event;
    }
  }

  [Symbol.dispose](): void {
    this.#disposed.abort();
  }

  /** Starts tailing a partition. With `from: 'now'`, resolves once the tail has begun or has failed. */
  #follow(partition: string, from: 'now' | 'start'): Promise<void> {
    this.#followed.add(partition);
    return new Promise((onBegin) => {
      const tail = this.#client
        .partition(partition, { codec: bytesCodec })
        .tail({ ...REPORTING_MISSES, from, onBegin, signal: this.#signal });
      const resume = () => {
        tail.next().then(
          ({ value: record }) => record && this.#push({ partition, record, resume }),
          (error) => {
            // As in a search, a pattern passes over partitions that the token may list but not read.
            const isHidden =
              toMendlogError(error).code === 'FORBIDDEN' && !this.#patterns.includes(partition);
            if (!isHidden) this.#push({ error });
            onBegin();
          },
        );
      };
      resume();
    });
  }

  async #discover(): Promise<never> {
    for (let listingMs = 0; ;) {
      // A long list of partitions is requested less often.
      await delay(DISCOVERY_INTERVAL_MS + 10 * Math.min(listingMs, 3000), undefined, {
        signal: this.#signal,
      });
      const beganMs = performance.now();
      const names = await this.#newPartitions().catch(unlessTransient);
      listingMs = performance.now() - beganMs;
      for (const name of names) void this.#follow(name, 'start');
    }
  }

  async #newPartitions(): Promise<string[]> {
    const names = new Set([...this.#followed, ...this.#patterns.filter((name) => !isPattern(name))]);
    const prefixes = this.#patterns.filter(isPattern).map((pattern) => pattern.slice(0, -1));
    if (prefixes.length > 0) {
      for await (const { name } of this.#client.partitions({ signal: this.#signal }))
        if (prefixes.some((prefix) => name.startsWith(prefix))) names.add(name);
    }
    if (names.size <= PARTITIONS_MAX) return [...names].filter((name) => !this.#followed.has(name));
    throw new MendlogError(
      'TOO_LARGE',
      `${names.size} partitions match, but at most ${PARTITIONS_MAX} can be followed: use a longer prefix`,
    );
  }

  #push(event: Event): void {
    this.#events.push(event);
    this.#wake();
  }
}

function isPattern(name: string): boolean {
  return name.endsWith('*');
}

/** Returns no partitions for a transient error, since the next listing finds any that were missed. Rethrows others. */
function unlessTransient(thrown: unknown): string[] {
  const { retryable, code } = toMendlogError(thrown);
  if (retryable || code === 'CONNECTION_LOST') return [];
  throw thrown;
}
