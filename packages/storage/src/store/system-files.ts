/** The Files port on a real directory. Files are never renamed or mapped, and are closed before they are deleted. */

import {
  closeSync,
  constants,
  fsyncSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  writeSync,
} from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { codeOf, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { flushFolder, flushToDisk } from '../data-dir/durable-file.ts';
import { diskError, freeBytes } from '../disk/disk-errors.ts';
import { callInPool, type FileCaller, fileThreads } from '../disk/file-threads.ts';
import { totalBytes } from '../engine/blocks/frames.ts';
import { inParts } from '../engine/maintenance/place-blocks.ts';
import type { Files } from '../engine/ports/files.ts';

/**
 * Whether O_DSYNC makes a write durable. Windows has no O_DSYNC, and on macOS it may leave a write in the drive's
 * cache.
 */
const WRITES_FLUSH = process.platform === 'linux';
/**
 * The bytes of a new file to write per flush. It is flushed in slices, because the journal's flushes queue behind each
 * one.
 */
const SLICE_BYTES = 512 * 1024;
const READERS_MAX = 256;
/** Files are opened again after this time, to notice one that was deleted or replaced. */
const READERS_MS = 1000;
/** Errors that say that the data is gone. Others, such as permissions, must not make records look corrupt. */
const DATA_ERRORS: readonly unknown[] = ['ENOENT', 'EIO', 'EBADMSG', 'EUCLEAN'];
/**
 * With this much free space, the last measurement is reused for PLENTY_MS: even the fastest disk cannot fill up in that
 * time.
 */
const PLENTY_BYTES = 4 * 1024 ** 3;
const PLENTY_MS = 100;

export class SystemFiles implements Files {
  readonly #folder: string;
  /**
   * Makes the journal's file calls in a dedicated thread. Checkpoints use libuv's pool, so that commits do not queue
   * behind them.
   */
  readonly #call: FileCaller;
  readonly #readers = new Map<string, number>();
  readonly #writers = new Map<string, number>();
  #readersUntilMs = 0;
  #free = { bytes: 0, atMs: 0 };

  constructor(folder: string) {
    this.#folder = folder;
    this.#call = fileThreads.callerFor(dirname(folder));
  }

  list(): Map<string, number> {
    this.#readersUntilMs = 0;
    return new Map(
      readdirSync(this.#folder).map((name) => [
        name,
        statSync(join(this.#folder, name), { throwIfNoEntry: false })?.size ?? 0,
      ]),
    );
  }

  read(name: string, offset: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    let done = 0;
    try {
      for (let more = 1; done < length && more > 0; done += more)
        more = readSync(this.#reader(name), bytes, done, length - done, offset + done);
    } catch (cause) {
      if (!DATA_ERRORS.includes(codeOf(cause))) throw cause;
    }
    return done === length ? bytes : bytes.subarray(0, done);
  }

  async create(name: string, chunks: readonly Uint8Array[]): Promise<void> {
    try {
      const file = await open(join(this.#folder, name), 'w', 0o600);
      try {
        let offset = 0;
        for (const slice of inParts(chunks, SLICE_BYTES, ({ length }) => length)) {
          await writeAll(callInPool, slice, { descriptor: file.fd, offset });
          await file.datasync();
          offset += totalBytes(slice);
        }
      } finally {
        await file.close();
      }
    } catch (cause) {
      throw diskError(cause, this.#folder);
    }
  }

  async flushNames(): Promise<void> {
    await flushToDisk(this.#folder).catch((cause: unknown) => {
      throw diskError(cause, this.#folder);
    });
  }

  async write(name: string, offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    try {
      const descriptor = this.#writer(name);
      await writeAll(this.#call, chunks, { descriptor, offset });
      if (!WRITES_FLUSH) await this.#call('fdatasync', descriptor);
    } catch (cause) {
      throw diskError(cause, this.#folder);
    }
  }

  writeSync(name: string, offset: number, bytes: Uint8Array): void {
    // The file may have been deleted while it was open.
    this.#closeFile(name);
    try {
      const descriptor = openSync(join(this.#folder, name), constants.O_WRONLY | constants.O_CREAT, 0o600);
      try {
        for (let done = 0; done < bytes.length;)
          done += writeSync(descriptor, bytes, done, bytes.length - done, offset + done);
        fsyncSync(descriptor);
      } finally {
        closeSync(descriptor);
      }
      flushFolder(this.#folder);
    } catch (cause) {
      throw diskError(cause, this.#folder);
    }
  }

  async truncate(name: string, bytes: number): Promise<void> {
    try {
      await this.#call('ftruncate', this.#writer(name), bytes);
    } catch (cause) {
      throw diskError(cause, this.#folder);
    }
  }

  async remove(name: string): Promise<void> {
    this.#closeFile(name);
    await rm(join(this.#folder, name), { force: true }).catch((cause: unknown) => {
      throw diskError(cause, this.#folder);
    });
  }

  freeBytes(): number {
    const atMs = systemRuntime.now();
    if (this.#free.bytes < PLENTY_BYTES || atMs > this.#free.atMs + PLENTY_MS)
      this.#free = { bytes: freeBytes(this.#folder), atMs };
    return this.#free.bytes;
  }

  /** Starts the thread that `write` needs, and keeps it until `close`. */
  prepareWrites(): void {
    fileThreads.hold(this);
  }

  close(): void {
    fileThreads.release(this);
    for (const name of [...this.#readers.keys(), ...this.#writers.keys()]) this.#closeFile(name);
  }

  #writer(name: string): number {
    const descriptor =
      this.#writers.get(name) ??
      openSync(join(this.#folder, name), constants.O_WRONLY | (WRITES_FLUSH ? constants.O_DSYNC : 0));
    this.#writers.set(name, descriptor);
    return descriptor;
  }

  #reader(name: string): number {
    const nowMs = systemRuntime.now();
    if (nowMs > this.#readersUntilMs) {
      for (const opened of this.#readers.keys()) closeIn(this.#readers, opened);
      this.#readersUntilMs = nowMs + READERS_MS;
    }
    const known = this.#readers.get(name);
    if (known !== undefined) return known;
    const [oldest] = this.#readers.keys();
    if (oldest !== undefined && this.#readers.size >= READERS_MAX) closeIn(this.#readers, oldest);
    const descriptor = openSync(join(this.#folder, name), 'r');
    this.#readers.set(name, descriptor);
    return descriptor;
  }

  #closeFile(name: string): void {
    closeIn(this.#readers, name);
    closeIn(this.#writers, name);
  }
}

function closeIn(descriptors: Map<string, number>, name: string): void {
  const descriptor = descriptors.get(name);
  descriptors.delete(name);
  if (descriptor !== undefined) closeSync(descriptor);
}

/** Writes all chunks. After a short write it writes the rest, which raises the underlying error, if there is one. */
async function writeAll(
  call: FileCaller,
  chunks: readonly Uint8Array[],
  { descriptor, offset }: { descriptor: number; offset: number },
): Promise<void> {
  const written = await call('writev', descriptor, chunks, offset);
  if (written === totalBytes(chunks)) return;
  if (written === 0) throw new MendlogError('DISK_FAILED', 'the disk refuses writes: nothing was written');
  let skipped = 0;
  const rest = chunks.flatMap((chunk) => {
    const start = Math.min(chunk.length, written - skipped);
    skipped += start;
    return start < chunk.length ? [chunk.subarray(start)] : [];
  });
  await writeAll(call, rest, { descriptor, offset: offset + written });
}
