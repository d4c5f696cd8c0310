/**
 * A write-ahead log in front of the arrival log, for small commits: one write over blocks that the file has already, where
 * LMDB writes half a dozen pages and flushes twice. Entries are held in memory until a checkpoint brings them into LMDB.
 *
 *   positions    ... in LMDB | held: flushed here alone | being written
 *                          start                       end
 *
 * `start` is stored by the transaction that takes the entries before it. The file is a ring: a batch begins at its position
 * modulo RING_BYTES, and may reach beyond that.
 */
import {
  BATCH_BYTES_MAX,
  batchBytes,
  type Checksum,
  encodeBatch,
  type NumberedEntry,
  recoverBatches,
} from './journal-batch.js';
import type { JournalFile } from './journal-file.js';

export const RING_BYTES = 4 * 1024 * 1024;
/** A checkpoint begins when so much is held. Writes go on meanwhile. */
const CHECKPOINT_BYTES = RING_BYTES / 4;

interface JournalOptions {
  readonly file: JournalFile;
  readonly checksum: Checksum;
  /** As the last checkpoint has stored it. */
  readonly start: number;
  /** Inside a commit. */
  readonly put: (entries: readonly NumberedEntry[], start: number) => void;
  readonly env: { commit(write: () => void): Promise<void>; commitSync(write: () => void): void };
}

export interface Recovery {
  /** Whether the folder says that it has a journal. */
  readonly isExpected: boolean;
  /** Told that acknowledged entries may be gone, while the next start would still find that out. */
  readonly onLoss: () => void;
}

export class Journal {
  readonly #options: JournalOptions;
  readonly #out = new Uint8Array(BATCH_BYTES_MAX);
  readonly #held: NumberedEntry[] = [];
  #start: number;
  #end: number;
  /** The position behind the last write that failed. */
  #doubtedTo = 0;
  #checkpoint: Promise<void> | undefined;
  #isUsed = false;

  constructor(options: JournalOptions) {
    this.#options = options;
    this.#start = options.start;
    this.#end = options.start;
  }

  /** Brings into LMDB what a crash has left; before anything is written. */
  recover({ isExpected, onLoss }: Recovery): void {
    const { file, checksum, env, put } = this.#options;
    const bytes = file.read();
    if (bytes === undefined && !isExpected) return;
    const { entries, end, hasGap } = recoverBatches(bytes ?? new Uint8Array(), this.#start, checksum);
    if (bytes === undefined || hasGap) onLoss();
    if (entries.length > 0) env.commitSync(() => put(entries, end));
    this.#start = end;
    this.#end = end;
    file.remove();
  }

  /** In the order of arrival. LMDB may have the first of them by now. */
  get held(): readonly NumberedEntry[] {
    return this.#held;
  }

  /** No fewer than the held entries have. */
  get heldBytes(): number {
    return this.#end - this.#start;
  }

  /** A write has failed, and a crash may bring it back until a checkpoint has passed it. Nothing is to be written meanwhile. */
  get isInDoubt(): boolean {
    return this.#start < this.#doubtedTo;
  }

  hasRoom(entries: readonly NumberedEntry[]): boolean {
    return batchBytes(entries) <= Math.min(BATCH_BYTES_MAX, RING_BYTES - this.heldBytes);
  }

  /** One at a time, where it has room. Whether they are flushed: then their bytes have to stay until a checkpoint. */
  async write(entries: readonly NumberedEntry[]): Promise<boolean> {
    const { file, checksum } = this.#options;
    const out = this.#out.subarray(0, batchBytes(entries));
    this.#isUsed = true;
    encodeBatch({ position: this.#end, entries }, checksum, out);
    try {
      await file.write(out, this.#end % RING_BYTES);
    } catch {
      // LMDB is tried next, and tells what is wrong with the disk.
      this.#end += out.length;
      this.#doubtedTo = this.#end;
      return false;
    }
    this.#end += out.length;
    this.#held.push(...entries);
    // After a failure they are held still, and the next step of the index tries again.
    if (this.heldBytes >= CHECKPOINT_BYTES && this.#checkpoint === undefined)
      this.checkpoint().catch(() => undefined);
    return true;
  }

  /** Resolves when LMDB has all that is held now. Rejects as a commit does. */
  async checkpoint(): Promise<void> {
    const end = this.#end;
    while (this.#start < end) {
      this.#checkpoint ??= this.#commitHeld().finally(() => {
        this.#checkpoint = undefined;
      });
      await this.#checkpoint;
    }
  }

  /** When no write is under way. What the disk does not take now stays for the next start. */
  async close(): Promise<void> {
    const { file } = this.#options;
    await this.checkpoint().catch(() => undefined);
    file.close();
    if (this.heldBytes === 0) file.remove();
  }

  /** Whether anything was written since it was opened. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  async #commitHeld(): Promise<void> {
    const { env, put } = this.#options;
    const entries = [...this.#held];
    const end = this.#end;
    await env.commit(() => put(entries, end));
    this.#held.splice(0, entries.length);
    this.#start = end;
  }
}
