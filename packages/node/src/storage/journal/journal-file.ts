/**
 * The file of the journal. It is made with the first write, and goes when the store closes. For so long meta.json says that
 * there is one: a release that would overlook it refuses the folder, and this one knows when it is missing.
 */
import { closeSync, constants, fdatasync, openSync, readFileSync, rmSync, write } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { codeOf } from '@mendlog/core';
import { flushFolder } from '../data-folder/durable-file.js';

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
    this.#path = join(folder, 'journal');
    this.#note = note;
  }

  /** Undefined where there is none. */
  read(): Uint8Array | undefined {
    try {
      return readFileSync(this.#path);
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return undefined;
      throw cause;
    }
  }

  /** One at a time. Resolves when they are flushed; where it rejects, the disk may have any of them. */
  async write(bytes: Uint8Array, offset: number): Promise<void> {
    try {
      const descriptor = this.#descriptor ?? this.#open();
      const { bytesWritten } = await writeAt(descriptor, bytes, 0, bytes.length, offset);
      if (bytesWritten < bytes.length) throw new Error(`the disk took a part of a write to ${this.#path}`);
      if (!WRITES_FLUSH) await flush(descriptor);
    } catch (cause) {
      this.close();
      throw cause;
    }
  }

  close(): void {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined) closeSync(descriptor);
  }

  /** Nothing in it is needed any more. */
  remove(): void {
    try {
      this.#note(false);
      rmSync(this.#path, { force: true });
    } catch {
      // As on a full disk. It does no harm: all that it holds lies before the checkpoint.
    }
  }

  #open(): number {
    this.#descriptor = openSync(this.#path, FLAGS, 0o664);
    flushFolder(dirname(this.#path));
    this.#note(true);
    return this.#descriptor;
  }
}
