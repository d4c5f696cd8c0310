/** Collects imported records into batches, and keeps totals across all batches. */
import { LIMITS, packItems, type Store } from '@mendlog/core';
import type { PresentValues } from './import-conflicts.js';

export class ImportBatch {
  readonly #store: Store;
  readonly #values: PresentValues;
  readonly partition: string;
  #frames: Uint8Array[] = [];
  #bytes = 0;
  #added = 0;
  #trimmedTo = 0;
  #fencedTo = 0;
  /** Records added so far, including the current batch. */
  records = 0;
  /** Records in flushed batches. */
  applied = 0;

  constructor(store: Store, partition: string, values: PresentValues) {
    this.#store = store;
    this.partition = partition;
    this.#values = values;
  }

  /** Returns true if the batch is full. */
  add(frame: Uint8Array): boolean {
    this.#frames.push(frame);
    this.#bytes += frame.length;
    this.records++;
    return this.#frames.length >= LIMITS.batchRecordsMax || this.#bytes >= LIMITS.batchBytesTarget;
  }

  /** Stores the records that need storing, and starts the next batch. */
  async apply(): Promise<void> {
    const frames = this.#values.framesToStore(this.#frames);
    if (frames.length > 0) {
      const { added, trimmed, fenced } = await this.#store.apply([packItems(this.partition, frames)], []);
      this.#added += added;
      for (const { trimmedTo } of trimmed) this.#trimmedTo = trimmedTo;
      for (const { fencedTo } of fenced) this.#fencedTo = fencedTo;
    }
    this.applied = this.records;
    this.#frames = [];
    this.#bytes = 0;
  }

  outcome() {
    const { kept, replaced } = this.#values;
    return { added: this.#added, kept, replaced, trimmedTo: this.#trimmedTo, fencedTo: this.#fencedTo };
  }
}
