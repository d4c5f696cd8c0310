/**
 * Reads a data.mdb that is too damaged for LMDB to open safely, without changing it. validate-pages.ts describes the
 * layout.
 */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { codeOf } from '@mendlog/core';
import { pageBytesOf, snapshotsIn } from './validate-file.ts';
import {
  freePagesOf,
  IN_OWN_PAGES,
  NODE_HEADER_BYTES,
  OWN_PAGES_BYTES,
  PAGE_HEADER_BYTES,
  type PageTest,
  type Snapshot,
  u64,
} from './validate-pages.ts';

export interface LooseRow {
  readonly key: Buffer;
  readonly value: Buffer;
  /** The ID of the transaction that wrote the row's page. */
  readonly transaction: number;
}

/** A size that no real row reaches. A value that claims to be larger is corrupt. */
const VALUE_BYTES_MAX = 64 * 1024 ** 2;

export class DamagedFile implements Disposable {
  readonly #path: string;
  readonly #file: number;

  constructor(path: string) {
    this.#path = path;
    this.#file = openSync(path, 'r');
  }

  /** Returns the snapshots whose meta pages are valid, newest first. */
  snapshots(): Snapshot[] {
    return snapshotsIn(this.#file, this.#path);
  }

  /** Returns a test for free pages, or undefined if every free list is corrupt. */
  freePages(): PageTest | undefined {
    return this.snapshots()
      .map((snapshot) => unlessMalformed(() => freePagesOf(snapshot)))
      .find(Boolean);
  }

  /**
   * Scans every page that is not free, and yields whatever looks like a row. Only its checksum can tell whether it is
   * one, and of which table.
   */
  *looseRows(isFree: PageTest | undefined): Generator<LooseRow> {
    const pageBytes = pageBytesOf(this.#file);
    if (pageBytes === undefined) return;
    for (let number = 2, { size } = fstatSync(this.#file); number * pageBytes < size; number++)
      if (!isFree?.(number)) yield* this.#rowsOf(this.#read(number * pageBytes, pageBytes));
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
  }

  *#rowsOf(page: Buffer): Generator<LooseRow> {
    const end = Math.min(PAGE_HEADER_BYTES + page.readUInt16LE(20), page.length);
    for (let place = PAGE_HEADER_BYTES; place < end; place += 2) {
      const at = PAGE_HEADER_BYTES + page.readUInt16LE(place);
      if (at + NODE_HEADER_BYTES > page.length) continue;
      const valueAt = at + NODE_HEADER_BYTES + page.readUInt16LE(at + 6);
      const value = this.#valueOf(page, at, valueAt);
      if (value !== undefined)
        yield { key: page.subarray(at + NODE_HEADER_BYTES, valueAt), value, transaction: u64(page, 8) };
    }
  }

  #valueOf(page: Buffer, at: number, valueAt: number): Buffer | undefined {
    const bytes = page.readUInt32LE(at);
    if (page.readUInt16LE(at + 4) !== IN_OWN_PAGES)
      return valueAt + bytes > page.length ? undefined : page.subarray(valueAt, valueAt + bytes);
    if (valueAt + OWN_PAGES_BYTES > page.length || bytes > VALUE_BYTES_MAX) return undefined;
    const start = u64(page, valueAt) * page.length + PAGE_HEADER_BYTES;
    return start + bytes > fstatSync(this.#file).size ? undefined : this.#read(start, bytes);
  }

  /** Reads part of the file. A bad sector reads as zeros. */
  #read(at: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    try {
      readSync(this.#file, bytes, 0, length, at);
    } catch (cause) {
      if (codeOf(cause) !== 'EIO') throw cause;
    }
    return bytes;
  }
}

export function unlessMalformed<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (cause) {
    if (codeOf(cause) !== 'MALFORMED') throw cause;
    return undefined;
  }
}
