/** A partition of a running cluster as the target of an import. */

import { randomBytes } from 'node:crypto';
import { bytesCodec, type Client, jsonCodec, type Partition } from '@mendlog/client';
import {
  decodeFrame,
  encodeFrame,
  encodePacked,
  formatVersion,
  type IndexRange,
  isSerialPartition,
  LIMITS,
  type Loaded,
  type LogRecord,
  MendlogError,
  originFromBits,
  packItems,
  putKey,
} from '@mendlog/core';
import { refusalDuringRestore, type SettingsPatch } from '@mendlog/core/cluster';
import { CONSUMERS_PARTITION, importedUntilKey, type Retention, ruleFor } from '@mendlog/core/extensions';
import type { Described, Segment } from '@mendlog/node';
import { ExpiredRecords } from '../backup/expired-records.ts';
import { ClusterCalls } from '../cluster/cluster-calls.ts';
import { batchesOf, loadFrames } from '../cluster/load-frames.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import type { OptionsState } from './exported-options.ts';
import type { ImportOptions } from './import-lines.ts';
import type { Holdings, ImportTarget } from './import-rules.ts';

/** An upper bound on the time to store one batch, including all its retries. */
const BATCH_MS_MAX = 300_000;

export class ClusterTarget implements ImportTarget {
  readonly partition: string;
  readonly hasUnseenNodes = false;
  readonly #calls: ClusterCalls;
  readonly #keys: Partition<Uint8Array>;
  readonly #isRenamed: boolean;
  /** The writer ID in the versions that this import creates. It sorts above that of practically any node. */
  readonly #origin = originFromBits(randomBytes(8).fill(0xff, 0, 4).readBigUInt64BE());
  readonly #internal: Partition<unknown>;
  readonly #held: PartitionSource;
  readonly #client: Client;
  #toldUntilMs = 0;
  #settledMs = 0;

  constructor(
    client: Client,
    partition: string,
    { into, signal }: Pick<ImportOptions, 'into'> & { readonly signal?: AbortSignal | undefined },
  ) {
    this.#calls = new ClusterCalls(client, signal);
    this.#client = client;
    this.partition = partition;
    this.#keys = client.partition(partition, { codec: bytesCodec });
    this.#isRenamed = into !== undefined;
    this.#internal = client.partition(CONSUMERS_PARTITION, { codec: jsonCodec() });
    this.#held = new PartitionSource(this.#calls, partition);
  }

  async optionsState(): Promise<OptionsState> {
    await this.#calls.expectSecret();
    const { options, head, trimmedTo } = await this.#describeWritable();
    return { options, hasRecords: head > trimmedTo, ...(await this.#calls.clusterSize()) };
  }

  async setOptions(patch: SettingsPatch, replicationFactor?: number): Promise<void> {
    await this.#calls.retried(async () => {
      if ((await this.#held.describe()).options === undefined)
        await this.#client.createPartition(this.partition, { replicationFactor });
      if (Object.values(patch).some((value) => value !== undefined)) await this.#keys.update(patch);
    });
  }

  batchesOf(frames: readonly Uint8Array[]): Iterable<Uint8Array[]> {
    return batchesOf(frames, LIMITS.rangesMax);
  }

  async countersOf(partition: string): Promise<IndexRange> {
    const { trimmedTo, head } = await new PartitionSource(this.#calls, partition).describe();
    return { from: trimmedTo + 1, to: head };
  }

  pagesOf(partition: string, counters: IndexRange): AsyncIterable<readonly Uint8Array[]> {
    return new PartitionSource(this.#calls, partition, { skipsLost: true }).pages(counters, {
      withErasers: true,
    });
  }

  async *internalKeys(prefix: string): AsyncIterable<readonly Uint8Array[]> {
    await this.#calls.expectSecret();
    yield* new PartitionSource(this.#calls, CONSUMERS_PARTITION).keys({ prefix });
  }

  async holdings(records: readonly LogRecord[]): Promise<Holdings> {
    const { head, options, trimmedTo, purgedTo, settledMs, digest } = await this.#describeWritable();
    this.#settledMs = settledMs;
    const older = records.filter(({ version }) => version.counter <= head);
    const frames = await this.#held.frames(older.map(({ version }) => version));
    const copies = new Map(older.map((record, i) => [record, frames[i]]));
    const known = older.filter((record) => copies.get(record) !== undefined);
    return {
      head,
      trimmedTo,
      purgedTo,
      retention: options?.retention,
      copies: records.map((record) => copies.get(record)),
      unsafe: digest === undefined ? await this.#unconfirmed(known) : new Set(),
      keys: await this.#present([...new Set(records.flatMap(({ key }) => key ?? []))]),
    };
  }

  async load(frames: readonly Uint8Array[]): Promise<Loaded> {
    await this.#tellConsumers(this.#settledMs);
    return await loadFrames(this.#calls, this.partition, frames);
  }

  async limits(own: Retention | undefined): Promise<ExpiredRecords> {
    const { retention } = this.#client;
    if (own !== undefined) {
      const { records = 0, bytes = 0 } = (await this.#calls.retried(() => this.#keys.details())) ?? {};
      return new ExpiredRecords(own, undefined, { records, bytes });
    }
    const rule = ruleFor(await this.#calls.retried(() => retention.list()), this.partition);
    if (rule?.maxTotalBytes === undefined) return new ExpiredRecords(own, rule);
    const { pattern, ...limits } = rule;
    const { total } = await this.#calls.retried(() => retention.preview(pattern, limits));
    return new ExpiredRecords(own, rule, { records: 0, bytes: total.storedBytes });
  }

  /**
   * Writes values as new records. The node that writes them may issue the same versions in the source partition, whose
   * records could then not be imported later. So in an import under another name, each new record is replaced by a copy
   * with the same counter and this import's writer ID. In a serial partition, a write would end the import, so only such
   * copies are stored.
   */
  async rewrite(byKey: ReadonlyMap<string, LogRecord>): Promise<void> {
    const records = [...byKey];
    await this.#calls.expectSecret();
    if (isSerialPartition(this.partition)) {
      const [{ head }, timeMs, origin] = [await this.#held.describe(), Date.now(), this.#origin];
      const frames = records.map(([, record], i) =>
        encodeFrame({ ...record, timeMs, version: { counter: head + 1 + i, origin } }),
      );
      await loadFrames(this.#calls, this.partition, frames);
      return;
    }
    const how = { consistency: 'QUORUM' } as const;
    const written = await Promise.all(
      records.map(([key, { tombstone, value }]) =>
        this.#calls.retried(() =>
          tombstone ? this.#keys.delete(key, how) : this.#keys.put(key, value, how),
        ),
      ),
    );
    if (!this.#isRenamed) return;
    const versions = new Set(written.map(({ version }) => version));
    const copies = [...(await this.#present(records.map(([key]) => key))).values()]
      .filter(({ version }) => versions.has(formatVersion(version)))
      .map((record) => encodeFrame({ ...record, version: { ...record.version, origin: this.#origin } }));
    await loadFrames(this.#calls, this.partition, copies);
  }

  /** Rejects with OVERLOADED during a restore. The nodes cannot refuse an import, since both load records alike. */
  async #describeWritable(): Promise<Described> {
    const described = await this.#held.describe();
    const refusal = refusalDuringRestore(this.partition, described.options ?? {});
    if (refusal !== undefined) throw refusal;
    return described;
  }

  /**
   * Records that an import is in progress. A consumer that has to find its position on another replica would otherwise
   * mistake the imported records for ones that it has handled.
   */
  async #tellConsumers(nowMs: number): Promise<void> {
    if (nowMs + BATCH_MS_MAX <= this.#toldUntilMs) return;
    await this.#calls.expectSecret();
    const untilMs = nowMs + 2 * BATCH_MS_MAX;
    const key = importedUntilKey(this.partition);
    await this.#calls.retried(() => this.#internal.put(key, untilMs, { consistency: 'QUORUM' }));
    this.#toldUntilMs = untilMs;
  }

  /**
   * Returns the held records that may be on a minority of the replicas, because those differ in their segments. A read
   * finds such a record even if the other disks refuse its repair.
   */
  async #unconfirmed(held: readonly LogRecord[]): Promise<Set<LogRecord>> {
    const unconfirmed = new Set<LogRecord>();
    let segments: readonly Segment[] = [];
    for (const record of held.toSorted((a, b) => a.version.counter - b.version.counter)) {
      const { counter } = record.version;
      if (counter > (segments.at(-1)?.to ?? 0)) ({ segments } = await this.#held.segments(counter));
      const segment = segments.find(({ from, to }) => from <= counter && counter <= to);
      if (segment?.digest === undefined) unconfirmed.add(record);
    }
    return unconfirmed;
  }

  /** The current records of these keys, including tombstones. */
  async #present(keys: readonly string[]): Promise<Map<string, LogRecord>> {
    const name = this.partition;
    const present = new Map<string, LogRecord>();
    for (let left = keys; left.length > 0;) {
      const input = {
        packed: encodePacked([packItems(name, left.map(putKey))]),
        consistency: 'QUORUM',
      } as const;
      const { frames, failed } = await this.#calls.call(name, async (call) => {
        const response = await call.batches.get.query(input);
        // Keys that did not fit in the response are asked for again.
        const [, error] = response.failed.find(([, { code }]) => code !== 'TOO_LARGE') ?? [];
        if (error !== undefined) throw MendlogError.fromShape(error);
        return response;
      });
      for (const [i, key] of left.entries()) if (frames[i]?.length) present.set(key, decodeFrame(frames[i]));
      const asked = left;
      left = failed.map(([i]) => asked[i] as string);
    }
    return present;
  }
}
