/**
 * Walks the pages of an LMDB file before LMDB maps it. LMDB trusts its pages: one corrupt number can make it
 * read past the file or loop forever, which kills the process at every start.
 *
 * From the root named in the meta page down to the leaves, each page must have the right number and kind and
 * be used only once, each node must fit in its page, and each table must have its stated node count. The
 * schema selects the keys and values to check as well. The layout follows liblmdb's mdb.c, little-endian:
 *
 *   page   number u64 | transaction u64 | u16 | kind u16 | 2 * nodes u16 | lowest node u16 | offset of each node u16
 *   node   low u16, high u16 | top u16 | key bytes u16 | key | value
 *   table  u32 | flags u16 | depth u16 | 3 counts of pages u64 | nodes u64 | root u64
 *
 * In a branch, `low`, `high` and `top` form the child's page number. In a leaf, the first two are the value's
 * length, and `top` says whether the value is a table or is stored in overflow pages; in that case the node
 * holds the first page, a transaction and the page count, u64 each. A free list holds its length, then page
 * numbers: a negative number is the length of a run that starts at the next number, and 0 is unused.
 */

import { readSync } from 'node:fs';
import { codeOf, MendlogError } from '@mendlog/core';
import type { RowChecksum } from '../formats/row-checksum.ts';

export const PAGE_HEADER_BYTES = 24;
export const NODE_HEADER_BYTES = 8;
const TABLE_BYTES = 48;
export const OWN_PAGES_BYTES = 24;

const META_PAGES = 2;
const BRANCH_PAGE = 1;
const LEAF_PAGE = 2;
const OVERFLOW_PAGE = 4;
export const IN_OWN_PAGES = 1;
const IS_TABLE = 2;
const NO_PAGE = -1;
/** A B-tree depth that no real table reaches. */
const DEPTH_MAX = 32;

/** Additional checks for one table. */
export interface TableChecks {
  /**
   * Whether to check that keys ascend bytewise. A key that is out of order, in a leaf or a branch, hides rows from
   * lookups.
   */
  readonly isOrdered?: boolean;
  /** The checksum to verify at the end of every row. */
  readonly checksum?: RowChecksum | undefined;
  readonly isIntact?: (key: Buffer, value: Buffer) => boolean;
  /** Receives the number of rows that the table should have. */
  readonly onCount?: (rows: number) => void;
}

/** The tables that a file may have. LMDB would replace one whose name is corrupt with an empty table. */
export type LmdbSchema = ReadonlyMap<string, TableChecks>;

/**
 * A B-tree node, as offsets into its page. A large store has a million nodes, and creating views of their keys would
 * take most of its startup time.
 */
interface PageNode {
  readonly page: Buffer;
  readonly at: number;
  readonly keyAt: number;
  readonly valueAt: number;
  readonly isBranch: boolean;
}

interface TableWalk extends TableChecks {
  /** The last node whose key was visited. The next key may equal that of a branch. */
  previous?: PageNode;
}

/** One committed state of an LMDB file, as a meta page describes it. */
export interface Snapshot {
  /** The table of free pages, and the table of tables. */
  readonly free: Buffer;
  readonly tables: Buffer;
  /** The snapshot's transaction. LMDB would treat a later page as dirty, and write to read-only memory. */
  readonly transaction: number;
  readonly file: number;
  readonly path: string;
  readonly pageBytes: number;
  /** The total page count, including the two meta pages. */
  readonly pages: number;
}

interface LmdbFile extends Snapshot {
  readonly schema: LmdbSchema;
  /** Whether to walk only the tables of the schema, and to skip what is corrupt instead of failing. */
  readonly isPartial: boolean;
  readonly isFree?: PageTest | undefined;
}

export type PageTest = (page: number) => boolean;

/**
 * Checks all pages of a snapshot, and throws MALFORMED if it is not safe for LMDB to open. Returns corrected headers
 * for corrupt overflow pages, by page number, which the caller has to write.
 */
export function checkPages(snapshot: Snapshot, schema: LmdbSchema): ReadonlyMap<number, Buffer> {
  const walk = new PageWalk({ ...snapshot, schema, isPartial: false });
  walk.table(snapshot.free, 0, { isIntact: (_, list) => walk.freePages(list) });
  // LMDB cannot open a table whose node says that it is a row. A node at a corrupt offset reads as zeros or
  // as another table's node. LMDB would then not find the table, and would create an empty one.
  walk.table(snapshot.tables, 0, {
    isOrdered: true,
    isIntact: (key) => key.length > 0 && !schema.has(tableName(key)),
  });
  return walk.repairs;
}

/** Returns a test for free pages, which no table uses but which may still hold outdated rows. Throws MALFORMED. */
export function freePagesOf(snapshot: Snapshot): PageTest {
  const walk = new PageWalk({ ...snapshot, schema: new Map(), isPartial: false });
  walk.table(snapshot.free, 0, { isIntact: (_, list) => walk.freePages(list) });
  return (page) => page >= META_PAGES && walk.hasVisited(page);
}

/**
 * Visits the rows of the schema's tables that are still reachable in a damaged snapshot. May throw MALFORMED after
 * visiting some.
 */
export function walkRemains(snapshot: Snapshot, schema: LmdbSchema, isFree: PageTest | undefined): void {
  new PageWalk({ ...snapshot, schema, isFree, isPartial: true }).table(snapshot.tables, 0, {});
}

class PageWalk {
  /** Corrected headers for corrupt overflow pages, by page number. */
  readonly repairs = new Map<number, Buffer>();
  readonly #lmdb: LmdbFile;
  /** One bit per visited page. */
  readonly #visited: Uint8Array;

  constructor(lmdb: LmdbFile) {
    this.#lmdb = lmdb;
    this.#visited = new Uint8Array(Math.ceil(lmdb.pages / 8));
    this.#visit(0, META_PAGES);
  }

  table(bytes: Buffer, at: number, checks: TableChecks): void {
    const depth = bytes.readUInt16LE(at + 6);
    const nodes = u64(bytes, at + 32);
    checks.onCount?.(nodes);
    if (depth > DEPTH_MAX) this.#fail(`a table of ${depth} levels`);
    const found = depth === 0 ? 0 : this.#nodesBelow(u64(bytes, at + 40), depth - 1, { ...checks });
    if (depth === 0 && i64(bytes, at + 40) !== NO_PAGE) this.#fail('an empty table with a root page');
    if (found !== nodes) this.#fail(`a table with ${found} keys instead of ${nodes}`);
  }

  hasVisited(page: number): boolean {
    return ((this.#visited[Math.floor(page / 8)] ?? 0) & (1 << (page & 7))) !== 0;
  }

  /** Marks the pages of a free list as visited. Returns false if the list is truncated. */
  freePages(list: Buffer): boolean {
    const length = list.length < 8 ? -1 : u64(list, 0);
    if (length < 0 || 8 * (length + 1) > list.length) return false;
    for (let i = 1; i <= length; i++) {
      const number = i64(list, 8 * i);
      if (number > 0) this.#visit(number, 1);
      if (number >= 0) continue;
      i++;
      if (i > length) return false;
      this.#visit(i64(list, 8 * i), -number);
    }
    return true;
  }

  /** Counts the leaf nodes under a page that is `level` levels above the leaves. */
  #nodesBelow(number: number, level: number, table: TableWalk): number {
    const page = this.#page(number, level === 0 ? LEAF_PAGE : BRANCH_PAGE);
    const count = page.readUInt16LE(20) / 2;
    let nodes = 0;
    let lowest = page.length;
    for (let i = 0; i < count; i++) {
      const at = page.readUInt16LE(PAGE_HEADER_BYTES + 2 * i) + PAGE_HEADER_BYTES;
      lowest = Math.min(lowest, at);
      try {
        nodes += this.#nodesAt({ page, at, isFirst: i === 0 }, level, table);
      } catch (cause) {
        if (!this.#lmdb.isPartial || codeOf(cause) !== 'MALFORMED') throw cause;
      }
    }
    // LMDB puts the next node below this offset, overwriting any node that is there.
    if (lowest !== PAGE_HEADER_BYTES + page.readUInt16LE(22)) this.#fail(`invalid data in page ${number}`);
    return nodes;
  }

  #nodesAt(
    { page, at, isFirst }: { page: Buffer; at: number; isFirst: boolean },
    level: number,
    table: TableWalk,
  ): number {
    if (at + NODE_HEADER_BYTES > page.length) this.#fail('a node beyond its page');
    const keyAt = at + NODE_HEADER_BYTES;
    const node = { page, at, keyAt, valueAt: keyAt + page.readUInt16LE(at + 6), isBranch: level > 0 };
    if (node.valueAt > page.length) this.#fail('a key beyond its page');
    // LMDB ignores the first key of a branch.
    if (table.isOrdered === true && (level === 0 || !isFirst)) this.#checkOrder(table, node);
    if (level > 0)
      return this.#nodesBelow(page.readUInt32LE(at) + page.readUInt16LE(at + 4) * 2 ** 32, level - 1, table);
    this.#checkValue(node, table);
    return 1;
  }

  #checkOrder(table: TableWalk, node: PageNode): void {
    const { previous } = table;
    const order = previous === undefined ? -1 : compareKeys(previous, node);
    if (order > 0 || (order === 0 && !previous?.isBranch)) this.#fail('keys out of order');
    table.previous = node;
  }

  #checkValue(node: PageNode, table: TableChecks): void {
    const { page, at, keyAt, valueAt } = node;
    const bytes = page.readUInt32LE(at);
    const kind = page.readUInt16LE(at + 4);
    const end = valueAt + (kind === IN_OWN_PAGES ? OWN_PAGES_BYTES : bytes);
    if (end > page.length) this.#fail('a value beyond its page');
    if (kind === IN_OWN_PAGES) this.#checkOverflow(node, bytes, table);
    else if (kind === IS_TABLE) this.#checkTable(node, bytes);
    else if (kind !== 0) this.#fail(`a value of kind ${kind}`);
    else if (
      table.checksum?.isIntactAt(page, keyAt, valueAt, end) === false ||
      table.isIntact?.(keyOf(node), page.subarray(valueAt, end)) === false
    )
      this.#fail('a corrupt row');
  }

  #checkTable(node: PageNode, bytes: number): void {
    const { page, valueAt } = node;
    const checks = this.#lmdb.schema.get(tableName(keyOf(node)));
    if (checks === undefined && this.#lmdb.isPartial) return;
    // Mendlog's tables have no flags.
    const isTable = bytes === TABLE_BYTES && page.readUInt16LE(valueAt + 4) === 0;
    if (!isTable) this.#fail('a table of another kind');
    this.table(page, valueAt, checks ?? this.#fail('a table with an unknown name'));
  }

  #checkOverflow(node: PageNode, bytes: number, { checksum, isIntact }: TableChecks): void {
    const { page, valueAt } = node;
    const [first, count] = [u64(page, valueAt), u64(page, valueAt + 16)];
    this.#visit(first, count);
    if (u64(page, valueAt + 8) > this.#lmdb.transaction) this.#fail('a value of a later transaction');
    this.#checkOverflowHeader(page.subarray(valueAt, valueAt + OWN_PAGES_BYTES));
    if (PAGE_HEADER_BYTES + bytes > count * page.length) this.#fail('a value beyond its pages');
    if (checksum === undefined && isIntact === undefined) return;
    const [key, value] = [keyOf(node), this.#bytes(first * page.length + PAGE_HEADER_BYTES, bytes)];
    if (
      (checksum !== undefined && checksum.verify(key, value) === undefined) ||
      isIntact?.(key, value) === false
    )
      this.#fail('a corrupt row');
  }

  /**
   * Checks the header of a value's first overflow page, and records a repair if it is corrupt. LMDB frees as many pages
   * as this header says, and the leaf's reference has the data to repair it.
   */
  #checkOverflowHeader(reference: Buffer): void {
    const [first, count] = [u64(reference, 0), u64(reference, 16)];
    const header = this.#bytes(first * this.#lmdb.pageBytes, PAGE_HEADER_BYTES);
    const isIntact =
      u64(header, 0) === first &&
      u64(header, 8) <= this.#lmdb.transaction &&
      header.readUInt16LE(18) === OVERFLOW_PAGE &&
      header.readUInt32LE(20) === count;
    if (isIntact) return;
    reference.copy(header, 0, 0, 16);
    header.writeUInt16LE(OVERFLOW_PAGE, 18);
    header.writeUInt32LE(count, 20);
    this.repairs.set(first, header);
  }

  #page(number: number, kind: number): Buffer {
    this.#visit(number, 1);
    const page = this.#bytes(number * this.#lmdb.pageBytes, this.#lmdb.pageBytes);
    if (u64(page, 0) !== number || u64(page, 8) > this.#lmdb.transaction || page.readUInt16LE(18) !== kind)
      this.#fail(`invalid data in page ${number}`);
    const [doubled, lowest] = [page.readUInt16LE(20), page.readUInt16LE(22)];
    if (doubled > lowest || doubled % 2 !== 0 || PAGE_HEADER_BYTES + lowest > page.length)
      this.#fail(`invalid data in page ${number}`);
    return page;
  }

  #bytes(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(this.#lmdb.file, bytes, 0, length, at) !== length) this.#fail('pages beyond its end');
    return bytes;
  }

  /** Marks pages as visited. Each must occur only once, whether in use or free. */
  #visit(first: number, count: number): void {
    const end = first + count;
    if (first < 0 || end > this.#lmdb.pages) this.#fail('pages beyond its end');
    for (let number = first; number < end; number++) {
      if (this.hasVisited(number) || this.#lmdb.isFree?.(number)) this.#fail(`page ${number} twice`);
      const at = Math.floor(number / 8);
      this.#visited[at] = (this.#visited[at] ?? 0) | (1 << (number & 7));
    }
  }

  #fail(what: string): never {
    throw new MendlogError('MALFORMED', `${this.#lmdb.path} is damaged: it has ${what}`);
  }
}

function tableName(key: Buffer): string {
  return key.toString('latin1').replace(/\0$/, '');
}

function keyOf({ page, keyAt, valueAt }: PageNode): Buffer {
  return page.subarray(keyAt, valueAt);
}

function compareKeys(a: PageNode, b: PageNode): number {
  for (let i = a.keyAt, j = b.keyAt; i < a.valueAt && j < b.valueAt; i++, j++)
    if (a.page[i] !== b.page[j]) return (a.page[i] as number) - (b.page[j] as number);
  return a.valueAt - a.keyAt - (b.valueAt - b.keyAt);
}

/** Reads a little-endian u64 as a number. Precision is lost only for values that exceed any file size. */
export function u64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

function i64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * 2 ** 32;
}
