/**
 * The journal file, created by the first write and removed when the store closes. Meanwhile meta.json records
 * that it exists: releases that would overlook it reject the directory, and this one detects its loss.
 *
 *   a block that begins with MAGIC | the ring | space for a batch that starts at the end of the ring
 */
import {
  closeSync,
  constants,
  copyFileSync,
  fdatasync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  write,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { codeOf } from '@mendlog/core';
import { flushFolder } from '../data-dir/durable-file.js';
import { BATCH_BYTES_MAX, BLOCK_BYTES } from './journal-batch.js';

const NAME = 'journal';
const MAGIC = Buffer.from('mendlog journal 1\n');
export const RING_BYTES = 4 * 1024 * 1024;
const FILE_BYTES = BLOCK_BYTES + RING_BYTES + BATCH_BYTES_MAX;

const writeAt = promisify(write);
const flush = promisify(fdatasync);

/** Windows has no O_DSYNC, and on macOS it may leave a write in the drive's cache. */
const WRITES_FLUSH = process.platform === 'linux';
const FLAGS = constants.O_WRONLY | constants.O_CREAT | (WRITES_FLUSH ? constants.O_DSYNC : 0);

/** Durably records whether the directory has a journal. */
export type NoteJournal = (isThere: boolean) => void;

export class JournalFile {
  readonly #path: string;
  readonly #note: NoteJournal;
  #descriptor: number | undefined;

  constructor(folder: string, note: NoteJournal) {
    this.#path = join(folder, NAME);
    this.#note = note;
  }

  /** Returns undefined if there is no file. `isWhole` is false if it was truncated or overwritten. */
  read(): { ring: Uint8Array; isWhole: boolean } | undefined {
    try {
      const bytes = readFileSync(this.#path);
      const isWhole = bytes.length === FILE_BYTES && MAGIC.equals(bytes.subarray(0, MAGIC.length));
      return { ring: bytes.subarray(BLOCK_BYTES), isWhole };
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return undefined;
      throw cause;
    }
  }

  /** Opens the file if necessary, and returns its descriptor. */
  open(): number {
    if (this.#descriptor !== undefined) return this.#descriptor;
    const descriptor = openSync(this.#path, FLAGS, 0o664);
    try {
      ftruncateSync(descriptor, FILE_BYTES);
      writeSync(descriptor, MAGIC, 0, MAGIC.length, 0);
      fsyncSync(descriptor);
      flushFolder(dirname(this.#path));
      this.#note(true);
    } catch (cause) {
      closeSync(descriptor);
      throw cause;
    }
    this.#descriptor = descriptor;
    return descriptor;
  }

  /** One write at a time. Resolves when flushed; on rejection, any part of the batch may be on disk. */
  async write(batch: Uint8Array, position: number): Promise<void> {
    const descriptor = this.open();
    const offset = BLOCK_BYTES + (position % RING_BYTES);
    const { bytesWritten } = await writeAt(descriptor, batch, 0, batch.length, offset);
    if (bytesWritten < batch.length) throw new Error(`short write to ${this.#path}`);
    if (!WRITES_FLUSH) await flush(descriptor);
  }

  /** Must not run during a write. */
  copyTo(folder: string): void {
    mkdirSync(folder, { recursive: true });
    copyFileSync(this.#path, join(folder, NAME));
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** Call only when its contents are no longer needed. */
  remove(): void {
    this.#note(false);
    rmSync(this.#path, { force: true });
  }
}
