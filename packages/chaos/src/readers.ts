/** A reader of each kind, which follows the clients' partitions through all faults. */
import { type Client, textCodec } from '@mendlog/client';
import { messageOf } from '@mendlog/core';
import { type CheckReport, checkReaderOrder, type Delivered, type Operation } from '@mendlog/sim';
import { PARTITIONS } from './chaos-client.ts';
import { until } from './polling.ts';

interface Read {
  readonly version: string;
  readonly value?: string | undefined;
}

interface Reader {
  readonly name: string;
  readonly partitions: readonly string[];
  readonly records: (Read & Delivered)[];
}

const TEXT = { codec: textCodec };

export class Readers {
  /** Why readers have ended by themselves. */
  readonly failures: string[] = [];
  readonly #readers: Reader[] = [];
  readonly #running: Promise<unknown>[] = [];
  readonly #stop = new AbortController();
  readonly #connect: (number: number) => Client;

  constructor(connect: (number: number) => Client) {
    this.#connect = connect;
    const [first, second] = PARTITIONS;
    // Nothing is trimmed here, so a gap or a loss excuses no append.
    const options = {
      from: 'start',
      signal: this.#stop.signal,
      onGap() {},
      onLost() {},
    } as const;
    const retrying = { ...options, onError() {} };
    this.#start('tail', [first], async (client, add) => {
      for await (const record of client.partition(first, TEXT).tail(options)) add([record], record);
    });
    this.#start('consumer', [second], (client, add) =>
      client.partition(second, TEXT).consume('one', add, retrying),
    );
    this.#start('pattern tail', PARTITIONS, async (client, add) => {
      for await (const record of client.tail('p*', { ...options, ...TEXT })) add([record], record);
    });
    this.#start('pattern consumer', PARTITIONS, (client, add) =>
      client.consume('p*', 'all', add, { ...retrying, ...TEXT }),
    );
  }

  /** Waits until each reader has every acknowledged append (I14, I21). Rejects if that takes too long. */
  async untilComplete(operations: readonly Operation[], signal: AbortSignal): Promise<void> {
    const appends = operations.filter(({ op, outcome }) => op === 'append' && outcome === 'ok');
    for (const { name, partitions, records } of this.#readers) {
      const expectAll = (): void => {
        const values = new Set<unknown>(records.map(({ value }) => value));
        const missing = appends.find(
          ({ partition, value }) => partitions.includes(partition) && !values.has(value),
        );
        if (missing && this.failures.length === 0)
          throw new Error(`it lacks ${missing.value} in ${missing.partition}`);
      };
      await until(`a ${name}`, expectAll, { signal });
    }
  }

  reports(operations: readonly Operation[]): CheckReport[] {
    return this.#readers.map(({ name, records }) => checkReaderOrder(name, operations, records));
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }

  #start(
    name: string,
    partitions: readonly string[],
    read: (
      client: Client,
      add: (records: readonly Read[], of: Pick<Delivered, 'partition'>) => void,
    ) => Promise<void>,
  ): void {
    const records: Reader['records'] = [];
    const client = this.#connect(this.#readers.push({ name, partitions, records }));
    const running = read(client, (batch, { partition }) => {
      for (const { version, value } of batch) records.push({ partition, version, value });
    }).catch((thrown: unknown) => {
      if (!this.#stop.signal.aborted) this.failures.push(`a ${name} has ended: ${messageOf(thrown)}`);
    });
    this.#running.push(running.then(() => client.close()));
  }
}
