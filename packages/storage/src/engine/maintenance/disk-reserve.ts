/**
 * Space that records may not take, so that checkpoints and compaction work on a full disk. Once the disk runs low,
 * files hold that space against other programs, and are removed as maintenance needs it.
 */

import type { StoreState } from '../index/store-state.js';
import { zeros } from '../journal/journal-format.js';
import type { Files } from '../ports/files.js';

const PREFIX = 'reserve-';
/** Three checkpoints: two journals, and one for compacting a file and for the database. */
export const RESERVE_FILES = Array.from({ length: 12 }, (_, i) => PREFIX + i);
const PARTS_PER_CHECKPOINT = 4;

export class DiskReserve {
  readonly #files: Files;
  readonly #state: StoreState;
  readonly #partBytes: number;
  /** The size of each part that exists. */
  readonly #held: Map<string, number>;

  constructor(files: Files, state: StoreState) {
    this.#files = files;
    this.#state = state;
    this.#partBytes = Math.ceil(state.settings.checkpointBytes / PARTS_PER_CHECKPOINT);
    this.#held = new Map([...files.list()].filter(([name]) => name.startsWith(PREFIX)));
  }

  /** What maintenance may write beside the memtable. */
  get roomBytes(): number {
    return this.#availableBytes - this.#state.storage.memtable.bytes;
  }

  /** Whether records of this size leave the reserve alone. They go to the journal, and then to a block. */
  admits(bytes: number): boolean {
    return this.roomBytes - 2 * bytes >= RESERVE_FILES.length * this.#partBytes;
  }

  /** Whether `adjust` has anything to do. */
  get needsAdjusting(): boolean {
    return this.#isLow ? this.#missingPart() !== undefined : this.#held.size > 0;
  }

  async adjust(): Promise<void> {
    if (!this.#isLow) return await this.free(Number.POSITIVE_INFINITY);
    for (let name = this.#missingPart(); name !== undefined; name = this.#missingPart()) {
      // From now on, or records would be refused while the file grows.
      this.#held.set(name, this.#partBytes);
      try {
        await this.#files.create(name, zeros(this.#partBytes));
      } catch {
        this.#held.set(name, 0);
        return;
      }
    }
  }

  /** Gives up parts until this much is free. Another program may take it first, so it gives up no more. */
  async free(bytes: number): Promise<void> {
    for (const name of [...this.#held.keys()]) {
      if (this.#files.freeBytes() >= bytes) return;
      await this.#files.remove(name);
      this.#held.delete(name);
    }
  }

  get #availableBytes(): number {
    let bytes = this.#files.freeBytes();
    for (const held of this.#held.values()) bytes += held;
    return bytes;
  }

  get #isLow(): boolean {
    return this.#availableBytes < this.#state.settings.plentyBytes;
  }

  #missingPart(): string | undefined {
    if (this.#files.freeBytes() < this.#partBytes) return undefined;
    return RESERVE_FILES.find((name) => (this.#held.get(name) ?? 0) < this.#partBytes);
  }
}
