/**
 * Space that records may not take, so that checkpoints and compaction work on a full disk. Once the disk runs low, a
 * file holds that space against other programs, and is removed whenever maintenance needs it.
 */

import type { StoreState } from '../index/store-state.js';
import { zeros } from '../journal/journal-format.js';
import type { Files } from '../ports/files.js';

const FILE = 'reserve';
/** In checkpoints: two journals, and one for compacting a file and for the database. */
const RESERVE_CHECKPOINTS = 3;

export class DiskReserve {
  readonly #files: Files;
  readonly #state: StoreState;
  readonly #bytes: number;
  #heldBytes: number;

  constructor(files: Files, state: StoreState) {
    this.#files = files;
    this.#state = state;
    this.#bytes = RESERVE_CHECKPOINTS * state.settings.checkpointBytes;
    this.#heldBytes = files.list().get(FILE) ?? 0;
  }

  /** What maintenance may write beside the memtable. */
  get roomBytes(): number {
    return this.#files.freeBytes() + this.#heldBytes - this.#state.storage.memtable.bytes;
  }

  /** Whether records of this size leave the reserve alone. They go to the journal, and then to a block. */
  admits(bytes: number): boolean {
    return this.roomBytes - 2 * bytes >= this.#bytes;
  }

  /** Whether `adjust` has anything to do. */
  get isMisfit(): boolean {
    const wanted = this.#wantedBytes();
    return wanted === 0
      ? this.#heldBytes > 0
      : wanted > this.#heldBytes + this.#state.settings.checkpointBytes / 4;
  }

  async adjust(): Promise<void> {
    if (!this.isMisfit) return;
    const bytes = this.#wantedBytes();
    await this.release();
    if (bytes === 0) return;
    // From now on, or records would be refused while the file grows.
    this.#heldBytes = bytes;
    await this.#files.create(FILE, zeros(bytes)).catch(() => this.release());
  }

  async release(): Promise<void> {
    await this.#files.remove(FILE);
    this.#heldBytes = 0;
  }

  #wantedBytes(): number {
    const { plentyBytes, checkpointBytes } = this.#state.settings;
    const available = this.#files.freeBytes() + this.#heldBytes;
    if (available >= plentyBytes) return 0;
    return Math.max(this.#heldBytes, Math.min(this.#bytes, Math.floor(available - checkpointBytes / 4)));
  }
}
