/**
 * Creates, configures and drops partitions, writes to them and reads them. I3: whichever node coordinates a read, and
 * whatever it knows of the partition, the read finds what was acknowledged before, unless the partition was dropped since.
 */

import { type Partition, textCodec } from '@mendlog/client';
import { appendUnkeyed } from '@mendlog/client/internal';
import { decodeFrame, formatVersion } from '@mendlog/core';
import type { PartitionSettings } from '@mendlog/core/cluster';
import { recordName } from '../cluster/disk.ts';
import type { LedgerRecord } from '../invariants/record-ledger.ts';
import { losesData } from '../scenario.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

/** The size of each client's range of `maxRecords` values, which keeps the settings of different clients distinct. */
const VALUES_PER_CLIENT = 100_000;

export class PartitionsWorkload extends ClientWorkload {
  readonly #number: number;
  #values = 0;

  constructor(number: number, context: WorkloadContext) {
    super(context, `client${number}`);
    this.#number = number;
  }

  async step(): Promise<void> {
    const { recorder, cluster } = this;
    const { scenario, world } = cluster;
    const { scheduler } = world;
    const random = this.random;
    await scheduler.sleep(random.unit() * scenario.thinkMsMax);
    const partition = random.of(this.#partitions());
    const replicationFactor = random.chance(0.2)
      ? undefined
      : random.between(losesData(scenario) ? 2 : 1, scenario.members?.sizeMin ?? scenario.nodeIds.length);
    const change = (perform: () => Promise<unknown>) => (): Promise<unknown> =>
      recorder.attempt('change', perform);
    const operations = {
      write: () => this.#write(partition),
      get: () => this.#get(partition),
      scan: () => this.#scan(partition),
      create: change(() =>
        this.client.createPartition(partition.name, { replicationFactor, ...this.#settings() }),
      ),
      configure: change(() => partition.update(this.#settings())),
      drop: change(() => partition.drop()),
    };
    await operations[
      random.weighted({ write: 30, get: 20, scan: 15, create: 25, configure: 15, drop: 15 })
    ]();
  }

  async write(): Promise<boolean> {
    for (const partition of this.#partitions()) if (!(await this.#write(partition))) return false;
    return true;
  }

  async read(): Promise<boolean> {
    for (const partition of this.#partitions()) if (!(await this.#scan(partition))) return false;
    return true;
  }

  /** Returns new, unique settings, with a limit so large that nothing is trimmed. */
  #settings(): PartitionSettings {
    return { retention: { maxRecords: VALUES_PER_CLIENT * this.#number + this.#values++ } };
  }

  /** Writes a record: half the time an append, otherwise a put with a unique key. Resolves to whether it succeeded. */
  async #write(partition: Partition<string>): Promise<boolean> {
    const { recorder } = this;
    const value = `${this.#number}.${this.#values++}`;
    const key = this.random.chance(0.5) ? value : null;
    const { outcome } = await recorder.record(
      { client: this.#number, op: key === null ? 'append' : 'put', partition: partition.name, key, value },
      () =>
        key === null
          ? appendUnkeyed(this.client, { partition: partition.name, value })
          : partition.put(key, value),
    );
    return outcome === 'ok';
  }

  async #get(partition: Partition<string>): Promise<void> {
    const { recorder, monitors } = this;
    const keyed = monitors.catalog.recordsOf(partition.name).flatMap((record) => {
      const { key } = decodeFrame(record.frame);
      return key === undefined ? [] : { record, key };
    });
    if (keyed.length === 0) return;
    const { record, key } = this.random.of(keyed);
    const { outcome, result } = await recorder.attempt('get', () => partition.get(key));
    if (outcome === 'ok') this.#expectFound([record], result === undefined ? [] : [result.version]);
  }

  async #scan(partition: Partition<string>): Promise<boolean> {
    const { recorder, monitors } = this;
    const before = monitors.catalog.recordsOf(partition.name);
    const found: string[] = [];
    const { outcome } = await recorder.attempt('scan', async () => {
      for await (const { version } of partition.scan({ reverse: this.random.chance(0.5) }))
        found.push(version);
    });
    if (outcome === 'ok') this.#expectFound(before, found);
    return outcome === 'ok';
  }

  #expectFound(expected: readonly LedgerRecord[], found: readonly string[]): void {
    const { monitors, cluster } = this;
    const missed = expected.find(
      (record) =>
        !found.includes(formatVersion(record.version)) &&
        monitors.catalog.recordsOf(record.partition).includes(record),
    );
    if (missed !== undefined)
      cluster.world.violated(
        'I3',
        `${recordName(missed)} was acknowledged, and a later quorum read misses it`,
        missed.partition,
      );
  }

  #partitions(): Partition<string>[] {
    return this.cluster.scenario.partitions.map((name) => this.client.partition(name, { codec: textCodec }));
  }
}
