/** A script's client of one partition. Its calls never reject, and enter the histories that a run checks. */
import type { Level, Partition, WriteOptions } from '@mendlog/client';
import type { Operation } from '../history/history-line.js';
import type { Call, Recorder } from '../workloads/recorder.js';

type AppendOptions = NonNullable<Parameters<Partition<string>['append']>[1]>;

export class ScriptedClient {
  /** For calls that need no history. */
  readonly partition: Partition<string>;
  readonly #number: number;
  readonly #recorder: Recorder;
  #values = 0;

  constructor(number: number, partition: Partition<string>, recorder: Recorder) {
    this.partition = partition;
    this.#number = number;
    this.#recorder = recorder;
  }

  append(options: AppendOptions = {}): Promise<Operation> {
    const value = this.#newValue();
    const call = { op: 'append', key: null, value, isRetried: options.idempotent !== false } as const;
    return this.#record(call, () => this.partition.append(value, options));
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
