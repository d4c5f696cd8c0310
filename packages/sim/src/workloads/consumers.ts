/**
 * Two processes that share a consumer, while retention and purges wait for it. They stop, crash and fail at random.
 *
 * I21: every acknowledged record that nothing has replaced is handled, and so is every deletion. A key that exists
 * throughout a listing appears in it exactly once. I44: the records come in order.
 */

import { type ConsumeHandler, textCodec } from '@mendlog/client';
import { formatVersion } from '@mendlog/core';
import { Deliveries } from '../invariants/deliveries.ts';
import { compareClaims } from '../invariants/record-ledger.ts';
import { losesData } from '../scenario.ts';
import { ConsumerProcesses } from './consumer-processes.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

const PARTITION = 'held-1';
const NAME = 'archive';
const LISTED = 'listed';
const KEYS = ['a', 'b', 'c', 'd'];
/** Keys of LISTED that are only ever deleted, at ONE. They lie before, between and after the others. */
const DELETED_KEYS = ['0', '1', 'a0', 'a1', 'a2', 'c0', 'e', 'f'];

export class ConsumersWorkload extends ClientWorkload {
  readonly #handled = new Set<string>();
  readonly #deliveries: Deliveries;
  readonly #processes = new ConsumerProcesses(this.world, 'I21', PARTITION);
  /** The keys of LISTED whose put was acknowledged. */
  readonly #existing = new Set<string>();
  /** When the partition was configured to wait for the consumer. Tombstones from before then may have been purged. */
  #heldSinceMs = Number.POSITIVE_INFINITY;
  #appended = 0;
  readonly #isPattern: boolean;

  constructor(context: WorkloadContext) {
    super(context, 'operator', 'consumers');
    this.#isPattern = this.random.chance(0.3);
    this.#deliveries = new Deliveries('consumer', context);
  }

  async step(): Promise<void> {
    const { scheduler } = this.world;
    const random = this.random;
    if (this.#heldSinceMs === Number.POSITIVE_INFINITY) await this.#configure();
    if (random.chance(0.5)) this.#restart(random.between(1, 2));
    const pause = scheduler.sleep(random.below(800));
    await Promise.all([this.#put(), this.#list(), this.#put(), this.#delete(), this.#appendAtOne(), pause]);
  }

  async read(): Promise<boolean> {
    const { world } = this;
    this.#restart(1);
    await world.eventually('I21', () => {
      const missing = this.#missing();
      return missing.length === 0 ? undefined : `a consumer has not handled ${missing.slice(0, 5)}`;
    });
    this.#deliveries.checkOrder([PARTITION]);
    return true;
  }

  override async close(): Promise<void> {
    void this.#processes.stopAll();
    await super.close();
  }

  async #configure(): Promise<void> {
    const { recorder, cluster } = this;
    const options = { retention: { maxRecords: this.random.of([0, 2, 8]) }, waitFor: NAME };
    const { outcome } = await recorder.attempt('change', () =>
      this.client.partition(PARTITION).update(options),
    );
    if (outcome === 'ok') this.#heldSinceMs = cluster.world.scheduler.nowMs;
  }

  #missing(): string[] {
    return this.monitors.ledger
      .all(PARTITION)
      .filter(({ acknowledgedMs, requestedMs, isTombstone }) =>
        isTombstone && requestedMs <= this.#heldSinceMs ? false : acknowledgedMs < Number.POSITIVE_INFINITY,
      )
      .filter((record) => record.rivals.every((rival) => compareClaims(rival, record) <= 0))
      .map(({ version }) => formatVersion(version))
      .filter((version) => !this.#handled.has(version));
  }

  #restart(number: number): void {
    const { cluster, world } = this;
    const isCrash = this.random.chance(0.3);
    const client = this.#processes.stop(number, isCrash) ?? cluster.connect(`consumer${number}`);
    const handle: ConsumeHandler<{ readonly version: string }> = async (records, { signal }) => {
      for (const { version } of records) this.#deliveries.add(PARTITION, version);
      await world.scheduler.sleep(this.random.of([0, 0, 0, 5, 5, 5, 5, 5, 100, 600]));
      if (this.random.chance(signal.aborted ? 0.7 : 0.1)) throw new Error('the handler fails');
      for (const { version } of records) this.#handled.add(version);
      world.count('batch consumed');
      world.trace.note('consumer', `${number} handles ${PARTITION} ${records.map(({ version }) => version)}`);
    };
    const batchRecordsMax = this.random.of([3, 20, 1000]);
    const partition = client.partition(PARTITION, { codec: textCodec });
    this.#processes.start(number, client, (options) =>
      this.#isPattern
        ? client.consume('held-*', NAME, handle, { ...options, batchRecordsMax, codec: textCodec })
        : partition.consume(NAME, handle, { ...options, batchRecordsMax }),
    );
  }

  /**
   * Appends at consistency ONE, so the record may be on only one replica, and not the one that the consumer reads.
   * Skipped in runs that lose data, where the record could be lost with that disk.
   */
  async #appendAtOne(): Promise<void> {
    const { recorder, cluster } = this;
    if (losesData(cluster.scenario)) return;
    const value = `one.${++this.#appended}`;
    const partition = this.client.partition(PARTITION, { codec: textCodec });
    await recorder.record({ client: 0, op: 'append', partition: PARTITION, key: null, value }, () =>
      partition.append(value, { consistency: 'ONE' }),
    );
  }

  async #put(): Promise<void> {
    const { recorder } = this;
    const key = this.random.of(KEYS);
    const { outcome } = await recorder.attempt('change', () => this.client.partition(LISTED).put(key, 0));
    if (outcome === 'ok') this.#existing.add(key);
  }

  async #delete(): Promise<void> {
    const partition = this.client.partition(LISTED);
    const keys = DELETED_KEYS.filter(() => this.random.chance(0.4));
    await this.recorder.attempt('change', () =>
      Promise.all(keys.map((key) => partition.delete(key, { consistency: 'ONE' }))),
    );
  }

  async #list(): Promise<void> {
    const { recorder, cluster } = this;
    const existing = [...this.#existing];
    const listed: string[] = [];
    const { outcome } = await recorder.attempt('scan', async () => {
      // List the keys in pages of two, until a page is empty.
      for (let count = -1; count < listed.length;) {
        count = listed.length;
        for await (const { key } of this.client.partition(LISTED).entries({ after: listed.at(-1), limit: 2 }))
          listed.push(key);
      }
    });
    if (outcome !== 'ok') return;
    cluster.world.count('keys listed');
    if (listed.join() !== KEYS.filter((key) => existing.includes(key) || listed.includes(key)).join())
      cluster.world.violated('I21', `the keys ${existing} are listed as ${listed}`, LISTED);
  }
}
