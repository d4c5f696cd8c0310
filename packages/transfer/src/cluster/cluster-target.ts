/** A partition of a running cluster as the target of an import. Keys follow the same rules as in a stopped node. */

import { randomBytes } from 'node:crypto';
import { bytesCodec, type Client, jsonCodec, type Partition } from '@mendlog/client';
import {
  decodeFrame,
  encodeFrame,
  encodePacked,
  expectSameRecord,
  formatVersion,
  frameCounter,
  ImportConflicts,
  type IndexRange,
  isSerialPartition,
  LIMITS,
  type Loaded,
  type LogRecord,
  MendlogError,
  NOTHING_LOADED,
  originFromBits,
  packItems,
  putKey,
  sumOfLoads,
} from '@mendlog/core';
import { CONSUMERS_PARTITION, importedUntilKey, type Retention, ruleFor } from '@mendlog/core/extensions';
import type { Segment } from '@mendlog/node';
import { ExpiredRecords } from '../backup/expired-records.ts';
import type { ImportOptions, ImportTarget } from '../offline/import-lines.ts';
import { lacksOptions, type ReadingOptions } from '../offline/reading-options.ts';
import { ClusterCalls } from './cluster-calls.ts';
import { batchesOf, loadFrames } from './load-frames.ts';
import { PartitionSource } from './partition-source.ts';

/** An upper bound on the time to store one batch, including all its retries. */
const BATCH_MS_MAX = 300_000;

/**
 * Decides which record of a key is the latest, for a source that has several per key in any order. See ArchivedKeys.
 */
interface KeyOrder {
  isSuperseded(record: LogRecord): boolean;
  isUndoneBy(held: LogRecord, record: LogRecord): boolean;
}

export class ClusterTarget implements ImportTarget {
  readonly #calls: ClusterCalls;
  readonly #partition: string;
  readonly #keys: Partition<Uint8Array>;
  readonly #isRenamed: boolean;
  /** The writer ID in the versions that this import creates. It sorts above that of practically any node. */
  readonly #origin = originFromBits(randomBytes(8).fill(0xff, 0, 4).readBigUInt64BE());
  readonly #internal: Partition<unknown>;
  readonly #held: PartitionSource;
  readonly #conflicts: ImportConflicts;
  readonly #client: Client;
  readonly #allowsExpired: boolean;
  #expired: ExpiredRecords | undefined;
  #toldUntilMs = 0;
  #loaded: Loaded = NOTHING_LOADED;

  constructor(
    client: Client,
    partition: string,
    {
      overwrite = false,
      allowExpired = false,
      into,
      signal,
    }: Pick<ImportOptions, 'overwrite' | 'allowExpired' | 'into'> & {
      readonly signal?: AbortSignal | undefined;
    },
  ) {
    this.#calls = new ClusterCalls(client, signal);
    this.#client = client;
    this.#allowsExpired = allowExpired;
    this.#partition = partition;
    this.#keys = client.partition(partition, { codec: bytesCodec });
    this.#isRenamed = into !== undefined;
    this.#internal = client.partition(CONSUMERS_PARTITION, { codec: jsonCodec() });
    this.#held = new PartitionSource(this.#calls, partition);
    this.#conflicts = new ImportConflicts(overwrite);
  }

  async adoptOptions(source: ReadingOptions): Promise<void> {
    const partition = this.#partition;
    await this.#calls.expectSecret();
    await this.#calls.retried(async () => {
      const { options, head, trimmedTo } = await this.#held.describe();
      if (!lacksOptions({ partition, options, hasRecords: head > trimmedTo }, source)) return;
      await (options === undefined
        ? this.#client.createPartition(partition, source)
        : this.#keys.update(source));
    });
  }

  async store(frames: readonly Uint8Array[], order?: KeyOrder): Promise<void> {
    for (const batch of batchesOf(frames, LIMITS.rangesMax)) await this.#store(batch, order);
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

  outcome(): ReturnType<ImportTarget['outcome']> {
    return { ...this.#loaded, kept: this.#conflicts.kept, replaced: this.#conflicts.replaced };
  }

  async #store(frames: readonly Uint8Array[], order: KeyOrder | undefined): Promise<void> {
    const records = frames.map(decodeFrame);
    const { head, options, trimmedTo, purgedTo, settledMs, digest } = await this.#held.describe();
    const known = await this.#alreadyHeld(records.filter(({ version }) => version.counter <= head));
    const unconfirmed = digest === undefined ? await this.#unconfirmed(known) : new Set();
    const present = await this.#present([...new Set(records.flatMap(({ key }) => key ?? []))]);
    const rewrites = new Map<string, LogRecord>();
    const stored = frames.filter((_, i) => {
      const record = records[i] as LogRecord;
      const { key = '' } = record;
      this.#conflicts.saw(record);
      const held = present.get(key);
      const isPurged = record.tombstone === true && held === undefined && record.version.counter <= purgedTo;
      if (isPurged || order?.isSuperseded(record)) return false;
      const isUndone = held !== undefined && order?.isUndoneBy(held, record);
      const action =
        held === undefined ? 'store' : this.#conflicts.resolve(record, held.version, held, isUndone);
      // A record above the head wins with its own version, so it needs no rewrite, unless an age limit would expire it
      // by its original time.
      const keepsVersion = record.version.counter > head && options?.retention?.maxAgeMs === undefined;
      if (action === 'rewrite' && !keepsVersion) rewrites.set(key, record);
      else rewrites.delete(key);
      return !rewrites.has(key) && (known.has(record) ? unconfirmed.has(record) : action !== 'skip');
    });
    if (!this.#allowsExpired) {
      this.#expired ??= await this.#limits(options?.retention);
      this.#expired.expectKept(
        this.#partition,
        stored.filter((frame) => frameCounter(frame) > trimmedTo),
      );
    }
    if (stored.length > 0) await this.#tellConsumers(settledMs);
    const loaded = await loadFrames(this.#calls, this.#partition, stored);
    await this.#rewrite([...rewrites]);
    this.#loaded = sumOfLoads(this.#loaded, { ...loaded, added: loaded.added + rewrites.size });
  }

  async #limits(own: Retention | undefined): Promise<ExpiredRecords> {
    const { retention } = this.#client;
    if (own !== undefined) {
      const { records = 0, bytes = 0 } = (await this.#calls.retried(() => this.#keys.details())) ?? {};
      return new ExpiredRecords(own, undefined, { records, bytes });
    }
    const rule = ruleFor(await this.#calls.retried(() => retention.list()), this.#partition);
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
  async #rewrite(records: readonly (readonly [key: string, record: LogRecord])[]): Promise<void> {
    if (records.length === 0) return;
    await this.#calls.expectSecret();
    if (isSerialPartition(this.#partition)) {
      const [{ head }, timeMs, origin] = [await this.#held.describe(), Date.now(), this.#origin];
      const frames = records.map(([, record], i) =>
        encodeFrame({ ...record, timeMs, version: { counter: head + 1 + i, origin } }),
      );
      await loadFrames(this.#calls, this.#partition, frames);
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
    await loadFrames(this.#calls, this.#partition, copies);
  }

  /**
   * Records that an import is in progress. A consumer that has to find its position on another replica would otherwise
   * mistake the imported records for ones that it has handled.
   */
  async #tellConsumers(nowMs: number): Promise<void> {
    if (nowMs + BATCH_MS_MAX <= this.#toldUntilMs) return;
    await this.#calls.expectSecret();
    const untilMs = nowMs + 2 * BATCH_MS_MAX;
    const key = importedUntilKey(this.#partition);
    await this.#calls.retried(() => this.#internal.put(key, untilMs, { consistency: 'QUORUM' }));
    this.#toldUntilMs = untilMs;
  }

  /**
   * Returns the records that the partition already holds. They are skipped, because storing them again would deliver
   * them again. Rejects if the partition has a different record under one of the versions.
   */
  async #alreadyHeld(records: readonly LogRecord[]): Promise<Set<LogRecord>> {
    const held = await this.#held.frames(records.map(({ version }) => version));
    for (const [i, frame] of held.entries())
      if (frame !== undefined) expectSameRecord(this.#partition, records[i] as LogRecord, decodeFrame(frame));
    return new Set(records.filter((_, i) => held[i] !== undefined));
  }

  /**
   * Returns the held records that may be on a minority of the replicas, because those differ in their segments. A read
   * finds such a record even if the other disks refuse its repair.
   */
  async #unconfirmed(held: ReadonlySet<LogRecord>): Promise<Set<LogRecord>> {
    const unconfirmed = new Set<LogRecord>();
    let segments: readonly Segment[] = [];
    for (const record of [...held].sort((a, b) => a.version.counter - b.version.counter)) {
      const { counter } = record.version;
      if (counter > (segments.at(-1)?.to ?? 0)) ({ segments } = await this.#held.segments(counter));
      const segment = segments.find(({ from, to }) => from <= counter && counter <= to);
      if (segment?.digest === undefined) unconfirmed.add(record);
    }
    return unconfirmed;
  }

  /** The current records of these keys, including tombstones. */
  async #present(keys: readonly string[]): Promise<Map<string, LogRecord>> {
    const name = this.#partition;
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
