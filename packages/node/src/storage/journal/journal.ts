/**
 * A write-ahead log in front of the arrival log, for small commits: one flushed write to a ring, whereas LMDB
 * writes half a dozen pages and flushes twice. Entries stay in memory until a checkpoint moves them to LMDB.
 *
 *   positions    ... in LMDB | held: in the journal only | being written
 *                          start                        end
 *
 * `start` is stored by the transaction that checkpoints the entries before it. Other transactions store
 * `end`: an unreadable batch before that position cannot have been torn by a crash.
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

/** A checkpoint starts when this much is held. Writes continue meanwhile. */
const CHECKPOINT_BYTES = RING_BYTES / 4;

/** How long the journal is bypassed after a failure. */
export const REST_MS = 10_000;

interface JournalOptions {
  readonly file: JournalFile;
  readonly checksum: Checksum;
  /** The positions stored in LMDB. */
  readonly stored: { readonly start: number; readonly end: number };
  /** Both are called inside a commit. */
  readonly put: (entries: readonly NumberedEntry[], start: number) => void;
  readonly putEnd: (end: number) => void;
  /** Reports a failure to write or remove the journal. No data is lost. */
  readonly onFailure: (cause: unknown) => void;
  readonly env: { commit(write: () => void): Promise<void>; commitSync(write: () => void): void };
}

export interface Recovery {
  /** Whether meta.json says that there is a journal. */
  readonly isExpected: boolean;
  /** A broken last batch may be torn, or acknowledged and corrupt. A store with peers assumes the latter. */
  readonly hasPeers: boolean;
  /** The directory where a corrupt journal is kept for inspection. */
  readonly setAside: string;
  /** Reports that acknowledged entries may be lost, while a crash would still leave the evidence. */
  readonly onLoss: () => void;
}

export class Journal {
  readonly #options: JournalOptions;
  readonly #out = new Uint8Array(BATCH_BYTES_MAX);
  readonly #held: NumberedEntry[] = [];
  #start: number;
  #end: number;
  /** The position after the last failed write. */
  #doubtedTo = 0;
  #checkpoint: Promise<void> | undefined;
  #restsUntilMs = 0;
  #isUsed = false;

  constructor(options: JournalOptions) {
    this.#options = options;
    this.#start = options.stored.start;
    this.#end = options.stored.start;
  }

  /** Replays the journal into LMDB after a crash. Must be called before any write. */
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

  /** In arrival order. The first of them may already be in LMDB. */
  get held(): readonly NumberedEntry[] {
    return this.#held;
  }

  /** An upper bound on the size of the held entries. */
  get heldBytes(): number {
    return this.#end - this.#start;
  }

  /** A write failed, and a crash could revive it until a checkpoint passes it. Do not write meanwhile. */
  get isInDoubt(): boolean {
    return this.#start < this.#doubtedTo;
  }

  takes(entries: readonly NumberedEntry[]): boolean {
    if (systemRuntime.now() < this.#restsUntilMs) return false;
    return batchBytes(entries) <= Math.min(BATCH_BYTES_MAX, RING_BYTES - this.heldBytes);
  }

  /** One at a time, if takes() allows. True if flushed: the bytes must then stay valid until a checkpoint. */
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
    // If the checkpoint fails, the entries stay held and the next index step retries.
    if (this.heldBytes >= CHECKPOINT_BYTES && this.#checkpoint === undefined)
      this.checkpoint().catch(() => undefined);
    return true;
  }

  /** Inside a commit that bypasses the journal. */
  putEnd(): void {
    if (this.heldBytes > 0) this.#options.putEnd(this.#end);
  }

  /**
   * Call before copying LMDB to this directory, with no write in between. If the checkpoint fails, the
   * journal file is copied too, provided that it has all held entries. Opening the copy replays it.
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

  /** Resolves when all currently held entries are in LMDB. Rejects like a commit. */
  async checkpoint(): Promise<void> {
    const end = this.#end;
    while (this.#start < end) {
      this.#checkpoint ??= this.#commitHeld().finally(() => {
        this.#checkpoint = undefined;
      });
      await this.#checkpoint;
    }
  }

  /** Call when no write is in flight. If the checkpoint fails, the file is kept for the next start. */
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

  /** Whether there is a file to remove on close. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  /** Returns true on success. */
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
    // A listener that throws must not leave commits waiting.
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
