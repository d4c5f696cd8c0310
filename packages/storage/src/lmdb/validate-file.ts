/**
 * Validates a file before LMDB opens it, because LMDB crashes with a segmentation fault on invalid data.
 * Checks the meta pages, as liblmdb 0.9.9x writes them (mdb.c, MDB_meta), and then the pages of the snapshot
 * that LMDB will open (validate-pages.ts):
 *
 *   page header 24 | magic u32 0xBEEFC0DE | data version u32 | ... | table of free pages at 48, which begins with the bytes of
 *   a page u32 and flags u16 | table of tables at 96 | last page u64 at 144 | transaction u64 at 152 | boot u64 at 160
 */

import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { codeOf, MendlogError } from '@mendlog/core';
import { checkPages, type LmdbSchema, type Snapshot, u64 } from './validate-pages.ts';

const META_PAGE = 8;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
const MAP_BYTES_AT = 40;
const FREE_PAGES_AT = 48;
const TABLES_AT = 96;
const LAST_PAGE_AT = 144;
const TRANSACTION_AT = 152;
const BOOT_AT = 160;
const PAGE_BYTES_MAX = 65_536;
/** 16 TiB in pages of 4 KiB. */
const PAGES_MAX = 2 ** 32;
/**
 * How far a valid file's pages may extend beyond twice its size. LMDB does not write the pages that a transaction both
 * allocates and frees, so a valid file can be short.
 */
const UNWRITTEN_BYTES_MAX = 1024 ** 3;
const PAGE_SIZES = [4096, 8192, 16_384, 32_768, PAGE_BYTES_MAX];
const META_BYTES = 176;
/** Flags a snapshot that was written without a flush. */
const IS_UNFLUSHED = 0x1000;
/** The flags of the free-page table that LMDB acts on: key types and encryption. */
const FREE_FLAGS = { mask: 0x207f, integerKeys: 0x08 };

/**
 * Makes the directory's data file safe to open. Throws MALFORMED if it is not an LMDB file or has corrupt
 * pages, and extends a truncated file. LMDB maps pages past the end of a file, where a read crashes with
 * SIGBUS; in the extended file they are zeros, which the check detects. Unused pages need not exist, so a
 * short file may be valid.
 */
export function makeLmdbFileSafe(folder: string, schema: LmdbSchema): void {
  removeForeignLock(join(folder, 'lock.mdb'));
  const path = join(folder, 'data.mdb');
  let file: number;
  try {
    file = openSync(path, 'r+');
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return;
    throw cause;
  }
  try {
    const { size } = fstatSync(file);
    // A crash while creating the file leaves it empty, and LMDB initializes it.
    if (size === 0) return;
    const { snapshot, pageBytes, pages } = readMetaPages(file, path);
    if (pages * pageBytes > 2 * size + UNWRITTEN_BYTES_MAX)
      throw new MendlogError('MALFORMED', `${path} is damaged: most of its pages are beyond its end`);
    if (size < pages * pageBytes) ftruncateSync(file, pages * pageBytes);
    const own = Math.min(pages, u64(snapshot, LAST_PAGE_AT) + 1);
    const repairs = checkPages(snapshotOf(snapshot, { file, path, pageBytes, pages: own }), schema);
    // Repair the overflow page headers only after the whole check, which proves that no other value owns these pages.
    for (const [number, header] of repairs) writeSync(file, header, 0, header.length, number * pageBytes);
  } finally {
    closeSync(file);
  }
}

/** Like makeLmdbFileSafe(), but returns the corruption, if there is any. */
export function corruptionIn(folder: string, schema: LmdbSchema): unknown {
  try {
    makeLmdbFileSafe(folder, schema);
    return undefined;
  } catch (cause) {
    if (codeOf(cause) !== 'MALFORMED') throw cause;
    return cause;
  }
}

/**
 * Removes LMDB's reader lock file if it is not writable, since LMDB could not open the environment otherwise. The
 * caller has exclusive use of the data directory, so the existing file can be removed.
 */
function removeForeignLock(path: string): void {
  try {
    closeSync(openSync(path, 'r+'));
  } catch {
    rmSync(path, { force: true });
  }
}

/** Returns the snapshot that LMDB will open, and the expected page count. */
function readMetaPages(file: number, path: string): { snapshot: Buffer; pageBytes: number; pages: number } {
  const first = readMeta(file, 0);
  const pageBytes = first.readUInt32LE(FREE_PAGES_AT);
  const isKnown = pageBytes >= 2 * META_BYTES && pageBytes <= PAGE_BYTES_MAX;
  const second = isKnown ? readMeta(file, pageBytes) : first;
  for (const meta of [first, second]) {
    if (!isKnown || !isMeta(meta, pageBytes))
      throw new MendlogError('MALFORMED', `${path} is not an LMDB database`);
  }
  // With overlapping sync, the last flushed snapshot is stored between the two meta pages.
  const flushed = readMeta(file, pageBytes / 2);
  const snapshot = openedOf(openedOf(first, second), flushed);
  const pages = Math.max(...[first, second].map((meta) => u64(meta, LAST_PAGE_AT) + 1));
  if (pages > PAGES_MAX) throw new MendlogError('MALFORMED', `${path} is not an LMDB database`);
  return { snapshot, pageBytes, pages };
}

function isMeta(meta: Buffer, pageBytes: number): boolean {
  return (
    (meta.readUInt16LE(18) & META_PAGE) !== 0 &&
    meta.readUInt32LE(24) === MAGIC &&
    meta.readUInt32LE(28) === DATA_VERSION &&
    meta.readUInt32LE(FREE_PAGES_AT) === pageBytes &&
    u64(meta, MAP_BYTES_AT) < PAGES_MAX * pageBytes &&
    hasOurFlags(meta)
  );
}

function snapshotOf(meta: Buffer, place: Pick<Snapshot, 'file' | 'path' | 'pageBytes' | 'pages'>): Snapshot {
  const [free, tables] = [meta.subarray(FREE_PAGES_AT), meta.subarray(TABLES_AT)];
  return { ...place, free, tables, transaction: u64(meta, TRANSACTION_AT) };
}

/**
 * Detects the page size of a damaged file: the size at which some page's header has the page number that matches its
 * offset.
 */
export function pageBytesOf(file: number): number | undefined {
  for (let number = 1, { size } = fstatSync(file); number * 4096 < size; number++) {
    const found = PAGE_SIZES.find((bytes) => u64(readMeta(file, number * bytes), 0) === number);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The snapshots of a damaged file whose meta pages are valid, newest first. LMDB keeps the last two intact. */
export function snapshotsIn(file: number, path: string): Snapshot[] {
  const pageBytes = pageBytesOf(file);
  if (pageBytes === undefined) return [];
  const pages = Math.ceil((2 * fstatSync(file).size + UNWRITTEN_BYTES_MAX) / pageBytes);
  return [readMeta(file, 0), readMeta(file, pageBytes)]
    .filter((meta) => isMeta(meta, pageBytes))
    .map((meta) => snapshotOf(meta, { file, path, pageBytes, pages }))
    .sort((a, b) => b.transaction - a.transaction);
}

function hasOurFlags(meta: Buffer): boolean {
  return (
    (meta.readUInt16LE(FREE_PAGES_AT + 4) & FREE_FLAGS.mask) === FREE_FLAGS.integerKeys &&
    meta.readUInt16LE(TABLES_AT + 4) === 0
  );
}

function readMeta(file: number, at: number): Buffer {
  const meta = Buffer.alloc(META_BYTES);
  readSync(file, meta, 0, META_BYTES, at);
  return meta;
}

/** Picks the newer snapshot, unless the machine rebooted before it was flushed: mdb_pick_meta(). */
function openedOf(one: Buffer, other: Buffer): Buffer {
  const [transaction, ofOther] = [u64(one, TRANSACTION_AT), u64(other, TRANSACTION_AT)];
  if (ofOther === 0) return one;
  const newer = transaction >= ofOther ? one : other;
  const wasFlushed = (newer.readUInt16LE(FREE_PAGES_AT + 4) & IS_UNFLUSHED) === 0;
  if (wasFlushed || isFromThisBoot(newer)) return newer;
  return transaction > ofOther ? other : one;
}

/** Whether the snapshot was written since the last boot. Assumes so if the boot ID is unavailable. */
function isFromThisBoot(meta: Buffer): boolean {
  try {
    const id = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    // LMDB takes the digits before the first hyphen.
    return u64(meta, BOOT_AT) === Number.parseInt(id, 16);
  } catch {
    return true;
  }
}

/**
 * Rolls back the last transaction of a closed environment, as LMDB does when it cannot flush a meta page:
 * that page gets the number of the transaction two earlier. The change is not flushed.
 */
export function undoTransaction(folder: string, transaction: number): void {
  const file = openSync(join(folder, 'data.mdb'), 'r+');
  try {
    const pageBytes = readMeta(file, 0).readUInt32LE(FREE_PAGES_AT);
    // Transactions alternate between the two meta pages.
    const at = (transaction % 2) * pageBytes + TRANSACTION_AT;
    const number = Buffer.alloc(8);
    readSync(file, number, 0, 8, at);
    if (Number(number.readBigUInt64LE()) !== transaction) return;
    number.writeBigUInt64LE(BigInt(transaction - 2));
    writeSync(file, number, 0, 8, at);
  } finally {
    closeSync(file);
  }
}
