/**
 * Checks for free disk space before a commit reaches LMDB, so that a full disk rejects a write before any of
 * it is written. If another process fills the disk in between, the commit can still fail halfway, and LMDB
 * rolls it back.
 *
 *   data.mdb   used pages, and free ones between them | preallocated space       disk: free space
 *              a commit uses free pages first, then the preallocated space, then the rest of the disk
 *
 * Space is preallocated only once the disk runs low, so that nothing else can take it; until then the common
 * path pays nothing. Record writes leave a reserve that maintenance may use up, so on a full disk trims are
 * still accepted and the index still follows the log, even after a restart.
 */

import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { allocate } from './lmdb/preallocate.js';
import { freeBytes } from './lmdb/store-error.js';

/** Headroom for a commit's branch pages and free list, on top of its payload. */
const COMMIT_BYTES = 256 * 1024;
/** Below this, maintenance commits are rejected too. */
const UPKEEP_BYTES = 64 * 1024;
/** The reserve grows with the file: the larger it is, the more pages a step may change. */
const RESERVE_SHARE = 1 / 8;
const RESERVE_BYTES_MIN = 512 * 1024;
const RESERVE_BYTES_MAX = 64 * 1024 ** 2;
/** Below this, maintenance runs in small steps. */
const SHORT_BYTES = 64 * 1024 ** 2;
/** With this much free, checks are skipped for a while: even the fastest disk cannot fill it in 50 ms. */
const PLENTY_BYTES = 2 * 1024 ** 3;
const CHECK_INTERVAL_MS = 50;
/** A larger commit is always checked. */
const UNCHECKED_BYTES_MAX = PLENTY_BYTES / 8;

/** Record writes must leave the reserve untouched; upkeep (maintenance) may use it. */
export type Purpose = 'records' | 'upkeep';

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
  /** Checks are skipped until then, because hundreds of commits per second would each pay for one. */
  #plentyUntilMs = Number.NEGATIVE_INFINITY;
  /** Free bytes at the last check. */
  #lastFree = 0;
  /** The offset up to which the file is preallocated. */
  #allocatedTo = 0;

  constructor(folder: string, use: FileUse) {
    this.folder = folder;
    this.#use = use;
  }

  /** Whether disk space is so low that maintenance may need the reserve. */
  get isShort(): boolean {
    return freeBytes(this.folder) < SHORT_BYTES;
  }

  /** Throws DISK_FULL if a commit of about this size may not fit. */
  check(bytes: number, purpose: Purpose): void {
    const neededBytes = COMMIT_BYTES + 2 * bytes;
    const nowMs = systemRuntime.now();
    if (nowMs < this.#plentyUntilMs && neededBytes <= UNCHECKED_BYTES_MAX) return;
    const free = freeBytes(this.folder);
    this.#lastFree = free;
    this.#plentyUntilMs = free >= PLENTY_BYTES ? nowMs + CHECK_INTERVAL_MS : Number.NEGATIVE_INFINITY;
    const end = this.#use.end();
    const reserve = Math.min(Math.max(RESERVE_SHARE * end, RESERVE_BYTES_MIN), RESERVE_BYTES_MAX);
    if (free < PLENTY_BYTES) this.#allocate(end, { least: neededBytes + reserve, more: reserve, free });
    const least = purpose === 'upkeep' ? UPKEEP_BYTES : neededBytes + reserve;
    // Preallocation may have moved the free space into the file.
    if (free < least && freeBytes(this.folder) + this.#use.room() < least)
      throw new MendlogError('DISK_FULL', 'the disk is full: nothing was written');
  }

  /** Whether a commit of about this size would be accepted. */
  fits(bytes: number, purpose: Purpose): boolean {
    try {
      this.check(bytes, purpose);
      return true;
    } catch {
      return false;
    }
  }

  /** Whether records of this size would be accepted, and disk space is not low. */
  fitsWell(bytes: number): boolean {
    return this.fits(bytes, 'records') && this.#lastFree >= SHORT_BYTES;
  }

  /**
   * Probes the disk after a failed commit: rejects if a file of COMMIT_BYTES cannot be written. Probing
   * through LMDB would print a line per attempt. A full disk is not probed if LMDB's file still has free
   * space, because a commit could succeed there.
   */
  async tryOut(): Promise<void> {
    this.#plentyUntilMs = Number.NEGATIVE_INFINITY;
    if (freeBytes(this.folder) < COMMIT_BYTES && this.#use.room() >= UPKEEP_BYTES) return;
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
    const bytes = Math.min(least + more, ahead + free);
    if (bytes <= ahead) return;
    allocate(join(this.folder, 'data.mdb'), end, bytes);
    // Advance even on failure, so that a disk without preallocation is not retried each time.
    this.#allocatedTo = end + bytes;
  }
}
