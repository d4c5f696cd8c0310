/** Keeps overwriting a few keys, so that the nodes are never idle. */

import { type Client, jsonCodec, type Partition } from '@mendlog/client';
import { outcomesOf } from '@mendlog/client/internal';
import type { Run } from './run.ts';

const KEYS = 40;
/**
 * The number of partitions to spread writers over. In a single one, their batches would be written in lockstep, with
 * idle time between them.
 */
const PARTITIONS = 6;
const NUMBERS = { codec: jsonCodec<number>() };

export class Overwriter {
  readonly #partition: Partition<number>;
  readonly #keys: readonly string[];
  /** The values of failed puts. A key may legitimately have one, because a failed put may take effect at any time. */
  readonly #failed = new Set<number>();
  #written = 0;
  #acknowledged = 0;

  constructor(client: Client, number: number) {
    this.#partition = client.partition(`keys${number % PARTITIONS}`, NUMBERS);
    this.#keys = Array.from({ length: KEYS }, (_, i) => `${i}/${number}`);
  }

  async writeBatch(): Promise<void> {
    const value = ++this.#written;
    const results = await outcomesOf(this.#partition.putMany(this.#keys.map((key) => [key, value])));
    if (results.every(({ ok }) => ok)) this.#acknowledged = value;
    else this.#failed.add(value);
  }

  /** Returns a check that the partition, or a restored copy, has at least what is acknowledged now. */
  checker(run: Run): (client: Client) => Promise<void> {
    const least = this.#acknowledged;
    return async (client) => {
      const partition = client.partition(this.#partition.name, NUMBERS);
      const found = await run.until('some keys', () =>
        Promise.all(this.#keys.map((key) => partition.get(key))),
      );
      for (const [i, record] of found.entries()) {
        const { value = 0 } = record ?? {};
        if (value < least && !this.#failed.has(value))
          throw new Error(
            `the key ${this.#keys[i]} has the value ${value}, although ${least} was acknowledged`,
          );
      }
    };
  }
}
