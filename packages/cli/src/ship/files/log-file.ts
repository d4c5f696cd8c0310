/**
 * One file on disk, under whatever name it gets. The fingerprint is checked after every read, so bytes that replaced
 * the content are never taken for its continuation.
 */
import { closeSync, fstatSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import type { TextEncoding } from '@mendlog/core';
import { fileEncodingOf, windowBytes } from './cut-records.ts';
import {
  type Fingerprint,
  holds,
  isSame,
  readAt,
  readFingerprint,
  SAMPLE_BYTES,
  startsLike,
} from './fingerprint.ts';
import { GzipReader, gzipContent, gzipFingerprint } from './gzip-reader.ts';
import { type ListedFile, openListed, stampOf } from './list-files.ts';
import type { OpenFiles } from './open-files.ts';
import { contentEnd, contentEndAfter, hasContent, type Range } from './reserved-space.ts';
import type { SavedFile } from './state-directory.ts';
import type { Unreadable } from './unreadable.ts';

/** How often all the preallocated space (trailing zeros) of a changing file is searched for new content. */
const RESERVE_SEARCH_MS = 10_000;
const CHECKSUM_BYTES = 1024 * 1024;

/** What the files of one shipper share. */
export interface FileContext {
  readonly openFiles: OpenFiles;
  readonly unreadable: Unreadable;
  readonly signal: AbortSignal;
}

/**
 * The state of a file. In the last three states, it counts as gone.
 *
 *   listed      It is at its path.
 *   moved       It is not at its path, but is still open.
 *   deleted     It was deleted, but is still open.
 *   drained     It was deleted, and then read to its end.
 *   missing     It is not found.
 *   truncated   It has other content now.
 */
type Status = 'listed' | 'moved' | 'deleted' | 'drained' | 'missing' | 'truncated';

export class LogFile {
  readonly saved: SavedFile;
  status: Status = 'listed';
  priority = 0;
  readonly #context: FileContext;
  #fd: number | undefined;
  #gzip: GzipReader | undefined;
  #encoding: TextEncoding = 'utf-8';
  #stamp = '';
  #grownMs: number;
  #endedMs = 0;
  /**
   * When the file's preallocated space was last searched in full, and its modification time then. Set only while the
   * file ends with such space.
   */
  #reserve: { readonly searchedMs: number; readonly mtimeMs: number } | undefined;

  constructor(saved: SavedFile, context: FileContext) {
    this.saved = saved;
    this.#context = context;
    this.#grownMs = performance.now() - Math.max(0, Date.now() - saved.modifiedMs);
  }

  get path(): string {
    return this.saved.path;
  }

  /** The size of the content: decompressed if the file is gzipped, and without trailing preallocated zeros. */
  get size(): number {
    return this.saved.gunzippedBytes ?? this.saved.seen.size;
  }

  /** The fingerprint of the decompressed content. Undefined for a gzipped file whose state an earlier release saved. */
  get content(): Fingerprint | undefined {
    return this.isGzip ? this.saved.gunzipped : this.saved.seen;
  }

  get isGzip(): boolean {
    return this.saved.gunzippedBytes !== undefined;
  }

  get isDecompressing(): boolean {
    return this.#gzip !== undefined;
  }

  get isGone(): boolean {
    return this.status === 'drained' || this.status === 'missing' || this.status === 'truncated';
  }

  /** How long ago the file was found to be gone. */
  get goneMs(): number {
    return this.isGone ? performance.now() - this.#endedMs : 0;
  }

  get idleMs(): number {
    return performance.now() - this.#grownMs;
  }

  /** Notes a rename, growth, truncation or deletion. `listed` is the file that now has this one's inode. */
  observe(listed: ListedFile | undefined): void {
    const { path } = this;
    if (listed === undefined || this.#mayBeReused(listed)) {
      this.status = this.#fd === undefined ? 'missing' : 'moved';
      this.refresh();
      return;
    }
    this.status = 'listed';
    this.saved.path = listed.path;
    const mayHaveChanged =
      this.#stamp !== stampOf(listed) || this.#reserve !== undefined || path !== listed.path;
    if (mayHaveChanged && this.refresh()) this.#stamp = stampOf(listed);
    if (this.isGone) this.saved.path = path;
  }

  /**
   * Like observe(), for a copy. A copy that grows may be a log of its own, so it counts as gone and is examined like a
   * new file.
   */
  observeAsCopy(listed: ListedFile | undefined): void {
    const { seen, modifiedMs } = this.saved;
    this.observe(listed);
    if (this.status !== 'listed' || this.saved.seen !== seen) this.end('missing');
    Object.assign(this.saved, { seen, modifiedMs });
  }

  /** Extends the fingerprint to the end of the content. Returns whether the file is readable and intact. */
  refresh(): boolean {
    const isIntact = this.#context.unreadable.attempt(this.path, () => {
      const fd = this.#open();
      if (fd === undefined) return false;
      const { size, mtimeMs, nlink } = fstatSync(fd);
      const end = this.isGzip ? size : this.#contentEnd(fd, size, mtimeMs);
      const seen = end === this.saved.seen.size ? undefined : readFingerprint(fd, end);
      // A gzipped file that has grown is examined like a new one.
      if (seen !== undefined && this.isGzip) this.end('truncated');
      if (this.isGone || !this.#verify(fd)) return false;
      if (seen?.size === end) {
        Object.assign(this.saved, { seen, modifiedMs: mtimeMs });
        this.#grownMs = performance.now();
      }
      if (nlink === 0 && this.status === 'moved') this.status = 'deleted';
      return true;
    });
    return isIntact === true;
  }

  /** Computes a gzipped file's content fingerprint, which a state file from an earlier release lacks. */
  async learnContent(): Promise<void> {
    const gunzipped = await this.#read((fd) => gzipContent(fd, this.#context.signal));
    if (gunzipped !== undefined) Object.assign(this.saved, { gunzipped, gunzippedBytes: gunzipped.size });
  }

  /**
   * Whether the content starts with the fingerprinted bytes. Resolves to undefined if that needs a read, which fails.
   */
  async startsWith(start: Fingerprint): Promise<boolean | undefined> {
    const { content } = this;
    if (content === undefined || start.size > content.size || !startsLike(start, content)) return false;
    if (start.size === content.size) return isSame(start, content);
    return await this.#read(async (fd) =>
      this.isGzip
        ? isSame(start, await gzipFingerprint(fd, start.size, this.#context.signal))
        : holds(fd, start),
    );
  }

  /** The checksum of the first `size` bytes of the content. Resolves to undefined if the read fails. */
  checksum(size: number): Promise<number | undefined> {
    return this.#read(async (fd) => {
      using gzip = this.isGzip ? new GzipReader(fd) : undefined;
      let sum = 0;
      for (let offset = 0; offset < size; offset += CHECKSUM_BYTES) {
        this.#context.signal.throwIfAborted();
        const length = Math.min(size - offset, CHECKSUM_BYTES);
        sum = crc32((await gzip?.read(offset, length)) ?? readAt(fd, offset, length), sum);
      }
      return sum;
    });
  }

  /**
   * Reads a window of the content at an offset, which must not decrease between calls. Resolves to undefined if the
   * file is gone or unreadable.
   */
  readWindow(offset: number): Promise<{ window: Buffer; encoding: TextEncoding } | undefined> {
    return this.#read(async (fd) => {
      if (this.#gzip === undefined) {
        if (this.isGzip) this.#gzip = new GzipReader(fd);
        this.#encoding = fileEncodingOf(
          (await this.#gzip?.read(0, SAMPLE_BYTES)) ?? readAt(fd, 0, SAMPLE_BYTES),
        );
      }
      const length = Math.min(this.size - offset, windowBytes(this.#encoding));
      const window = (await this.#gzip?.read(offset, length)) ?? readAt(fd, offset, length);
      return { window, encoding: this.#encoding };
    });
  }

  /**
   * Returns those of `ranges`, which must ascend, that have a non-zero byte in their first `bytesMax` bytes. Resolves
   * to undefined if the read fails.
   */
  filledAmong(ranges: readonly Range[], bytesMax: number): Promise<Range[] | undefined> {
    return this.#read(async (fd) => {
      using gzip = this.isGzip ? new GzipReader(fd) : undefined;
      const read = (offset: number, length: number) =>
        gzip?.read(offset, length) ?? readAt(fd, offset, length);
      const filled: Range[] = [];
      for (const range of ranges) {
        const [from, to] = range;
        if (await hasContent(read, [from, Math.min(to, from + bytesMax)])) filled.push(range);
      }
      return filled;
    });
  }

  end(status: 'drained' | 'missing' | 'truncated'): void {
    this.status = status;
    this.#stamp = '';
    this.#endedMs = performance.now();
    this.close();
  }

  close(): void {
    this.#gzip?.[Symbol.dispose]();
    if (this.#fd !== undefined) closeSync(this.#fd);
    [this.#gzip, this.#fd] = [undefined, undefined];
    this.#context.openFiles.remove(this);
  }

  /**
   * Whether a listed file with this one's inode may be a new file that has reused it. That is suspected only under
   * another name, and is impossible while this file is open.
   */
  #mayBeReused({ path, createdMs }: ListedFile): boolean {
    if (this.#fd !== undefined || path === this.path) return false;
    return this.size === 0 || createdMs !== (this.saved.createdMs ?? createdMs);
  }

  #contentEnd(fd: number, size: number, mtimeMs: number): number {
    const [reserve, nowMs] = [this.#reserve, performance.now()];
    if (reserve && (reserve.mtimeMs === mtimeMs || nowMs - reserve.searchedMs < RESERVE_SEARCH_MS))
      return contentEndAfter(fd, this.size, size);
    const end = contentEnd(fd, size);
    this.#reserve = end < size ? { searchedMs: nowMs, mtimeMs } : undefined;
    return end;
  }

  async #read<Result>(read: (fd: number) => Promise<Result>): Promise<Result | undefined> {
    try {
      const fd = this.#open();
      if (fd === undefined) return undefined;
      const result = await read(fd);
      return this.#verify(fd) ? result : undefined;
    } catch (cause) {
      this.close();
      return this.#context.signal.aborted ? undefined : this.#context.unreadable.report(this.path, cause);
    }
  }

  #verify(fd: number): boolean {
    if (!holds(fd, this.saved.seen)) this.end('truncated');
    return !this.isGone;
  }

  #open(): number | undefined {
    if (this.isGone) return undefined;
    this.#fd ??= openListed(this.saved);
    if (this.#fd === undefined) this.end('missing');
    else this.#context.openFiles.use(this);
    return this.#fd;
  }
}
