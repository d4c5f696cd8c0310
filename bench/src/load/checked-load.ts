/** Appends, overwrites and reads at a fixed rate, and checks the results. Each key has one call in flight at most. */
import { bytesCodec, type Client, textCodec } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { quantile } from '../harness/statistics.ts';
import { atFixedRate } from './fixed-rate.ts';

const TICK_MS = 5;
const KEYS = 256;
const MARK = 'appended under load: ';

interface Key {
  readonly name: string;
  readonly partition: string;
  /** Undefined before the first put, and after one that failed. */
  value?: string | undefined;
}

export class CheckedLoad {
  readonly #client: Client;
  readonly #partitions: readonly string[];
  readonly #idleKeys: Key[];
  readonly #appended = new Set<string>();
  readonly #faults = new Map<string, number>();
  readonly #running: Promise<unknown>;
  readonly #latenciesMs: number[] = [];
  #isStopped = false;

  constructor(client: Client, partitions: readonly string[], perSecond: number) {
    this.#client = client;
    this.#partitions = partitions;
    this.#idleKeys = Array.from({ length: KEYS }, (_, i) => ({
      name: `k${i}`,
      partition: this.#partitionOf(i),
    }));
    const rate = { perSecond, tickMs: TICK_MS, isOver: () => this.#isStopped };
    this.#running = atFixedRate(rate, (number) => this.#timed(number));
  }

  /** The 99th percentile of the calls that have ended since it was last taken. */
  takeP99Ms(): number {
    return quantile(this.#latenciesMs.splice(0), 0.99);
  }

  /** Reads everything, and resolves to what went wrong. `others` is the number of records appended beforehand. */
  async stop(others: number): Promise<string[]> {
    this.#isStopped = true;
    await this.#running;
    let missing = others;
    for (const name of this.#partitions)
      for await (const { key, value: bytes } of this.#client.partition(name, { codec: bytesCodec }).scan()) {
        if (key !== undefined) continue;
        const value = Buffer.from(bytes?.subarray(0, 2 * MARK.length) ?? []).toString('latin1');
        if (!value.startsWith(MARK)) missing--;
        else if (!this.#appended.delete(value)) this.#fault('a repeated or unacknowledged append');
      }
    for (const _ of this.#appended) this.#fault('a lost append');
    if (missing !== 0) this.#fault(`${others - missing} earlier records instead of ${others}`);
    return [...this.#faults].map(([what, count]) => `${count} times: ${what}`);
  }

  async #timed(number: number): Promise<void> {
    const startedMs = performance.now();
    const key = number % 3 === 0 ? undefined : this.#idleKeys.shift();
    try {
      if (key === undefined) await this.#append(number);
      else if (number % 3 === 1) await this.#put(key, number);
      else await this.#get(key);
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      this.#fault(`${code} (${message.replaceAll(/\d+/g, 'N')})`);
    }
    if (key !== undefined) this.#idleKeys.splice(Math.floor(Math.random() * KEYS), 0, key);
    this.#latenciesMs.push(performance.now() - startedMs);
  }

  async #append(number: number): Promise<void> {
    await this.#client.partition(this.#partitionOf(number), { codec: textCodec }).append(MARK + number);
    this.#appended.add(MARK + number);
  }

  async #put(key: Key, number: number): Promise<void> {
    key.value = undefined;
    await this.#client.partition(key.partition, { codec: textCodec }).put(key.name, `${number}`);
    key.value = `${number}`;
  }

  async #get({ name, partition, value }: Key): Promise<void> {
    const record = await this.#client.partition(partition, { codec: textCodec }).get(name);
    if (value !== undefined && record?.value !== value) this.#fault('a stale read');
  }

  #partitionOf(number: number): string {
    return this.#partitions[number % this.#partitions.length] ?? '';
  }

  #fault(what: string): void {
    this.#faults.set(what, (this.#faults.get(what) ?? 0) + 1);
  }
}
