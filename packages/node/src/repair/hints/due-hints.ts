import { decodePacked, LIMITS, type Store, type StoredHintBatch, VERSION_BYTES } from '@mendlog/core';
import { hintedVersions, type PartitionFrame, partitionFrames } from '@mendlog/core/repair';
import { recordsIn, type Slices, TYPICAL_RECORD_BYTES } from '../copying/healing-pacer.ts';

/** Hints that are sent together, and those of their records that this node still holds. */
export class DueHints {
  readonly hints: StoredHintBatch[] = [];
  readonly records: PartitionFrame[] = [];
  /**
   * The partitions in which some hinted records could not be read: they were overwritten, corrupt or not flushed yet.
   */
  readonly unread = new Set<string>();
  readonly #store: Store;
  readonly #slices: Slices;
  #bytesLeft: number;

  constructor(store: Store, slices: Slices, bytesMax: number) {
    this.#store = store;
    this.#slices = slices;
    this.#bytesLeft = bytesMax;
  }

  get isFull(): boolean {
    return this.#bytesLeft <= 0 || Math.max(this.hints.length, this.records.length) >= LIMITS.batchRecordsMax;
  }

  async add(hint: StoredHintBatch): Promise<void> {
    this.hints.push(hint);
    if (hint.payload !== undefined) return await this.#take(partitionFrames(decodePacked(hint.payload)));
    for (const { partition, versions } of hint.groups) {
      for (let at = 0; at < versions.length;) {
        const slice = versions.subarray(at, at + recordsIn(this.#slices.bytesMax()) * VERSION_BYTES);
        at += slice.length;
        await this.#take(this.#read(partition, slice));
      }
    }
  }

  #read(partition: string, packed: Uint8Array): PartitionFrame[] {
    const trimmedTo = this.#store.trimmedTo(partition);
    const versions = hintedVersions(packed).filter(({ counter }) => counter > trimmedTo);
    const frames = this.#store.readVersions(partition, versions, LIMITS.messageBytesMax);
    // @mutation hint-ahead-of-its-records
    if (frames.length < versions.length) this.unread.add(partition);
    return frames.map((frame) => ({ partition, frame }));
  }

  #take(records: readonly PartitionFrame[]): Promise<void> {
    let bytes = 0;
    for (const record of records) {
      this.records.push(record);
      bytes += record.frame.length;
    }
    this.#bytesLeft -= bytes;
    return this.#slices.did(bytes + TYPICAL_RECORD_BYTES);
  }
}
