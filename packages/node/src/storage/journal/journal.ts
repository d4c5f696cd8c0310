/**
 * A write-ahead log in front of the arrival log, for small commits: one flushed write into a ring, where
 * LMDB writes half a dozen pages and flushes twice. Entries are held in memory until a checkpoint brings them into LMDB.
 *
 *   positions    ... in LMDB | held: flushed here alone | being written
 *                          start                       end
 *
 * `start` is stored by the transaction that takes the entries before it. Other transactions store `end`: a batch before that
 * which cannot be read was not torn by a crash.
 */

import { systemRuntime } from '@mendlog/transport/system-runtime';
import {
  BATCH_BYTES_MAX,
  batchBytes,
  type Checksum,
  encodeBatch,
  isBrokenBatch,
  type NumberedEntry,
  recoverBatches,
} from './journal-batch.js';
import { type JournalFile, RING_BYTES } from './journal-file.js';

/** A checkpoint begins when so much is held. Writes go on meanwhile. */
const CHECKPOINT_BYTES = RING_BYTES / 4;

/** For so long after a failure it takes nothing. */
export const REST_MS = 10_000;

interface JournalOptions {
  readonly file: JournalFile;
  readonly checksum: Checksum;
  /** As LMDB has them. */
  readonly stored: { readonly start: number; readonly end: number };
  /** Both inside a commit. */
  readonly put: (entries: readonly NumberedEntry[], start: number) => void;
  readonly putEnd: (end: number) => void;
  /** Told why it could not be written, or not be removed. Nothing is lost by that. */
  readonly onFailure: (cause: unknown) => void;
  readonly env: { commit(write: () => void): Promise<void>; commitSync(write: () => void): void };
}

export interface Recovery {
  /** Whether the folder says that it has a journal. */
  readonly isExpected: boolean;
  /** A broken last batch may be torn, or acknowledged and corrupt. A store with peers to recover from assumes the worse. */
  readonly hasPeers: boolean;
  /** Where a damaged one is kept, for whoever wants to look. */
  readonly setAside: string;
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
  #restsUntilMs = 0;
  #isUsed = false;

  constructor(options: JournalOptions) {
    this.#options = options;
    this.#start = options.stored.start;
    this.#end = options.stored.start;
  }

  /** Brings into LMDB what a crash has left; before anything is written. */
  recover({ isExpected, hasPeers, setAside, onLoss }: Recovery): void {
    const { file, checksum, env, put, stored } = this.#options;
    const left = file.read();
    const { entries, end, hasGap } = recoverBatches(left?.ring ?? new Uint8Array(), stored.start, checksum);
    const isLastBroken =
      hasPeers && left !== undefined && isBrokenBatch(left.ring.subarray(end % RING_BYTES), end, checksum);
    if (hasGap || isLastBroken || end < stored.end || (isExpected && left?.isWhole !== true)) {
      onLoss();
      if (left !== undefined) this.#attempt(() => file.copyTo(setAside));
    }
    this.#end = Math.max(end, stored.end);
    if (this.#end > this.#start) env.commitSync(() => put(entries, this.#end));
    this.#start = this.#end;
    if (left !== undefined || isExpected) this.#isUsed = !this.#attempt(() => file.remove());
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

  takes(entries: readonly NumberedEntry[]): boolean {
    if (systemRuntime.now() < this.#restsUntilMs) return false;
    return batchBytes(entries) <= Math.min(BATCH_BYTES_MAX, RING_BYTES - this.heldBytes);
  }

  /** One at a time, of what it takes. Whether they are flushed: then their bytes have to stay until a checkpoint. */
  async write(entries: readonly NumberedEntry[]): Promise<boolean> {
    const { file, checksum } = this.#options;
    const out = this.#out.subarray(0, batchBytes(entries));
    this.#isUsed = true;
    if (!this.#attempt(() => file.open())) return false;
    try {
      encodeBatch({ position: this.#end, entries }, checksum, out);
      await file.write(out, this.#end);
    } catch (cause) {
      this.#end += out.length;
      this.#doubtedTo = this.#end;
      this.#failed(cause);
      return false;
    }
    this.#end += out.length;
    this.#held.push(...entries);
    // After a failure they are held still, and the next step of the index tries again.
    if (this.heldBytes >= CHECKPOINT_BYTES && this.#checkpoint === undefined)
      this.checkpoint().catch(() => undefined);
    return true;
  }

  /** Inside a commit that passes the journal by. */
  putEnd(): void {
    if (this.heldBytes > 0) this.#options.putEnd(this.#end);
  }

  /**
   * Before LMDB is copied to this folder, with no write in between. Where the disk refuses a checkpoint the file goes along,
   * provided that it has all that is held: whoever opens the copy takes it up.
   */
  async prepareCopy(folder: string): Promise<void> {
    const { file, checksum } = this.#options;
    try {
      await this.checkpoint();
    } catch (cause) {
      const { entries, hasGap } = recoverBatches(
        file.read()?.ring ?? new Uint8Array(),
        this.#start,
        checksum,
      );
      if (hasGap || entries.length < this.#held.length) throw cause;
      file.copyTo(folder);
    }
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
    this.#attempt(() => file.close());
    try {
      await this.checkpoint();
      file.remove();
    } catch (cause) {
      this.#failed(cause);
    }
  }

  /** Whether it has a file that closing is to remove. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  /** Whether it succeeded. */
  #attempt(work: () => unknown): boolean {
    try {
      work();
      return true;
    } catch (cause) {
      this.#failed(cause);
      return false;
    }
  }

  #failed(cause: unknown): void {
    this.#restsUntilMs = systemRuntime.now() + REST_MS;
    // What a listener throws must not leave commits waiting.
    systemRuntime.queueMicrotask(() => this.#options.onFailure(cause));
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
