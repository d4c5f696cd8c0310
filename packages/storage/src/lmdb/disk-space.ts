/**
 * Checks for free disk space before a commit reaches LMDB, so that a full disk rejects a write before any of
 * it is written. If another process fills the disk in between, the commit can still fail halfway, and LMDB
 * rolls it back.
 *
 *   data.mdb   used pages, and free ones between them | preallocated space       disk: free space
 *              a commit uses free pages first, then the preallocated space, then the rest of the disk
 *
 * Space is preallocated once the disk runs low, so that nothing else can take what checkpoints need.
 */

import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import type { Database } from 'lmdb';
import { freeBytes } from '../disk/disk-errors.ts';
import { allocate } from './preallocate.ts';

/** Headroom for a commit's branch pages and free list, on top of its payload. */
const COMMIT_BYTES = 256 * 1024;
/** The available space below which commits are rejected. */
const COMMIT_BYTES_MIN = 64 * 1024;
/**
 * The space to preallocate, as a share of the file's size: the larger the file, the more pages a checkpoint may change.
 */
const RESERVE_SHARE = 1 / 8;
const RESERVE_BYTES_MIN = 512 * 1024;
const RESERVE_BYTES_MAX = 64 * 1024 ** 2;
/**
 * The largest share of the free disk space that one preallocation may take. The file never returns that space, so the
 * last of the disk must be left to the journal and the segment files.
 */
const FREE_SHARE_MAX = 1 / 4;
/** With this much free, nothing is preallocated. */
const PLENTY_BYTES = 2 * 1024 ** 3;

/** Space usage of an LMDB file. */
export interface FileUse {
  /** The end offset of the highest page ever used. */
  end(): number;
  /** Bytes allocated to the file but not in use. */
  room(): number;
}

export class DiskSpace {
  readonly folder: string;
  readonly #use: FileUse;
  /** The offset up to which the file is preallocated. */
  #allocatedTo = 0;

  constructor(folder: string, use: FileUse) {
    this.folder = folder;
    this.#use = use;
  }

  /** Preallocates space if the disk is running low. Throws DISK_FULL if not even a small commit would fit. */
  check(): void {
    const free = freeBytes(this.folder);
    if (free >= PLENTY_BYTES) return;
    const end = this.#use.end();
    const reserve = Math.min(Math.max(RESERVE_SHARE * end, RESERVE_BYTES_MIN), RESERVE_BYTES_MAX);
    this.#allocate(end, { least: COMMIT_BYTES + reserve, more: reserve, free });
    if (free < COMMIT_BYTES_MIN && free + this.#use.room() < COMMIT_BYTES_MIN)
      throw new MendlogError('DISK_FULL', 'the disk is full: nothing was written');
  }

  /** Forgets what was preallocated. Call when the file is replaced. */
  forgetAllocation(): void {
    this.#allocatedTo = 0;
  }

  /**
   * Probes the disk after a failed commit: rejects if a file of COMMIT_BYTES cannot be written. Probing
   * through LMDB would print a line per attempt. A full disk is not probed if LMDB's file still has free
   * space, because a commit could succeed there.
   */
  async tryOut(): Promise<void> {
    if (freeBytes(this.folder) < COMMIT_BYTES && this.#use.room() >= COMMIT_BYTES_MIN) return;
    const path = join(this.folder, 'trial');
    try {
      const file = await open(path, 'w');
      try {
        await file.write(Buffer.alloc(COMMIT_BYTES));
        await file.sync();
      } finally {
        await file.close();
      }
    } finally {
      await rm(path, { force: true });
    }
  }

  /** If fewer than `least` bytes are allocated past the last page, preallocates `least + more`. */
  #allocate(end: number, { least, more, free }: { least: number; more: number; free: number }): void {
    if (end + least <= this.#allocatedTo) return;
    const ahead = Math.max(this.#allocatedTo - end, 0);
    const bytes = least + more;
    if (bytes - ahead > FREE_SHARE_MAX * free) return;
    allocate(join(this.folder, 'data.mdb'), end, bytes);
    // Advance even on failure, so that a disk without preallocation is not retried each time.
    this.#allocatedTo = end + bytes;
  }
}

// Counts the pages in use in an LMDB file, from LMDB's statistics. All other pages are free.

const META_PAGES = 2;

interface Counted {
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

/** The result of getStats(), whose fields are missing from lmdb's type declarations. */
interface Stats extends Counted {
  readonly pageSize: number;
  /** The table of tables, and the table of free pages. */
  readonly root: Counted;
  readonly free: Counted;
}

/** The size of the pages that an environment uses. `tables` must be all of its tables. */
export function bytesInUse(tables: readonly Pick<Database, 'getStats'>[]): number {
  const stats = tables.map((table) => table.getStats() as Stats);
  const [first] = stats;
  if (first === undefined) return 0;
  const pages = [first.root, first.free, ...stats].reduce(
    (sum, counted) => sum + pagesOf(counted),
    META_PAGES,
  );
  return pages * first.pageSize;
}

function pagesOf({ treeBranchPageCount, treeLeafPageCount, overflowPages }: Counted): number {
  return treeBranchPageCount + treeLeafPageCount + overflowPages;
}
