/**
 * A tree of digests over the committed entries, with which two nodes find where their catalogs differ. It needs no
 * memory of earlier comparisons, so it costs as little after a restart or an outage.
 *
 * A keyed hash of its name puts an entry in one of 4,096 buckets. The rows of the tree are numbered level by level, with
 * the root at 0, and each is the sum of the entries below it.
 */

import { type DigestKernel, ROW_BYTES, TAG_BYTES } from '../../digest/kernel.ts';
import { rowCount } from '../../digest/row-count.ts';

const FANOUT = 16;
export const CATALOG_LEVELS = 4;
const FIRST_BUCKET = 1 + FANOUT + FANOUT ** 2;
const BUCKETS = FANOUT ** 3;
export const CATALOG_ROWS = FIRST_BUCKET + BUCKETS;
/** A row with more entries is compared child by child, unless it is a bucket. */
const LISTED_MAX = 64;

/** One node's description of a row. A hash has a character for each of its 16 bytes. */
export interface CatalogRow {
  readonly index: number;
  /** Whether `hashes` are those of the row's entries. Otherwise they are those of its children, in order. */
  readonly isListed: boolean;
  readonly hashes: readonly string[];
}

export interface RowDifferences {
  /** The children that have to be compared next. */
  readonly differing: number[];
  /** The partitions whose entries the other node did not list. */
  readonly unlisted: string[];
  /** The listed hashes of entries that this node does not have. */
  readonly lacking: string[];
}

export class CatalogDigests {
  readonly #kernel: DigestKernel;
  readonly #key: Uint8Array;
  readonly #rows = new Uint8Array(CATALOG_ROWS * ROW_BYTES);
  /** For each bucket with entries, their hashes by partition. */
  readonly #buckets = new Map<number, Map<string, string>>();

  constructor(kernel: DigestKernel, key: Uint8Array) {
    this.#kernel = kernel;
    this.#key = key;
  }

  get root(): Uint8Array {
    return this.#row(0).slice();
  }

  /** Replaces a partition's entry, which is given as its canonical text. Undefined removes it. */
  set(partition: string, text: string | undefined): void {
    const index = FIRST_BUCKET + (new DataView(this.#hash(partition).buffer).getUint16(0) % BUCKETS);
    const bucket = this.#buckets.getOrInsertComputed(index, () => new Map());
    const old = bucket.get(partition);
    if (old !== undefined) this.#add(index, bytesOf(old), -1);
    if (text === undefined) bucket.delete(partition);
    else {
      const hash = this.#hash(text);
      this.#add(index, hash, 1);
      bucket.set(partition, textOf(hash));
    }
    if (bucket.size === 0) this.#buckets.delete(index);
  }

  /** Describes a row for another node's `compare`. `listed` has the partition of each listed hash. */
  describe(index: number): { row: CatalogRow; listed: ReadonlyMap<string, string> } {
    const isListed = this.#canList(index, FANOUT);
    const listed = new Map(isListed ? this.#entriesBelow(index) : []);
    const hashes = isListed ? [...listed.keys()] : childrenOf(index).map((child) => this.#sumOf(child));
    return { row: { index, isListed, hashes }, listed };
  }

  compare({ index, isListed, hashes }: CatalogRow): RowDifferences {
    if (!isListed || !this.#canList(index, LISTED_MAX)) {
      const differing = childrenOf(index).filter((child, i) => isListed || hashes[i] !== this.#sumOf(child));
      return { differing, unlisted: [], lacking: [] };
    }
    const own = new Map(this.#entriesBelow(index));
    const lacking = hashes.filter((hash) => !own.has(hash));
    for (const hash of hashes) own.delete(hash);
    return { differing: [], unlisted: [...own.values()], lacking };
  }

  #canList(index: number, entriesMax: number): boolean {
    return index >= FIRST_BUCKET || rowCount(this.#row(index)) <= entriesMax;
  }

  *#entriesBelow(index: number): Generator<[hash: string, partition: string]> {
    if (rowCount(this.#row(index)) === 0) return;
    for (const [partition, hash] of this.#buckets.get(index) ?? []) yield [hash, partition];
    for (const child of childrenOf(index)) yield* this.#entriesBelow(child);
  }

  #add(bucket: number, hash: Uint8Array, sign: 1 | -1): void {
    for (let index = bucket; index >= 0; index = Math.floor((index - 1) / FANOUT))
      this.#kernel.addTags(this.#row(index), Uint32Array.of(0), hash, sign);
  }

  #row(index: number): Uint8Array {
    return this.#rows.subarray(index * ROW_BYTES, (index + 1) * ROW_BYTES);
  }

  #sumOf(index: number): string {
    return textOf(this.#row(index).subarray(0, TAG_BYTES));
  }

  #hash(text: string): Uint8Array {
    const [bytes, hash] = [bytesOf(text), new Uint8Array(TAG_BYTES)];
    this.#kernel.tags(this.#key, bytes, Uint32Array.of(bytes.length), hash);
    return hash;
  }
}

function childrenOf(index: number): number[] {
  return index >= FIRST_BUCKET ? [] : Array.from({ length: FANOUT }, (_, i) => index * FANOUT + 1 + i);
}

function bytesOf(text: string): Uint8Array {
  const codes: number[] = [];
  for (const character of text) codes.push(character.charCodeAt(0));
  return new Uint8Array(codes);
}

function textOf(hash: Uint8Array): string {
  return String.fromCharCode(...hash);
}
