/**
 * The index: an LMDB environment of its own that says where each record lies in the arrival log, holds
 * the digest rows, and follows the log.
 *
 * Everything that a slice of a step changes is one transaction, with the watermarks of its partitions:
 * digest rows change with the records that they sum up. Slices are made one after another. What a crash
 * undoes is made again from the log, so commits need not wait for the disk; LMDB keeps them in order. All
 * is worked out before the transaction begins, which then only writes.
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
import { type FrameOf, RecordKeys } from './record-keys.js';
import type { StepPace } from './step-pace.js';
import { type ArrivedRuns, slicesOf } from './step-slices.js';
import { arrivalLookup, type IndexedClaim, type IndexedPartition, liveValue } from './table-keys.js';
import { atOnce } from './work-slices.js';

/** Slices that are written in one transaction at most. */
const SLICES_TOGETHER_MAX = 12;
/** Usages that are written in one transaction. */
const SHARES_MAX = 2048;

/** What a step brings. */
export interface Arrived {
  /** By partition, ascending; those of each in the order of arrival. */
  readonly runs: readonly ArrivedRuns[];
  /** All entries in which they lie. */
  readonly entries: readonly ArrivedEntry[];
  /** The arrival number up to which that is all. */
  readonly applied: number;
}

/** Lets others have their turn, and no more. */
const AT_ONCE: Pick<StepPace, 'isSpread' | 'rest'> = {
  isSpread: false,
  rest: async () => await systemRuntime.nextIteration(),
};

/** Told who holds append keys whose records a trim is about to take. */
type TrimmedKeys = (appends: readonly ClaimChange[]) => Promise<void>;

export interface VersionIndexOptions extends IndexTablesOptions {
  readonly kernel: DigestKernel;
  readonly frameOf: FrameOf;
  /** What of a partition is gone, whatever the log has: see PartitionView. */
  readonly goneOf: (partitionId: number) => GoneRecords;
}

/** Reading it is the same for whoever changes it. */
export class VersionIndex extends IndexReader {
  readonly path: string;
  readonly #recordKeys: RecordKeys;
  readonly #changes: ChangeWriter;

  constructor(path: string, { kernel, frameOf, goneOf, ...options }: VersionIndexOptions) {
    const tables = new IndexTables(path, options);
    super(tables);
    this.path = path;
    this.#recordKeys = new RecordKeys(this, frameOf);
    this.#changes = new ChangeWriter({ tables, index: this, recordKeys: this.#recordKeys, kernel, goneOf });
  }

  /** The keys of records, by version, even if their frames are corrupt. */
  keysOf(
    partitionId: number,
    versions: readonly Version[],
  ): Map<string, { key: string; claim: IndexedClaim }> {
    return this.#recordKeys.search(partitionId, versions);
  }

  /** Whether steps are to be small: the disk is short. */
  get isShort(): boolean {
    return this.tables.env.isShort;
  }

  /**
   * Throws DISK_FULL where the disk has no room to follow a log that is so many bytes ahead. Small records with keys that lie
   * far apart take more here than there.
   */
  checkRoom(lagBytes: number): void {
    this.tables.env.checkRoomForAll(lagBytes);
  }

  /** Resolves when all that was committed is on the disk: what it no longer points to may then leave the log. */
  async flushed(): Promise<void> {
    await this.tables.env.flushed();
  }

  /**
   * Applies what arrived after the watermark, up to `applied`, which becomes the watermark.
   *
   * A large step is made in slices, so that others have their turn between them: each partition has a
   * watermark of its own, and the common one follows with the last slice.
   */
  async apply({ runs, entries, applied }: Arrived, pace = AT_ONCE): Promise<ChangedPartitions> {
    const usages = new EntryUsages((arrival) => this.live(arrival), entries);
    const after = new Map<number, IndexedPartition>();
    // While some slices are written the next are worked out: what these read is of other partitions. They are written only
    // where those before them were.
    let written = Promise.resolve();
    let isWriting = false;
    const commit = async (writes: IndexWrites) => {
      await written;
      isWriting = true;
      written = this.tables.commit(writes).finally(() => {
        isWriting = false;
      });
      // It is looked at before the next are written.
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
      for (let from = 0; from < arrived.length; from += SHARES_MAX) {
        writeUsages(this.tables, writes, arrived.slice(from, from + SHARES_MAX));
        await commit(writes);
        writes = new IndexWrites();
      }
    } finally {
      // Also where working a slice out fails: whoever tries again reads what is written by then.
      await written;
    }
    await this.tables.commit(writes, applied);
    return after;
  }

  /** The same, done on return, of entries that were read from the disk. */
  applySync({ runs, entries, applied }: Arrived): void {
    const usages = new EntryUsages((arrival) => this.live(arrival), entries);
    const writes = new IndexWrites();
    atOnce(this.#changes.slice(writes, runs, { usages, applied, after: new Map(), isOfDisk: true }));
    writeUsages(this.tables, writes, usages.arrived());
    this.tables.commitSync(writes, applied);
  }

  /**
   * Removes the oldest records at or below `trimmedTo`, so many at most. None are left where it were fewer
   * than the limit, and `cleanedTo` says so. Who held their append keys is told before.
   */
  async clean(
    partitionId: number,
    { trimmedTo, limit, taking }: { trimmedTo: number; limit: number; taking: TrimmedKeys },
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
   * Removes those records for which this is true, of so many from a version on up to the counter `to`. `next` is where
   * to go on; undefined where that was the end. `purgedTo` rises to the last counter that is done.
   */
  async purge(
    partitionId: number,
    isCancelled: (record: LocatedRecord) => boolean,
    { from, to, limit }: { from: Version; to: number; limit: number },
  ): Promise<{ removed: readonly LocatedRecord[]; after: IndexedPartition; next: Version | undefined }> {
    const looked = this.range(partitionId, { from, to: { counter: to, origin: ORIGIN_HIGHEST }, limit });
    const last = looked.length < limit ? undefined : looked.at(-1)?.version;
    // A step ends between two counters, unless one counter fills it.
    const cut = looked.findIndex(({ version }) => version.counter === last?.counter);
    const removed = (cut > 0 ? looked.slice(0, cut) : looked).filter(isCancelled);
    const next = cut > 0 ? looked[cut]?.version : last && versionAfter(last);
    const before = this.partition(partitionId);
    if (removed.length === 0 && next !== undefined) return { removed, after: before, next };
    const purgedTo = next === undefined ? to : Math.max(before.purgedTo, next.counter - 1);
    return { removed, after: await this.#remove(partitionId, removed, { purgedTo }), next };
  }

  /** Removes records on another replica's evidence; their entries are to be compacted. */
  async drop(partitionId: number, removed: readonly LocatedRecord[]): Promise<IndexedPartition> {
    return await this.#remove(partitionId, removed, {});
  }

  /** Of appends that a trim takes it remembers the keys. */
  async #remove(
    partitionId: number,
    removed: readonly LocatedRecord[],
    progress: Removal['progress'],
    taking?: TrimmedKeys,
  ): Promise<IndexedPartition> {
    const held = removed.flatMap((record) => this.#recordKeys.heldBy(partitionId, record));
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

  /** Notes that these entries are removed from the log, or hold only what is live. */
  async settle(entries: readonly { arrival: number; bytesInLog: number }[]): Promise<void> {
    const writes = new IndexWrites();
    for (const { arrival, bytesInLog } of entries) {
      const usage = this.live(arrival);
      writes.remove(this.tables.compactable, arrivalLookup(arrival));
      if (usage !== undefined)
        writes.put(this.tables.live, arrivalLookup(arrival), liveValue({ ...usage, bytesInLog }));
    }
    await this.tables.commit(writes);
  }

  /** Copies it as it is at one moment into a folder that is there; whoever closes it waits for that. */
  async copyTo(folder: string): Promise<void> {
    await this.tables.copyTo(folder);
  }

  async close(): Promise<void> {
    await this.tables.env.close();
  }
}
