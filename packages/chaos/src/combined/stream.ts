/** One partition with its writer, its consumers, and the checks of every way to read it. */

import type { Client, ConsumeOptions, CreatePartitionOptions, Partition } from '@mendlog/client';
import { jsonCodec } from '@mendlog/client';
import { outcomesOf } from '@mendlog/client/internal';
import type { Partitions } from '@mendlog/node';
import { type Acknowledged, type Line, lineOf, Reading } from './ledger.ts';
import type { Run } from './run.ts';

export interface StreamPlan {
  readonly name: string;
  readonly options: CreatePartitionOptions & { readonly retention: { readonly maxRecords: number } };
  readonly batchRecords: number;
  /** How long the consumer takes for a batch while faults are on. */
  readonly handlerMs: number;
}

const LINES = { codec: jsonCodec<Line>() };
export const CONSUMER = 'archive';
/**
 * The fraction of `maxRecords` that retention must keep. It is below 1, because a retried append may count twice until
 * the replicas have synchronized.
 */
const KEPT_SHARE_MIN = 0.9;

export class Stream {
  readonly name: string;
  isHurried = false;
  readonly #run: Run;
  readonly #client: Client;
  readonly #plan: StreamPlan;
  readonly #partition: Partition<Line>;
  readonly #acknowledged = new Map<number, number>();
  readonly #consumed = new Reading();
  #next = 1;
  #batches = 0;

  constructor(run: Run, client: Client, plan: StreamPlan) {
    this.name = plan.name;
    this.#run = run;
    this.#client = client;
    this.#plan = plan;
    this.#partition = client.partition(plan.name, LINES);
  }

  /** A snapshot of the records that have been acknowledged so far. */
  get acknowledged(): Acknowledged {
    return new Map(this.#acknowledged);
  }

  async create(): Promise<void> {
    await this.#run.until(`${this.name} to be created`, async () => {
      if ((await this.#partition.details()) === undefined)
        await this.#client.createPartition(this.name, this.#plan.options);
      await this.#client.consumers.reset(this.name, CONSUMER, { to: 'start' });
    });
  }

  /**
   * Writes a batch of appends. Every fifth batch is a few puts instead, so that the store cannot index the appends
   * around them as one contiguous range.
   */
  async writeBatch(): Promise<void> {
    const isKeyed = ++this.#batches % 5 === 0;
    const lines = Array.from({ length: isKeyed ? 3 : this.#plan.batchRecords }, () => lineOf(this.#next++));
    const results = await outcomesOf(
      isKeyed
        ? this.#partition.putMany(lines.map((line) => [`key${line.n}`, line]))
        : this.#partition.appendAll(lines),
    );
    for (const [i, result] of results.entries()) {
      if (result.ok) this.#acknowledged.set((lines[i] as Line).n, result.id);
      this.#run.count(result.ok ? 'records acknowledged' : 'writes failed');
    }
  }

  /** Runs the partition's long-lived consumer until the chaos run ends. */
  consume(): Promise<void> {
    const { options, handlerMs } = this.#plan;
    const reported = this.#reportingTo(this.#consumed);
    return this.#partition.consume(
      CONSUMER,
      async (records) => {
        for (const { value } of records) this.#consumed.add(value);
        await this.#run.pause(this.isHurried ? 0 : handlerMs);
      },
      // If retention waits for this consumer, ignore reported gaps, so that a record it misses counts as a violation.
      { ...reported, ...(options.waitFor && { onGap() {} }), batchWaitMs: 250, signal: this.#run.signal },
    );
  }

  /** Checks that a new consumer has received every record by the time that `onCaughtUp` is called. */
  async checkNewConsumer(client: Client): Promise<void> {
    const [run, acknowledged, reading] = [this.#run, this.acknowledged, new Reading()];
    await run.until(`a reset in ${this.name}`, () =>
      this.#client.consumers.reset(this.name, 'new', { to: 'start' }),
    );
    await this.#excuseTrimmed(reading, this.#client);
    const done = new AbortController();
    const consuming = client
      .partition(this.name, LINES)
      .consume(
        'new',
        (records) => {
          for (const { value } of records) reading.add(value);
        },
        { ...this.#reportingTo(reading), signal: done.signal, onCaughtUp: () => done.abort() },
      )
      .catch(run.fail);
    await run
      .until(`a new consumer of ${this.name} to catch up`, () => done.signal.aborted)
      .finally(() => done.abort());
    await consuming;
    this.#expectAll('a consumer that has caught up', reading, acknowledged);
  }

  /**
   * Checks that a scan returns every acknowledged record that is not trimmed. `client` may be that of a restored
   * cluster.
   */
  async checkScan(acknowledged: Acknowledged, client = this.#client): Promise<void> {
    const what = client === this.#client ? 'a scan' : 'a restored copy';
    const reading = await this.#read(what, client, () =>
      client.partition(this.name, LINES).scan({ signal: this.#run.signal }),
    );
    this.#expectAll(what, reading, acknowledged);
  }

  async checkSearch(): Promise<void> {
    const errors = new Map([...this.#acknowledged].filter(([n]) => lineOf(n).level === 'error'));
    const search = () => this.#client.search<Line>(this.name, 'level:error', { signal: this.#run.signal });
    this.#expectAll('a search', await this.#read('a search', this.#client, search), errors);
  }

  /**
   * Checks that the writer, the consumer and retention all get past these records, then stops tracking the trimmed
   * ones.
   */
  async checkProgress(acknowledged: Acknowledged): Promise<void> {
    const run = this.#run;
    await run.until(`a write to ${this.name}`, () => this.#acknowledged.size > acknowledged.size);
    await run.until(`the consumer of ${this.name}`, () =>
      this.#expectAll('the consumer', this.#consumed, acknowledged),
    );
    const expired = [...acknowledged.values()].at(-1 - this.#plan.options.retention.maxRecords) ?? 0;
    await run.until(
      `retention in ${this.name}`,
      async () => (await this.#trimmedTo(this.#client)) >= expired,
    );
    for (const [n, counter] of acknowledged) if (counter <= expired) this.#acknowledged.delete(n);
    const [lowest = 0] = this.#acknowledged.keys();
    this.#consumed.forget(lowest, expired);
  }

  async #read(
    what: string,
    client: Client,
    records: () => AsyncIterable<{ readonly value?: Line | undefined }>,
  ): Promise<Reading> {
    const reading = await this.#run.until(`${what} of ${this.name}`, async () => {
      const attempt = new Reading();
      for await (const { value } of records()) attempt.add(value);
      return attempt;
    });
    await this.#excuseTrimmed(reading, client);
    return reading;
  }

  /** Marks the trimmed records as allowed to be missing from a reading. Rejects if retention has trimmed too many. */
  async #excuseTrimmed(reading: Reading, client: Client): Promise<void> {
    const to = await this.#run.until(`the watermark of ${this.name}`, () => this.#trimmedTo(client));
    const [lastTrimmed] = [...this.#acknowledged].findLast(([, counter]) => counter <= to) ?? [];
    if (
      lastTrimmed !== undefined &&
      this.#next - lastTrimmed < KEPT_SHARE_MIN * this.#plan.options.retention.maxRecords
    )
      throw new Error(
        `${this.name} is trimmed to ${to}, which leaves only ${this.#next - lastTrimmed} records`,
      );
    reading.excuse({ from: 0, to });
  }

  /** Returns the highest trim watermark among the replicas. One node's may lag, since the coordinator trims last. */
  async #trimmedTo(client: Client): Promise<number> {
    const { nodes } = await client.cluster.status();
    const lists = await Promise.allSettled(
      nodes.map(async ({ url }) => {
        const response = await fetch(`${url}/api/partitions`, { signal: AbortSignal.timeout(10_000) });
        const { partitions }: Partitions = JSON.parse(await response.text());
        return partitions.find(({ partitionId }) => partitionId === this.name)?.trimmedTo ?? 0;
      }),
    );
    return Math.max(0, ...lists.map((list) => (list.status === 'fulfilled' ? list.value : 0)));
  }

  #reportingTo(reading: Reading): ConsumeOptions {
    return {
      onError() {},
      // A reported loss is only counted: an unacknowledged record may have had only the copy that was corrupted. An
      // acknowledged record that is missing is still a violation.
      onLost: () => this.#run.count('losses reported'),
      onGap: (gap) => {
        if (gap.cause !== 'trim') return;
        reading.excuse(gap);
        this.#run.count('gaps reported');
      },
    };
  }

  #expectAll(reader: string, reading: Reading, acknowledged: Acknowledged): void {
    const problem = reading.problemWith(acknowledged);
    if (problem !== undefined) throw new Error(`in ${this.name}, ${reader} ${problem}`);
    this.#run.count('readings checked');
  }
}
