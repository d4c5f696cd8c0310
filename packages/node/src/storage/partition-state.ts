/** The in-memory state of a partition, including all flushed records. */
import { type DigestKernel, ROW_BYTES } from '@mendlog/core';
import { RowChanges } from './index/row-changes.js';
import type { IndexedPartition } from './index/table-keys.js';
import { CorruptRecordSet } from './integrity/corrupt-record-set.js';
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
  /** Its runs for the next index step, in arrival order. Used only while the step is assembled. */
  arriving: Run[] = [];
  /** Appends received since the start of the last index step that included this partition. */
  gathered = 0;
  readonly holders = new KeyHolders();
  readonly leaving = new SupersededRecords();
  readonly damaged = new CorruptRecordSet(() => this.onDamaged());
  /** See StoreIntegrity. */
  rewrites = 0;
  /** It changes only when the partition is discarded. */
  name: string;
  readonly id: number;
  /** The key for its record hashes. */
  readonly tagKey: Uint8Array;
  /** Scratch state for the batch being examined. */
  readonly batch = new PartitionBatch();
  /** Whether the partition is recorded in the log, and therefore exists. */
  logged = false;
  head = 0;
  /** The lower bound for the head that is stored in the log, independent of its records. */
  keptHead = 0;
  /** The highest counter submitted to the log, flushed or not. No record exists above it. */
  submittedHead = 0;
  /** Records at or below it are deleted. */
  readonly trim = new Watermark();
  /** New writes at or below it are rejected. */
  readonly fence = new Watermark();
  /** Tombstones at or below it are removed and rejected, as are records not already present. */
  readonly purge = new Watermark();
  /** Records at or below both this counter and this arrival number are deleted, even if still in the log. */
  dropped: LoggedPartition['dropped'] = { counter: 0, arrival: 0 };
  /** The retried appends that were trimmed, encoded by packAppendClaims(), and their hash. */
  retried: Uint8Array = NOTHING;
  retriedTag: Uint8Array = NOTHING;
  /** The value of `retried` that is stored in the log. */
  retriedInLog: Uint8Array = NOTHING;
  /** See LoggedPartition. */
  forgottenTo = '';
  cleanedTo = 0;
  /** The purge watermark that readers and peers see. It rises as the tombstones leave the index. */
  visiblePurgedTo = 0;
  /** See LoggedPartition. */
  hasDiscarded = false;
  /** Maintained by fingerprints.ts; undefined if it has to be recomputed. */
  fingerprint: number | undefined;
  /** The records affected by the last trim are indexed once the log is applied up to here. */
  cleanAfter = 0;
  /** The highest append key in the index. Higher keys need no index lookup. */
  appendHead = '';
  /** The highest append key submitted to the log, flushed or not. No record holds a higher one. */
  highestAppend = '';
  /** The arrival number up to which the sums below are complete. */
  #summedTo = 0;
  #root: Uint8Array = new Uint8Array(ROW_BYTES);
  #bytes = 0;
  #hasLostHashes = false;
  /** The ID of the store that set the fence. */
  #fenceOf = '';
  /** Called when the set of corrupt records becomes non-empty. */
  onDamaged = () => {};
  /** To be called when its summary may have changed. */
  changed = () => {};

  constructor(name: string, id: number, tagKey: Uint8Array) {
    this.name = name;
    this.id = id;
    this.tagKey = tagKey;
  }

  /** Loads the state stored in the log. */
  load({
    trimmedTo,
    head,
    fence,
    purgedTo,
    dropped,
    hasDiscarded = false,
    forgottenTo = '',
  }: LoggedPartition): void {
    this.forgottenTo = forgottenTo;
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

  /** Resets another store's fence: a restored or damaged store may lack the records that it covers. */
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

  /** No watermark rejects records above this counter. */
  get refusedTo(): number {
    return Math.max(this.trim.refusedTo, this.fence.refusedTo, this.purge.refusedTo);
  }

  /** Call when a watermark at `counter` has been committed: nothing new is accepted below it. */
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

  /** The index step in progress changes the sums in a way that the fingerprint has not followed. */
  onHashesLost(): void {
    this.#hasLostHashes = true;
  }

  get hasDamaged(): boolean {
    return this.damaged.size > 0;
  }

  /** Whether a record is purged, even if it is still in the log. */
  isPurged({ version: { counter }, arrival, isTombstone }: PurgeableRecord): boolean {
    if (counter > this.purgedTo) return false;
    return isTombstone || (counter <= this.dropped.counter && arrival <= this.dropped.arrival);
  }

  /** Adopts the indexed state. Later records are summed from the overlay on demand. */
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
    if (this.#hasLostHashes) this.fingerprint = undefined;
    this.#hasLostHashes = false;
    this.changed();
  }

  /** The sum of all rows and the total frame size, up to arrival `flushed`. */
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

  /** Returns the row to store, for a commit that raises these watermarks (if any). */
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
      ...(this.forgottenTo !== '' && { forgottenTo: this.forgottenTo }),
    };
  }
}
