/**
 * Space that records may not take, so that checkpoints and compaction work on a full disk. Once the disk runs low,
 * files hold that space against other programs, and are removed as maintenance needs it.
 */

import { codeOf } from '@mendlog/core';
import type { StoreState } from '../index/store-state.js';
import { zeros } from '../journal/journal-format.js';
import type { Files } from '../ports/files.js';
import { NO_ROWS, type RowLoad } from '../tables/tables.js';
import { growthOf, sumOfLoads } from './checkpoint-cost.js';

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

  /** What maintenance may write beside the memtable and the changed rows. */
  get roomBytes(): number {
    return this.#roomBeside(NO_ROWS);
  }

  /** How much the database may grow when the changed rows, and these, are written. */
  growthBytes(more: RowLoad = NO_ROWS): number {
    const { unwritten, database } = this.#state.tables;
    return growthOf(sumOfLoads(unwritten, more), database.pageUse());
  }

  /** Whether records of this size, and their rows, leave the reserve alone. They go to the journal, then to a block. */
  admits(bytes: number, rows: RowLoad = NO_ROWS): boolean {
    return this.#roomBeside(rows) - 2 * bytes >= RESERVE_FILES.length * this.#partBytes;
  }

  /** Whether any one commit would be admitted. */
  get hasPlenty(): boolean {
    return this.roomBytes >= this.#state.settings.plentyBytes;
  }

  /** Whether the next checkpoint counts on scarce space that another program could take. */
  get isExposed(): boolean {
    return this.#isLow && this.growthBytes() > this.#state.settings.checkpointBytes;
  }

  /** Repeats a write that has found the disk full during a shrink, which has to give way. */
  async beforeShrink<Result>(write: () => Promise<Result>): Promise<Result> {
    const { database } = this.#state.tables;
    const earlier = database.runningShrink;
    try {
      return await write();
    } catch (cause) {
      const shrink = database.runningShrink ?? earlier;
      if (shrink === undefined || codeOf(cause) !== 'DISK_FULL') throw cause;
      await shrink.cancel();
      return await write();
    }
  }

  /** Whether `adjust` has anything to do. */
  get needsAdjusting(): boolean {
    return this.#isLow ? this.#missingPart() !== undefined : this.#held.size > 0;
  }

  async adjust(): Promise<void> {
    if (!this.#isLow) return await this.#release(Number.POSITIVE_INFINITY, 0);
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

  /** The last part is for the journal, so that a drop works even after a checkpoint has taken all the rest. */
  async free(bytes: number, purpose: 'checkpoint' | 'journal' = 'checkpoint'): Promise<void> {
    if (this.#files.freeBytes() < bytes) await this.#state.tables.database.runningShrink?.cancel();
    await this.#release(bytes, purpose === 'journal' ? 0 : 1);
  }

  #roomBeside(rows: RowLoad): number {
    return this.#availableBytes - this.#state.storage.memtable.bytes - this.growthBytes(rows);
  }

  /** Gives up parts until this much is free. Another program may take it first, so it gives up no more. */
  async #release(bytes: number, partsKept: number): Promise<void> {
    for (const name of [...this.#held.keys()].slice(partsKept)) {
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
