/** A partition of a running cluster as the target of an import. Keys follow the same rules as in a stopped node. */
import { bytesCodec, type Client, type Partition } from '@mendlog/client';
import {
  decodeFrame,
  encodePacked,
  expectSameRecord,
  ImportConflicts,
  LIMITS,
  type LogRecord,
  MendlogError,
  packItems,
  putKey,
} from '@mendlog/core';
import type { Loaded } from '@mendlog/node';
import type { ImportTarget } from '@mendlog/node/formats';
import { ClusterCalls } from './cluster-calls.js';
import { batchesOf, loadFrames, sumOfLoads } from './load-frames.js';
import { PartitionSource } from './partition-source.js';

export class ClusterTarget implements ImportTarget {
  readonly #calls: ClusterCalls;
  readonly #partition: Partition<Uint8Array>;
  readonly #held: PartitionSource;
  readonly #conflicts: ImportConflicts;
  #loaded: Loaded = { added: 0, trimmedTo: 0, fencedTo: 0 };

  constructor(
    client: Client,
    partition: string,
    {
      overwrite = false,
      signal,
    }: { readonly overwrite?: boolean | undefined; readonly signal?: AbortSignal | undefined },
  ) {
    this.#calls = new ClusterCalls(client, signal);
    this.#partition = client.partition(partition, { codec: bytesCodec });
    this.#held = new PartitionSource(this.#calls, partition);
    this.#conflicts = new ImportConflicts(overwrite);
  }

  async store(frames: readonly Uint8Array[]): Promise<void> {
    for (const batch of batchesOf(frames, LIMITS.rangesMax)) await this.#store(batch);
  }

  outcome(): ReturnType<ImportTarget['outcome']> {
    return { ...this.#loaded, kept: this.#conflicts.kept, replaced: this.#conflicts.replaced };
  }

  async #store(frames: readonly Uint8Array[]): Promise<void> {
    const records = frames.map(decodeFrame);
    await this.#expectVersionsFree(records);
    const present = await this.#present([...new Set(records.flatMap(({ key }) => key ?? []))]);
    const rewrites = new Map<string, LogRecord>();
    const stored = frames.filter((_, i) => {
      const record = records[i] as LogRecord;
      const { key = '' } = record;
      this.#conflicts.saw(record);
      const held = present.get(key);
      const action = held === undefined ? 'store' : this.#conflicts.resolve(record, held.version, held);
      if (action === 'rewrite') rewrites.set(key, record);
      else rewrites.delete(key);
      return action === 'store';
    });
    const loaded = await loadFrames(this.#calls, this.#partition.name, stored);
    const how = { consistency: 'QUORUM' } as const;
    const write = ([key, { tombstone, value }]: [string, LogRecord]) =>
      this.#calls.retried(() =>
        tombstone ? this.#partition.delete(key, how) : this.#partition.put(key, value, how),
      );
    await Promise.all([...rewrites].map(write));
    this.#loaded = sumOfLoads(this.#loaded, { ...loaded, added: loaded.added + rewrites.size });
  }

  async #expectVersionsFree(records: readonly LogRecord[]): Promise<void> {
    const { head } = await this.#held.describe();
    const candidates = records.filter(({ version }) => version.counter <= head);
    const held = await this.#held.frames(candidates.map(({ version }) => version));
    for (const [i, frame] of held.entries())
      if (frame !== undefined)
        expectSameRecord(this.#partition.name, candidates[i] as LogRecord, decodeFrame(frame));
  }

  /** The current records of these keys, including tombstones. */
  async #present(keys: readonly string[]): Promise<Map<string, LogRecord>> {
    const { name } = this.#partition;
    const present = new Map<string, LogRecord>();
    for (let left = keys; left.length > 0; ) {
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
