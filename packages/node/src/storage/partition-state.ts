/** What the store knows of a partition, all that is flushed included. */
import { type DigestKernel, ROW_BYTES } from '@mendlog/core';
import { RowChanges } from './index/row-changes.js';
import type { IndexedPartition } from './index/table-keys.js';
import { DamagedRecords } from './integrity/corrupt-record-set.js';
import type { LocatedRecord, Run } from './log/located-record.js';
import type { LoggedPartition } from './log/metadata-tables.js';
import { KeyHolders } from './overlay/key-holders.js';
import { OverlayRecords } from './overlay/overlay.js';
import { SupersededRecords } from './overlay/superseded-records.js';
import { Watermark } from './removal/watermark.js';
import { PartitionBatch } from './writes/partition-batch.js';

type PurgeableRecord = Pick<LocatedRecord, 'version' | 'arrival' | 'isTombstone'>;

const NOTHING = new Uint8Array(0);

export class PartitionState {
  readonly overlay = new OverlayRecords();
  /** What the next step of the index brings of it, in the order of arrival, while that is put together. */
  arriving: Run[] = [];
  /** Appends that have come since a step of the index last began with any of it. */
  gathered = 0;
  readonly holders = new KeyHolders();
  readonly leaving = new SupersededRecords();
  readonly damaged = new DamagedRecords(() => this.onDamaged());
  readonly name: string;
  readonly id: number;
  /** The key of its tags. */
  readonly tagKey: Uint8Array;
  /** Of the batch that is being looked at. */
  readonly batch = new PartitionBatch();
  /** The log knows it: from then on it is there. */
  logged = false;
  head = 0;
  /** Where the log says that the head is, whatever records it has. */
  keptHead = 0;
  /** The highest counter that was given to the log, flushed or not: above it nothing can be there. */
  submittedHead = 0;
  /** No record up to there is there any more. */
  readonly trim = new Watermark();
  /** No new write up to there is taken. */
  readonly fence = new Watermark();
  /** No tombstone up to there is there any more, nor taken, and nothing comes in that is not there. */
  readonly purge = new Watermark();
  /** Records at or below the counter that arrived up to there are gone, wherever they lie in the log. */
  dropped: LoggedPartition['dropped'] = { counter: 0, arrival: 0 };
  /** Appends that had been made again when they were trimmed, as packAppendClaims() makes them, and a tag of that. */
  retried: Uint8Array = NOTHING;
  retriedTag: Uint8Array = NOTHING;
  /** What the log has of them. */
  retriedInLog: Uint8Array = NOTHING;
  cleanedTo = 0;
  /** The purge watermark that readers and peers see: it rises with the transaction that removes the tombstones. */
  visiblePurgedTo = 0;
  /** See LoggedPartition. */
  hasDiscarded = false;
  /** Maintained by fingerprints.ts; undefined if it has to be recomputed. */
  fingerprint: number | undefined;
  /** Records that the last trim concerns are in the index when the log is applied up to here. */
  cleanAfter = 0;
  /** The highest append key in the index: those above it need no look-up there. */
  appendHead = '';
  /** The highest append key that was given to the log, flushed or not: above it nobody can hold one. */
  highestAppend = '';
  /** What the sums below have: everything that arrived up to there. */
  #summedTo = 0;
  #root: Uint8Array = new Uint8Array(ROW_BYTES);
  #bytes = 0;
  /** The store that has the fence. */
  #fenceOf = '';
  /** Called when records of it are found to be damaged, and none was before. */
  onDamaged = () => {};
  /** To be called when its summary may have changed. */
  changed = () => {};

  constructor(name: string, id: number, tagKey: Uint8Array) {
    this.name = name;
    this.id = id;
    this.tagKey = tagKey;
  }

  /** As the log has it. */
  load({ trimmedTo, head, fence, purgedTo, dropped, hasDiscarded = false }: LoggedPartition): void {
    this.visiblePurgedTo = purgedTo;
    this.hasDiscarded = hasDiscarded;
    this.logged = true;
    this.head = Math.max(head, fence.counter);
    this.keptHead = this.head;
    this.trim.load(trimmedTo);
    this.fence.load(fence.counter);
    this.purge.load(purgedTo);
    this.dropped = dropped;
    this.#fenceOf = fence.storeId;
  }

  /** A store that was restored, or has lost a part of its log, does not have what the fence stands for. */
  ownFence(storeId: string): void {
    if (this.#fenceOf !== storeId) this.fence.load(this.purgedTo);
    this.#fenceOf = storeId;
  }

  get trimmedTo(): number {
    return this.trim.to;
  }

  get fencedTo(): number {
    return this.fence.to;
  }

  get purgedTo(): number {
    return this.purge.to;
  }

  /** What comes in above it is refused by no watermark. */
  get refusedTo(): number {
    return Math.max(this.trim.refusedTo, this.fence.refusedTo, this.purge.refusedTo);
  }

  /** A watermark up to there is in force: nothing new comes in below. */
  raised(counter: number): void {
    this.fingerprint = undefined;
    this.logged = true;
    this.head = Math.max(this.head, counter);
    this.submittedHead = Math.max(this.submittedHead, counter);
    this.changed();
  }

  get isPurging(): boolean {
    return this.visiblePurgedTo < this.purge.refusedTo;
  }

  /** These records have left the index, which now holds `after`. */
  removed(records: readonly LocatedRecord[], after: IndexedPartition): void {
    for (const record of records) {
      this.leaving.delete(record);
      this.damaged.delete(record.version);
    }
    this.fingerprint = undefined;
    this.indexed(after);
  }

  get hasDamaged(): boolean {
    return this.damaged.size > 0;
  }

  /** Whether a record is gone though it may lie in the log. */
  isPurged({ version: { counter }, arrival, isTombstone }: PurgeableRecord): boolean {
    if (counter > this.purgedTo) return false;
    return isTombstone || (counter <= this.dropped.counter && arrival <= this.dropped.arrival);
  }

  /** The index holds this of it now: what is later is summed up from the overlay when somebody asks. */
  indexed({ applied, head, cleanedTo, purgedTo, root, bytes, appendHead }: IndexedPartition): void {
    this.visiblePurgedTo = Math.max(this.visiblePurgedTo, Math.min(purgedTo, this.purgedTo));
    this.head = Math.max(this.head, head, this.trimmedTo);
    this.submittedHead = Math.max(this.submittedHead, this.head);
    this.cleanedTo = Math.max(this.cleanedTo, cleanedTo);
    this.appendHead = appendHead;
    if (appendHead > this.highestAppend) this.highestAppend = appendHead;
    this.#summedTo = applied;
    this.#root = root.slice();
    this.#bytes = bytes;
    this.changed();
  }

  /** The sum of all rows, and the bytes of all frames, of what arrived up to there. */
  sums(flushed: number, kernel: DigestKernel): { root: Uint8Array; bytes: number } {
    const arrivals = { after: this.#summedTo, flushed };
    if (flushed > this.#summedTo && !(this.overlay.isEmpty && this.leaving.isEmpty)) {
      const changes = new RowChanges();
      for (const run of this.overlay.runs(arrivals)) {
        changes.addRun(this.id, run);
        this.#bytes += run.entry.frameBytes(run.from, run.to);
      }
      for (const { version, tag, length } of this.leaving.by(arrivals)) {
        changes.add(this.id, version.counter, { bytes: tag, at: 0, sign: -1 });
        this.#bytes -= length;
      }
      if (!changes.isEmpty) this.#root = changes.roots(kernel, (_, out) => out.set(this.#root)).rows;
      this.#summedTo = flushed;
    }
    return { root: this.#root, bytes: this.#bytes };
  }

  /** For a commit that raises these watermarks, or none. */
  toLog(raising: readonly Watermark[] = []): LoggedPartition {
    for (const mark of [this.trim, this.fence, this.purge])
      if (!raising.includes(mark)) mark.writtenElsewhere();
    return {
      id: this.id,
      trimmedTo: this.trim.loggedTo,
      head: this.keptHead,
      fence: { counter: this.fence.loggedTo, storeId: this.#fenceOf },
      purgedTo: this.purge.loggedTo,
      hasDiscarded: this.hasDiscarded,
      dropped: this.dropped,
    };
  }
}
