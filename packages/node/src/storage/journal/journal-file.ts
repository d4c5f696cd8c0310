/**
 * The file of the journal. It is made with the first write, and goes when the store closes. For so long meta.json says that
 * there is one: a release that would overlook it refuses the folder, and this one knows when it is missing.
 *
 *   a block that begins with MAGIC | the ring | room for a batch that begins at its end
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
import { flushFolder } from '../data-folder/durable-file.js';
import { BATCH_BYTES_MAX, BLOCK_BYTES } from './journal-batch.js';

const NAME = 'journal';
const MAGIC = Buffer.from('mendlog journal 1\n');
export const RING_BYTES = 4 * 1024 * 1024;
const FILE_BYTES = BLOCK_BYTES + RING_BYTES + BATCH_BYTES_MAX;

const writeAt = promisify(write);
const flush = promisify(fdatasync);

/** Windows has no O_DSYNC, and with that of macOS a write may stay in the drive's cache. */
const WRITES_FLUSH = process.platform === 'linux';
const FLAGS = constants.O_WRONLY | constants.O_CREAT | (WRITES_FLUSH ? constants.O_DSYNC : 0);

/** Notes on the disk whether the folder has a journal. */
export type NoteJournal = (isThere: boolean) => void;

export class JournalFile {
  readonly #path: string;
  readonly #note: NoteJournal;
  #descriptor: number | undefined;

  constructor(folder: string, note: NoteJournal) {
    this.#path = join(folder, NAME);
    this.#note = note;
  }

  /** Undefined where there is none. One that was cut or overwritten is not whole. */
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

  /** Unless it is open. Returns its descriptor. */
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

  /** One at a time. Resolves when the batch is flushed; where it rejects, the disk may have any of it. */
  async write(batch: Uint8Array, position: number): Promise<void> {
    const descriptor = this.open();
    const offset = BLOCK_BYTES + (position % RING_BYTES);
    const { bytesWritten } = await writeAt(descriptor, batch, 0, batch.length, offset);
    if (bytesWritten < batch.length) throw new Error(`the disk took a part of a write to ${this.#path}`);
    if (!WRITES_FLUSH) await flush(descriptor);
  }

  /** While nothing is written. */
  copyTo(folder: string): void {
    mkdirSync(folder, { recursive: true });
    copyFileSync(this.#path, join(folder, NAME));
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** Nothing in it is needed any more. */
  remove(): void {
    this.#note(false);
    rmSync(this.#path, { force: true });
  }
}
