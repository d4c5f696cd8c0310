// An application in an enclosure, which has only a token and calls the REST API.
import { eventually } from '@mendlog/test-support/eventually';
import { expect } from 'vitest';
import { CURL, type Enclosure } from './enclosure.ts';

/** Enough that each node coordinates some, and that a fourth node receives some. */
const PARTITIONS = ['a', 'b', 'c', 'd', 'e', 'f'];
const ROUNDS_MAX = 900;

export class Application {
  readonly #enclosure: Enclosure;
  readonly #url: string;
  readonly #curl: string;
  /** The number of messages, each of which is written to every partition. */
  #written = 0;

  constructor(enclosure: Enclosure, url: string, token: string) {
    this.#enclosure = enclosure;
    this.#url = url;
    this.#curl = `${CURL} --oauth2-bearer ${token}`;
  }

  /** Writes once the cluster responds. */
  async write(): Promise<void> {
    await this.#enclosure.until(`${this.#curl} ${this.#url}/api/partitions`);
    await this.#writeRound();
  }

  /** Keeps writing during a change, and fails if any write is refused. No write is retried. */
  async writeDuring(change: () => Promise<unknown>): Promise<void> {
    await this.write();
    const refusals: string[] = [];
    let isChanging = true;
    const writing = (async () => {
      for (let round = 0; isChanging && round < ROUNDS_MAX; round++)
        await this.#writeRound().catch((error: Error) => refusals.push(error.message.slice(-600)));
      return !isChanging;
    })();
    await change().finally(() => {
      isChanging = false;
      return writing;
    });
    expect(await writing, 'the writes lasted as long as the change').toBe(true);
    expect(refusals).toEqual([]);
  }

  /** Reads at ALL, so that every replica must respond at its current address. */
  async expectRecords(url = this.#url): Promise<void> {
    const messages = Array.from({ length: this.#written }, (_, i) => `message-${i}.`);
    for (const partition of PARTITIONS) {
      const scan = `sleep 0.1; ${this.#curl} '${url}/api/scan/${partition}?consistency=ALL&limit=1000'`;
      const records = await eventually(`all replicas of ${partition} to respond`, () =>
        this.#enclosure.run(scan),
      );
      expect(records.match(/message-\d+\./g), partition).toEqual(messages);
    }
  }

  /** Each write has a connection of its own, so that a Service spreads them over its pods. */
  async #writeRound(): Promise<void> {
    const message = `message-${this.#written++}.`;
    const writes = PARTITIONS.map(
      (partitionId) =>
        `${this.#curl} ${this.#url}/api/write --data '${JSON.stringify({ partitionId, message })}'`,
    );
    await this.#enclosure.run(['sleep 0.3', ...writes].join('\n'));
  }
}
