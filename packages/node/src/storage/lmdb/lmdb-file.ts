/**
 * Whether LMDB can be trusted with a file: it ends the process with a segmentation fault where it finds
 * something else. Looked at are the meta pages, as liblmdb 0.9.9x writes them (mdb.c, MDB_meta), and then the pages of the
 * snapshot that it will open (lmdb-pages.ts):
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
import { checkPages, type LmdbSchema, u64 } from './lmdb-pages.js';

const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
const FREE_PAGES_AT = 48;
const TABLES_AT = 96;
const LAST_PAGE_AT = 144;
const TRANSACTION_AT = 152;
const BOOT_AT = 160;
const PAGE_BYTES_MAX = 65_536;
/** 16 TiB in pages of 4 KiB. */
const PAGES_MAX = 2 ** 32;
const META_BYTES = 176;
/** A flag of a snapshot that was not flushed when it was written. */
const IS_UNFLUSHED = 0x1000;
/** Of the flags of the table of free pages, those that LMDB acts on: the kinds of keys, and encryption. */
const FREE_FLAGS = { mask: 0x207f, integerKeys: 0x08 };

/**
 * Makes sure that the folder's data file can be opened: throws MALFORMED where it is none of LMDB's or pages of it are
 * not as they were written, and lengthens one that was cut. LMDB maps pages beyond a file's end, where reading ends the process with
 * SIGBUS; in a longer file they are zeros, which are found out. Pages that are in no use need not be there,
 * so a short file may be a sound one.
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
    // A process that died while it made the file leaves it empty: LMDB makes it then.
    if (size === 0) return;
    const { snapshot, pageBytes, pages } = readMetaPages(file, path);
    if (size < pages * pageBytes) ftruncateSync(file, pages * pageBytes);
    checkPages(
      { file, path, pageBytes, pages, schema, transaction: u64(snapshot, TRANSACTION_AT) },
      snapshot,
      {
        free: FREE_PAGES_AT,
        tables: TABLES_AT,
      },
    );
  } finally {
    closeSync(file);
  }
}

/**
 * LMDB cannot open an environment where it may not write the file in which it notes who reads. Whoever opens a data folder has
 * it alone, so that nobody needs one that is there.
 */
function removeForeignLock(path: string): void {
  try {
    closeSync(openSync(path, 'r+'));
  } catch {
    rmSync(path, { force: true });
  }
}

/** The snapshot that LMDB opens, and how many pages the file is to have. */
function readMetaPages(file: number, path: string): { snapshot: Buffer; pageBytes: number; pages: number } {
  const first = readMeta(file, 0);
  const pageBytes = first.readUInt32LE(FREE_PAGES_AT);
  const isKnown = pageBytes >= 2 * META_BYTES && pageBytes <= PAGE_BYTES_MAX;
  const second = isKnown ? readMeta(file, pageBytes) : first;
  for (const meta of [first, second]) {
    const isMeta = meta.readUInt32LE(24) === MAGIC && meta.readUInt32LE(28) === DATA_VERSION;
    if (!isKnown || !isMeta || !hasOurFlags(meta) || meta.readUInt32LE(FREE_PAGES_AT) !== pageBytes)
      throw new MendlogError('MALFORMED', `${path} is not a database of LMDB`);
  }
  // Between the two lies what was flushed last, where commits do not wait for that.
  const flushed = readMeta(file, pageBytes / 2);
  const snapshot = openedOf(openedOf(first, second), flushed);
  const pages = Math.max(...[first, second].map((meta) => u64(meta, LAST_PAGE_AT) + 1));
  if (pages > PAGES_MAX) throw new MendlogError('MALFORMED', `${path} is not a database of LMDB`);
  return { snapshot, pageBytes, pages };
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

/** The newer one, unless the machine was started anew before that was flushed: mdb_pick_meta(). */
function openedOf(one: Buffer, other: Buffer): Buffer {
  const [transaction, ofOther] = [u64(one, TRANSACTION_AT), u64(other, TRANSACTION_AT)];
  if (ofOther === 0) return one;
  const newer = transaction >= ofOther ? one : other;
  const wasFlushed = (newer.readUInt16LE(FREE_PAGES_AT + 4) & IS_UNFLUSHED) === 0;
  if (wasFlushed || isOfThisStart(newer)) return newer;
  return transaction > ofOther ? other : one;
}

/** Whether the machine has not been started anew since; taken for granted where that is not known. */
function isOfThisStart(meta: Buffer): boolean {
  try {
    const id = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    // LMDB takes the digits before the first hyphen.
    return u64(meta, BOOT_AT) === Number.parseInt(id, 16);
  } catch {
    return true;
  }
}

/**
 * Takes back a transaction, the last one of an environment that nobody has open, as LMDB does where it could not flush its meta
 * page: from then on that page has the number of the one before the last. It is not flushed.
 */
export function undoTransaction(folder: string, transaction: number): void {
  const file = openSync(join(folder, 'data.mdb'), 'r+');
  try {
    const pageBytes = readMeta(file, 0).readUInt32LE(FREE_PAGES_AT);
    // Transactions write the two meta pages by turns.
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
