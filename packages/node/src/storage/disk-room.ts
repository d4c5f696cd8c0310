/**
 * Whether the disk has room for what is to be written. It is looked at before LMDB is given anything, so that a full disk
 * refuses a write while nothing of it is written. Whoever else fills the disk in between can still let a commit fail half
 * way, which LMDB undoes.
 *
 *   data.mdb   pages in use, and free ones between them | room that it has ahead of them     the disk: free space
 *              ------------- a commit takes free pages first, then what is ahead, then the rest of the disk
 *
 * Room ahead is given to the file once the disk has no plenty any more, and then nobody else can fill it. Before that the usual
 * path pays nothing for it. Records leave a reserve to the node's own upkeep, which may use it up: so on a full disk a trim is
 * taken, and the index follows the log, also when the node starts again.
 */

import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { allocate } from './lmdb/allocate.js';
import { freeBytes } from './lmdb/store-error.js';

/** Free space that a commit leaves: as much as its branch pages and free list may take beside what it brings. */
const COMMIT_BYTES = 256 * 1024;
/** Where there is less, upkeep is refused too. */
const UPKEEP_BYTES = 64 * 1024;
/** The reserve is a share of the file: the more there is in it, the more pages a step may change. */
const RESERVE_SHARE = 1 / 8;
const RESERVE_BYTES_MIN = 512 * 1024;
const RESERVE_BYTES_MAX = 64 * 1024 ** 2;
/** Where less is free, upkeep is done in small steps. */
const SHORT_BYTES = 64 * 1024 ** 2;
/** Where so much is free, it is not looked at again for a while: 50 ms of the fastest disks do not fill it. */
const PLENTY_BYTES = 2 * 1024 ** 3;
const LOOK_MS = 50;
/** A commit that needs more is looked at by itself. */
const UNLOOKED_BYTES_MAX = PLENTY_BYTES / 8;

/** Records have to leave the reserve. */
export type Purpose = 'records' | 'upkeep';

/** What of an LMDB file is in use. */
export interface FileUse {
  /** Where the last page ends that ever was. */
  end(): number;
  /** Bytes that it has on the disk beyond pages in use. */
  room(): number;
}

export class DiskRoom {
  readonly folder: string;
  readonly #use: FileUse;
  /** Until then there is plenty, without a look: hundreds of commits a second would pay for one each. */
  #plentyUntilMs = Number.NEGATIVE_INFINITY;
  /** At the last look. */
  #lastFree = 0;
  /** Up to there the file was given room. */
  #allocatedTo = 0;

  /** Of the folder of an LMDB file. */
  constructor(folder: string, use: FileUse) {
    this.folder = folder;
    this.#use = use;
  }

  /** Whether upkeep may have to do with the reserve. */
  get isShort(): boolean {
    return freeBytes(this.folder) < SHORT_BYTES;
  }

  /** Throws DISK_FULL where a commit that writes about so many bytes may not fit. */
  check(bytes: number, purpose: Purpose): void {
    const neededBytes = COMMIT_BYTES + 2 * bytes;
    const nowMs = systemRuntime.now();
    if (nowMs < this.#plentyUntilMs && neededBytes <= UNLOOKED_BYTES_MAX) return;
    const free = freeBytes(this.folder);
    this.#lastFree = free;
    this.#plentyUntilMs = free >= PLENTY_BYTES ? nowMs + LOOK_MS : Number.NEGATIVE_INFINITY;
    const end = this.#use.end();
    const reserve = Math.min(Math.max(RESERVE_SHARE * end, RESERVE_BYTES_MIN), RESERVE_BYTES_MAX);
    if (free < PLENTY_BYTES) this.#allocate(end, { least: neededBytes + reserve, more: reserve, free });
    const least = purpose === 'upkeep' ? UPKEEP_BYTES : neededBytes + reserve;
    // The file may have taken what was free.
    if (free < least && freeBytes(this.folder) + this.#use.room() < least)
      throw new MendlogError('DISK_FULL', 'the disk is full: nothing was written');
  }

  /** Whether a commit that writes about so many bytes would be let through. */
  fits(bytes: number, purpose: Purpose): boolean {
    try {
      this.check(bytes, purpose);
      return true;
    } catch {
      return false;
    }
  }

  /** Whether so many bytes of records would be let through by a disk that is not short. */
  fitsWell(bytes: number): boolean {
    return this.fits(bytes, 'records') && this.#lastFree >= SHORT_BYTES;
  }

  /**
   * A commit has failed: rejects as long as the disk takes no file that is as large as what a commit leaves. LMDB would print a
   * line for each attempt of its own. A full disk takes none, and yet what goes into the room of LMDB's file.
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

  /** Gives the file room behind its last page: where there is less than the least, that and some more. */
  #allocate(end: number, { least, more, free }: { least: number; more: number; free: number }): void {
    if (end + least <= this.#allocatedTo) return;
    const ahead = Math.max(this.#allocatedTo - end, 0);
    const bytes = Math.min(least + more, ahead + free);
    if (bytes <= ahead) return;
    allocate(join(this.folder, 'data.mdb'), end, bytes);
    // A disk that cannot do that is not asked each time.
    this.#allocatedTo = end + bytes;
  }
}
