/**
 * The index: a separate LMDB environment that follows the arrival log, and holds the location of each record
 * and the digest rows.
 *
 * Each slice of a step commits atomically with the watermarks of its partitions, so digest rows change
 * together with the records they sum. Slices run in sequence. Anything a crash undoes is replayed from the
 * log, so commits need not wait for a flush; LMDB keeps them in order. All writes are computed before the
 * transaction begins.
 */

import { type DigestKernel, ORIGIN_HIGHEST, VERSION_LOWEST, type Version, versionAfter } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { runCooperatively } from '../../common/run-cooperatively.js';
import { isAppendKey } from '../bytes/key-text.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { ClaimChange } from './append-pages.js';
import { ChangeWriter, type GoneRecords, type Removal } from './change-writer.js';
import type { ChangedPartitions } from './digest-rows.js';
import { type ArrivedEntry, EntryUsages, writeUsages } from './entry-usages.js';
import { IndexReader } from './index-reader.js';
import { IndexTables, type IndexTablesOptions } from './index-tables.js';
import { IndexWrites } from './index-writes.js';
import { RANGE_COUNTERS } from './packed-range.js';
import type { PackedLog } from './packed-ranges.js';
import { touchedRanges } from './range-unpacking.js';
import { type FrameOf, RecordKeys } from './record-keys.js';
import type { StepPace } from './step-pace.js';
import { type ArrivedRuns, slicesOf } from './step-slices.js';
import { arrivalLookup, type IndexedClaim, type IndexedPartition, liveValue } from './table-keys.js';
import { atOnce } from './work-slices.js';

/** Maximum slices per transaction. */
const SLICES_TOGETHER_MAX = 12;
/** Maximum entry usages per transaction. */
const USAGES_MAX = 2048;

/** The input of an index step. */
export interface Arrived {
  /** Ascending by partition, and in arrival order within each. */
  readonly runs: readonly ArrivedRuns[];
  /** The entries that contain the runs. */
  readonly entries: readonly ArrivedEntry[];
  /** The arrival number up to which the runs are complete. */
  readonly applied: number;
}

/** Yields between slices, but never pauses. */
const AT_ONCE: Pick<StepPace, 'isSpread' | 'rest'> = {
  isSpread: false,
  rest: async () => await systemRuntime.nextIteration(),
};

const NO_PACKS: PackedLog = { has: () => false, entryOf: () => undefined, onLost() {} };

/** Receives the claims of the append records that a trim is about to remove. */
type TrimmedKeys = (appends: readonly ClaimChange[]) => Promise<void>;

export interface VersionIndexOptions extends IndexTablesOptions {
  readonly kernel: DigestKernel;
  readonly frameOf: FrameOf;
  readonly packed?: PackedLog;
  /** Which records of a partition are deleted, even if still in the log: see PartitionView. */
  readonly goneOf: (partitionId: number) => GoneRecords;
}

export class VersionIndex extends IndexReader {
  readonly path: string;
  readonly #recordKeys: RecordKeys;
  readonly #changes: ChangeWriter;

  constructor(path: string, { kernel, frameOf, goneOf, packed = NO_PACKS, ...options }: VersionIndexOptions) {
    const tables = new IndexTables(path, options);
    super(tables, packed);
    this.path = path;
    this.#recordKeys = new RecordKeys(this, { frameOf, entryOf: packed.entryOf });
    this.#changes = new ChangeWriter({ tables, index: this, recordKeys: this.#recordKeys, kernel, goneOf });
  }

  /** The keys of records, by version, even if their frames are corrupt. */
  keysOf(
    partitionId: number,
    versions: readonly Version[],
  ): Map<string, { key: string; claim: IndexedClaim }> {
    return this.#recordKeys.search(partitionId, versions);
  }

  /** Whether disk space is low, so that steps should be small. */
  get isShort(): boolean {
    return this.tables.env.isShort;
  }

  /**
   * Throws DISK_FULL if there is not enough disk space to index `lagBytes` of the log. Small records with
   * scattered keys take more space in the index than in the log.
   */
  checkCapacity(lagBytes: number): void {
    this.tables.env.checkRoomForAll(lagBytes);
  }

  /** Resolves when all commits are flushed. Records no longer referenced may then leave the log. */
  async flushed(): Promise<void> {
    await this.tables.env.flushed();
  }

  /**
   * Applies the records above the watermark up to `applied`, which becomes the new watermark.
   *
   * A large step runs in slices and yields between them. Each partition has its own watermark, and the global
   * one advances with the last slice.
   */
  async apply({ runs, entries, applied }: Arrived, pace = AT_ONCE): Promise<ChangedPartitions> {
    // One commit for each, or scattered late records would hold all their ranges in memory at once.
    for (const [id, added] of runs)
      for (const number of touchedRanges({ added, removed: [] }, this.partition(id).head))
        if (this.packed.get(id, number) !== undefined) await this.unpack(id, number * RANGE_COUNTERS);
    const usages = new EntryUsages((arrival) => this.live(arrival), entries);
    const after = new Map<number, IndexedPartition>();
    // The next slices are computed while earlier ones are written, which is safe because they read other
    // partitions. They are written only if the earlier ones succeeded.
    let written = Promise.resolve();
    let isWriting = false;
    const commit = async (writes: IndexWrites) => {
      await written;
      isWriting = true;
      written = this.tables.commit(writes).finally(() => {
        isWriting = false;
      });
      // The error is handled before the next write.
      written.catch(() => undefined);
    };
    let writes = new IndexWrites();
    try {
      let together = 0;
      const slices = slicesOf(runs);
      for (const [i, slice] of slices.entries()) {
        await runCooperatively(
          systemRuntime,
          this.#changes.slice(writes, slice, { usages, applied, after, isOfDisk: false }),
        );
        together++;
        const isLast = i === slices.length - 1;
        if (!isLast) await pace.rest((i + 1) / slices.length);
        if (!isLast && together < SLICES_TOGETHER_MAX && (isWriting || pace.isSpread)) continue;
        await commit(writes);
        writes = new IndexWrites();
        together = 0;
      }
      const arrived = usages.arrived();
      for (let from = 0; from < arrived.length; from += USAGES_MAX) {
        writeUsages(this.tables, writes, arrived.slice(from, from + USAGES_MAX));
        await commit(writes);
        writes = new IndexWrites();
      }
    } finally {
      // Wait even if computing a slice failed, so that a retry reads everything written so far.
      await written;
    }
    await this.tables.commit(writes, applied);
    return after;
  }

  /** Like apply(), but synchronous, for entries that were read from disk. */
  applySync({ runs, entries, applied }: Arrived): void {
    const usages = new EntryUsages((arrival) => this.live(arrival), entries);
    const writes = new IndexWrites();
    atOnce(this.#changes.slice(writes, runs, { usages, applied, after: new Map(), isOfDisk: true }));
    writeUsages(this.tables, writes, usages.arrived());
    this.tables.commitSync(writes, applied);
  }

  /**
   * Removes up to `limit` of the oldest records at or below `trimmedTo`. If there were fewer, none remain and
   * `cleanedTo` advances. Their append keys are remembered and passed to `taking` first, if that is given.
   */
  async clean(
    partitionId: number,
    { trimmedTo, limit, taking }: { trimmedTo: number; limit: number; taking: TrimmedKeys | undefined },
  ): Promise<{ removed: readonly LocatedRecord[]; after: IndexedPartition }> {
    const removed = this.range(partitionId, {
      from: VERSION_LOWEST,
      to: { counter: trimmedTo, origin: ORIGIN_HIGHEST },
      limit,
    });
    const cleanedTo = removed.length < limit ? trimmedTo : this.partition(partitionId).cleanedTo;
    const after = await this.#remove(partitionId, removed, { cleanedTo }, taking);
    if (this.tables.trimmedAppends.isFull(partitionId)) {
      const writes = new IndexWrites();
      this.tables.trimmedAppends.forget(writes, partitionId);
      await this.tables.commit(writes);
    }
    return { removed, after };
  }

  /**
   * Scans up to `limit` records from version `from` to counter `to`, and removes the cancelled ones. `next`
   * is where to resume, or undefined at the end. `purgedTo` advances to the last completed counter.
   */
  async purge(
    partitionId: number,
    isCancelled: (record: LocatedRecord) => boolean,
    { from, to, limit }: { from: Version; to: number; limit: number },
  ): Promise<{ removed: readonly LocatedRecord[]; after: IndexedPartition; next: Version | undefined }> {
    const scanned = this.range(partitionId, { from, to: { counter: to, origin: ORIGIN_HIGHEST }, limit });
    const last = scanned.length < limit ? undefined : scanned.at(-1)?.version;
    // A step ends between two counters, unless one counter fills it.
    const cut = scanned.findIndex(({ version }) => version.counter === last?.counter);
    const removed = (cut > 0 ? scanned.slice(0, cut) : scanned).filter(isCancelled);
    const next = cut > 0 ? scanned[cut]?.version : last && versionAfter(last);
    const before = this.partition(partitionId);
    if (removed.length === 0 && next !== undefined) return { removed, after: before, next };
    const purgedTo = next === undefined ? to : Math.max(before.purgedTo, next.counter - 1);
    return { removed, after: await this.#remove(partitionId, removed, { purgedTo }), next };
  }

  /** Removes records on another replica's evidence, and marks their entries for compaction. */
  async drop(partitionId: number, removed: readonly LocatedRecord[]): Promise<IndexedPartition> {
    return await this.#remove(partitionId, removed, {});
  }

  /** With `taking` (a trim), also remembers the append keys of the removed records. */
  async #remove(
    partitionId: number,
    removed: readonly LocatedRecord[],
    progress: Removal['progress'],
    taking?: TrimmedKeys,
  ): Promise<IndexedPartition> {
    const held = this.#recordKeys.heldBy(partitionId, removed);
    const writes = new IndexWrites();
    const after = this.#changes.removal(writes, partitionId, { removed, held, progress });
    if (taking !== undefined) {
      const appends = held.filter(([key]) => isAppendKey(key));
      await taking(appends);
      this.tables.trimmedAppends.add(writes, partitionId, appends);
    }
    await this.tables.commit(writes);
    return after;
  }

  /** One step of PackedRanges.pack(). */
  async packRanges(unpackedFrom: Map<number, number>): Promise<void> {
    const writes = new IndexWrites();
    this.packed.pack(writes, unpackedFrom, (id) => this.partition(id).head);
    if (writes.size > 0) await this.tables.commit(writes);
  }

  /** Like packRanges(), but synchronous and complete. It keeps a rebuilt index from growing to its full size. */
  packRangesSync(unpackedFrom: Map<number, number>): void {
    const writes = new IndexWrites();
    while (unpackedFrom.size > 0) this.packed.pack(writes, unpackedFrom, (id) => this.partition(id).head);
    if (writes.size > 0) this.tables.commitSync(writes, this.applied);
  }

  /** Turns the packed range with this counter back into blocks. */
  async unpack(partitionId: number, counter: number): Promise<IndexedPartition> {
    const writes = new IndexWrites();
    const after = this.#changes.removal(writes, partitionId, {
      removed: [],
      held: [],
      progress: {},
      unpacks: counter,
    });
    await this.tables.commit(writes);
    return after;
  }

  /** Records that these entries were removed from the log or compacted, or else stay as they are. */
  async settle(entries: readonly { arrival: number; bytesInLog?: number }[]): Promise<void> {
    const writes = new IndexWrites();
    for (const { arrival, bytesInLog } of entries) {
      const usage = this.live(arrival);
      writes.remove(this.tables.compactable, arrivalLookup(arrival));
      if (usage !== undefined && bytesInLog !== undefined)
        writes.put(this.tables.live, arrivalLookup(arrival), liveValue({ ...usage, bytesInLog }));
    }
    await this.tables.commit(writes);
  }

  /** Copies a snapshot of the index into an existing directory. Closing waits for the copy. */
  async copyTo(folder: string, signal?: AbortSignal): Promise<void> {
    await this.tables.copyTo(folder, signal);
  }

  async close(): Promise<void> {
    await this.tables.env.close();
  }
}
