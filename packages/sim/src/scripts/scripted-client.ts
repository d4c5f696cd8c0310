/** A script's client of one partition. Its calls never reject, and enter the histories that a run checks. */

import { type Client, type Level, type Partition, textCodec, type WriteOptions } from '@mendlog/client';
import { appendUnkeyed } from '@mendlog/client/internal';
import type { Operation } from '../history/history-line.ts';
import type { Call, Recorder } from '../workloads/recorder.ts';

export class ScriptedClient {
  /** For calls that need no history. */
  readonly partition: Partition<string>;
  readonly #client: Client;
  readonly #number: number;
  readonly #recorder: Recorder;
  #values = 0;

  constructor(
    number: number,
    { client, partition }: { client: Client; partition: string },
    recorder: Recorder,
  ) {
    this.partition = client.partition(partition, { codec: textCodec });
    this.#client = client;
    this.#number = number;
    this.#recorder = recorder;
  }

  append(options?: WriteOptions): Promise<Operation> {
    const value = this.#newValue();
    return this.#record({ op: 'append', key: null, value, isRetried: true }, () =>
      this.partition.append(value, options),
    );
  }

  appendUnkeyed(): Promise<Operation> {
    const append = { partition: this.partition.name, value: this.#newValue() };
    return this.#record({ op: 'append', key: null, value: append.value }, () =>
      appendUnkeyed(this.#client, append),
    );
  }

  put(key: string, options?: WriteOptions): Promise<Operation> {
    const value = this.#newValue();
    return this.#record({ op: 'put', key, value }, () => this.partition.put(key, value, options));
  }

  delete(key: string, options?: WriteOptions): Promise<Operation> {
    return this.#record({ op: 'delete', key, value: null }, () => this.partition.delete(key, options));
  }

  get(key: string, consistency?: Level): Promise<Operation> {
    return this.#record({ op: 'get', key, value: null }, () => this.partition.get(key, { consistency }));
  }

  #newValue(): string {
    return `${this.#number}.${++this.#values}`;
  }

  #record(
    call: Omit<Call, 'client' | 'partition'>,
    perform: Parameters<Recorder['record']>[1],
  ): Promise<Operation> {
    return this.#recorder.record({ client: this.#number, partition: this.partition.name, ...call }, perform);
  }
}
