/** Puts, gets, deletes, appends, scans and trims, one at a time or in bursts. */

import { type Level, type Partition, textCodec, type WriteOptions } from '@mendlog/client';
import { appendUnkeyed } from '@mendlog/client/internal';
import { formatVersion } from '@mendlog/core';
import type { ScannedRecord } from '../checkers/scan-judge.ts';
import type { Operation } from '../history/history-line.ts';
import { kindOfPartition, losesData } from '../scenario.ts';
import { type Call, versionOf } from './recorder.ts';
import { LOG_PARTITION } from './rules.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

export class RecordsWorkload extends ClientWorkload {
  readonly #number: number;
  /**
   * Whether this client mostly reads. It then seldom waits for a write, and so sees states that writing clients miss.
   */
  readonly #isReader: boolean;
  #values = 0;
  #lastCounter = 1;
  readonly #lastAppends = new Map<string, { readonly call: number; readonly counter: number }>();

  constructor(number: number, context: WorkloadContext) {
    super(context, `client${number}`);
    this.#number = number;
    this.#isReader = number > 1 && this.random.chance(0.4);
  }

  async step(): Promise<void> {
    const { world, scenario } = this.cluster;
    const { scheduler } = world;
    const random = this.random;
    await scheduler.sleep(random.unit() * scenario.thinkMsMax);
    await Promise.all(
      Array.from({ length: random.chance(0.15) ? random.between(2, 3) : 1 }, () => this.#operate()),
    );
  }

  async write(): Promise<boolean> {
    const [name = ''] = this.cluster.scenario.partitions;
    return (await this.#append(this.#partition(name), {})).outcome === 'ok';
  }

  async read(): Promise<boolean> {
    const { partitions, keys } = this.cluster.scenario;
    if (this.#number > 1) return true;
    for (const partition of partitions.map((name) => this.#partition(name))) {
      for (const key of keys) if ((await this.#get(partition, key)).outcome !== 'ok') return false;
      if (!(await this.#scan(partition))) return false;
    }
    return true;
  }

  #operate(): Promise<unknown> {
    const { scenario } = this.cluster;
    const random = this.random;
    const partition = this.#partition(random.of(scenario.partitions));
    const key = random.of(scenario.keys);
    const several = (count: number, one: () => Promise<Operation>): Promise<Operation[]> =>
      Promise.all(Array.from({ length: count }, one));
    const options = this.#writeOptions(partition);
    const operations = {
      get: () =>
        Promise.all((random.chance(0.2) ? scenario.keys : [key]).map((one) => this.#get(partition, one))),
      put: () =>
        this.#record({ op: 'put', partition: partition.name, key }, (value) =>
          partition.put(key, value, options),
        ),
      delete: () =>
        this.#record({ op: 'delete', partition: partition.name, key }, () => partition.delete(key, options)),
      append: () => this.#append(partition, options),
      bulk: () =>
        several(random.between(1, 3), () =>
          this.#record({ op: 'append', partition: partition.name, key: null }, (value) =>
            appendUnkeyed(this.client, { partition: partition.name, value, ...options }),
          ),
        ),
      // Spread out, so that several requests are in flight.
      pipelined: () =>
        several(random.between(2, 6), async () => {
          await this.world.scheduler.sleep(random.below(100));
          return await this.#append(partition, this.#writeOptions(partition));
        }),
      scan: () => this.#scan(partition),
      trim: () =>
        this.recorder.attempt('change', () =>
          partition.trim(Math.max(1, this.#lastCounter + random.between(-8, 3))),
        ),
    };
    const chosen = random.weighted({
      get: this.#isReader ? 500 : 30,
      put: scenario.simulation === 'rules' && partition.name === LOG_PARTITION ? 0 : 25,
      delete: scenario.node.tombstones?.purgeIntervalMs === 0 ? 8 : 30,
      append: scenario.hasLogs ? 1000 : 20,
      bulk: scenario.blocked.length > 0 ? 40 : 12,
      pipelined: 12,
      scan: !scenario.hasScans ? 0 : this.#isReader ? 60 : 6,
      trim: partition.name.startsWith('trimmed') ? 12 : 0,
    });
    return operations[chosen]();
  }

  #get(partition: Partition<string>, key: string): Promise<Operation> {
    const consistency = this.#level(partition);
    return this.#record({ op: 'get', partition: partition.name, key }, () =>
      partition.get(key, { consistency }),
    );
  }

  /** Appends, and checks the call order (I10) against the last append that was acknowledged. */
  async #append(partition: Partition<string>, options: WriteOptions): Promise<Operation> {
    const { name } = partition;
    const call = this.#values;
    const append = await this.#record(
      { op: 'append', partition: name, key: null, isRetried: true },
      (value) => partition.append(value, options),
    );
    const counter = append.version?.counter;
    if (append.outcome !== 'ok' || counter === undefined) return append;
    const last = this.#lastAppends.get(name);
    if (last !== undefined && Math.sign(call - last.call) !== Math.sign(counter - last.counter))
      this.world.violated(
        'I10',
        `the calls ${last.call} and ${call} got the counters ${last.counter} and ${counter}`,
        name,
      );
    if (call > (last?.call ?? -1)) this.#lastAppends.set(name, { call, counter });
    return append;
  }

  /** Scans a partition and, if it is strict, checks the result. Resolves with whether the scan succeeded. */
  async #scan(partition: Partition<string>): Promise<boolean> {
    const { recorder, monitors } = this;
    const { partialPages, unrepairedPages } = monitors;
    const random = this.random;
    const from = random.chance(0.5)
      ? undefined
      : recorder.scans.recent(partition.name, random.between(1, 30));
    const reverse = random.chance(0.5);
    const options = {
      reverse,
      from: from && formatVersion(from.version),
      consistency: this.#level(partition),
    };
    const start = recorder.scans.begin(partition.name, from);
    const records: ScannedRecord[] = [];
    const { outcome } = await recorder.attempt('scan', async () => {
      for await (const { version, key = null, value } of partition.scan(options)) {
        records.push({ version: versionOf(version), key, value });
        // A slow reader lets keys move between pages.
        if (records.length === 1 && random.chance(0.3)) await this.world.scheduler.sleep(300);
      }
    });
    const isOnePage = monitors.partialPages === partialPages;
    const isUnrepaired = monitors.unrepairedPages > unrepairedPages;
    if (outcome === 'ok' && kindOfPartition(partition.name) === 'strict')
      recorder.scans.judge(start, reverse ? records.reverse() : records, {
        isWhole: true,
        isOnePage,
        isUnrepaired,
        isReverse: reverse,
      });
    return outcome === 'ok';
  }

  /** Performs and records a call. Each put and append gets a unique value, by which the checkers identify it. */
  async #record(
    call: Omit<Call, 'client' | 'value'>,
    perform: (value: string) => Promise<{ version: string } | undefined>,
  ): Promise<Operation> {
    const value = call.op === 'put' || call.op === 'append' ? `${this.#number}.${++this.#values}` : null;
    const operation = await this.recorder.record({ client: this.#number, value, ...call }, () =>
      perform(value ?? ''),
    );
    if (call.partition.startsWith('trimmed'))
      this.#lastCounter = operation.version?.counter ?? this.#lastCounter;
    return operation;
  }

  #writeOptions(partition: Partition<string>): WriteOptions {
    const { scenario } = this.cluster;
    const random = this.random;
    const isLoose = kindOfPartition(partition.name) === 'loose';
    const signal = this.impatience(20);
    return {
      consistency: isLoose && scenario.areHintsSafe && random.chance(0.4) ? 'ANY' : this.#level(partition),
      order: isLoose && random.chance(0.5) ? 'causal' : undefined,
      signal,
    };
  }

  #level({ name }: Partition<string>): Level | undefined {
    const { scenario } = this.cluster;
    // The replication factor changes, so only the levels that any number of replicas can meet are used.
    if (scenario.members !== undefined) {
      const isWeak = kindOfPartition(name) === 'loose' && !losesData(scenario);
      return this.random.weighted({
        QUORUM: 6,
        ALL: scenario.members?.prefersAll ? 200 : 1,
        ONE: isWeak ? 6 : 0,
      });
    }
    const all = scenario.node.replicationFactor;
    const majority = Math.floor(all / 2) + 1;
    if (kindOfPartition(name) !== 'loose')
      return this.random.chance(0.85)
        ? undefined
        : this.random.of(['ALL', { r: majority, w: all }, { r: all, w: majority }] as const);
    // ONE is left out if disks may be lost, because a write that only one replica has is lost with its disk.
    return this.random.of<Level>([
      'QUORUM',
      ...(all > 1 ? (['TWO'] as const) : []),
      ...(losesData(scenario) ? [] : (['ONE'] as const)),
    ]);
  }

  #partition(name: string): Partition<string> {
    return this.client.partition(name, { codec: textCodec });
  }
}
