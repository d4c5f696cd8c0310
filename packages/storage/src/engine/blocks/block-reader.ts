/** Reads, verifies, decodes and caches stored blocks. */

import { crc32 } from 'node:zlib';
import { type ColumnParts, codeOf, type LruCache, lruCache, MendlogError } from '@mendlog/core';
import type { Files } from '../ports/files.ts';
import { type Block, IN_DATABASE, type Located, type StoredBlock } from './block.ts';
import {
  type BlockContents,
  type BlockEncoding,
  type BlockFormat,
  type BlockSource,
  type EncodedBlock,
  type KnownRecord,
  storedBytesOf,
  UNREADABLE,
} from './block-encoding.ts';
import type { BlockOwner } from './block-owner.ts';
import { BROTLI_ENCODING } from './brotli-encoding.ts';
import { checksumOf } from './checksums.ts';
import { COLUMN_ENCODING, FLAT_COLUMN_ENCODING } from './column-encoding.ts';
import { plainView } from './frames.ts';
import { RAW_ENCODING, RAW_RECORD_BYTES } from './raw-encoding.ts';
import { segmentName } from './segment-files.ts';

/** Whether the caller wants many records of a block, or only a few or their hashes. */
export type Access = 'scan' | 'point';

const ENCODINGS = new Map(
  [RAW_ENCODING, BROTLI_ENCODING, FLAT_COLUMN_ENCODING, COLUMN_ENCODING].map((encoding) => [
    encoding.version,
    encoding,
  ]),
);
/** The memory overhead of a cache entry, in addition to the cached bytes. */
const ENTRY_BYTES = 800;
/** The number of single-record reads of a block that cost about as much as decoding all of it. */
export const POINT_READS_MAX = 16;
/** The share of a cache's size for the records that were decoded singly. */
const SINGLE_RECORDS_SHARE = 1 / 16;
const NO_BYTES = new Uint8Array(0);

interface DecodedBlock {
  readonly contents: BlockContents;
  /** The reader's count of lookups when the block was last used. */
  usedAt: number;
}

export class BlockReader {
  readonly #files: Files;
  readonly #unwritten: (id: number) => EncodedBlock | undefined;
  readonly #decoded: LruCache<number, DecodedBlock>;
  readonly #opened: LruCache<number, BlockContents>;
  /**
   * The latest records that were decoded singly from columnar blocks, because a read by ID needs its record twice: for
   * the hash and for the response. Each opened block has a range of keys that is never reused.
   */
  readonly #records: LruCache<number, Uint8Array>;
  #nextRecordKey = 0;
  #lookups = 0;
  #misses = 0;
  readonly #heads: LruCache<number, Uint8Array>;
  readonly #filters: LruCache<number, Uint8Array>;
  /** The most recently used block, so that consecutive reads of one block skip the cache lookup. */
  #last: { readonly id: number; readonly access: Access; readonly contents: BlockContents } | undefined;

  /** `unwritten` returns a block of the memtable, if it has been compressed. */
  constructor(files: Files, cacheBytes: number, unwritten: (id: number) => EncodedBlock | undefined) {
    this.#unwritten = unwritten;
    this.#files = files;
    this.#decoded = lruCache(cacheBytes);
    this.#opened = lruCache(cacheBytes);
    this.#records = lruCache(SINGLE_RECORDS_SHARE * cacheBytes);
    this.#heads = lruCache(cacheBytes);
    this.#filters = lruCache(2 * cacheBytes);
  }

  contents(owner: BlockOwner, block: Readonly<Block>, access: Access): BlockContents {
    const { id } = block;
    if (this.#last?.id !== id || this.#last.access !== access) {
      const contents =
        this.#cached(id) ??
        (access === 'point' ? this.#open(owner, block) : undefined) ??
        this.#decode(owner, block);
      this.#last = { id, access, contents };
    }
    return this.#last.contents;
  }

  /**
   * Reads a record of known hash straight from its file, if opening its block would evict another from the cache.
   * Returns undefined if the caller should use `contents`, as it also does for a share of the misses, so that busy
   * blocks still get into the cache.
   */
  uncached(owner: BlockOwner, { block, place }: Located, known: KnownRecord): Uint8Array | undefined {
    const { id, stored } = block;
    if (stored === undefined || this.#decoded.has(id) || this.#opened.has(id)) return undefined;
    if (hasRoom(this.#opened, openedBytesOf(block))) return undefined;
    if (++this.#misses % POINT_READS_MAX === 0) return undefined;
    return encodingOf(block).readKnown?.(this.#sourceOf(owner, block), place, known);
  }

  /** Returns a block's encoding, size and checksum, or undefined if the block has not been encoded yet. */
  formatOf({ id, stored }: Readonly<Block>): BlockFormat | undefined {
    return stored ?? this.#unwritten(id)?.format;
  }

  /** Returns a block's Bloom filter of search tokens, or undefined if the filter is corrupt. */
  filter(owner: BlockOwner, block: Readonly<Block>): Uint8Array | undefined {
    const { bytes = 0, summary } = this.formatOf(block) ?? {};
    return (
      this.#filters.get(block.id) ??
      keepIfIntact(
        this.#filters,
        block,
        this.#read(owner, block, bytes, summary?.filterBytes ?? 0),
        summary?.filterChecksum ?? 0,
      )
    );
  }

  /**
   * Reads the head (header) of a columnar block and parts of its body. `extents` lists the start and end offset of each
   * part. Returns undefined if the head is corrupt.
   */
  columns(
    owner: BlockOwner,
    block: Readonly<Block>,
    extents: readonly number[],
  ): Omit<ColumnParts, 'places'> | undefined {
    const { bytes = 0, summary } = this.formatOf(block) ?? {};
    const [headBytes = 0, checksum] = summary?.head ?? [];
    const head =
      this.#heads.get(block.id) ??
      keepIfIntact(this.#heads, block, this.#read(owner, block, 0, headBytes), checksum);
    const body = [];
    for (let i = 0; i < extents.length; i += 2) {
      const end = Math.min(extents[i + 1] as number, bytes - headBytes);
      const offset = Math.min(extents[i] as number, end);
      body.push({ offset, bytes: this.#read(owner, block, headBytes + offset, end - offset) });
    }
    return head && { head, body };
  }

  /** Reads a block's stored bytes without verifying them. Returns undefined if some of them cannot be read. */
  encoded(owner: BlockOwner, block: Readonly<Block>): EncodedBlock | undefined {
    const format = storedOf(block);
    const bytes = this.#read(owner, block, 0, storedBytesOf(format));
    return bytes.length === storedBytesOf(format) ? { format, chunks: [bytes] } : undefined;
  }

  evict(id: number): void {
    this.#decoded.delete(id);
    this.#opened.delete(id);
    this.#heads.delete(id);
    this.#filters.delete(id);
    this.#last = undefined;
  }

  #cached(id: number): BlockContents | undefined {
    const decoded = this.#decoded.get(id);
    this.#lookups++;
    if (decoded !== undefined) decoded.usedAt = this.#lookups;
    return decoded?.contents;
  }

  #open(owner: BlockOwner, block: Readonly<Block>): BlockContents | undefined {
    const cached = this.#opened.get(block.id);
    if (cached !== undefined) return cached;
    const opened = encodingOf(block).open?.(this.#sourceOf(owner, block));
    if (opened === undefined) return undefined;
    const { summary } = storedOf(block);
    const firstKey = this.#nextRecordKey;
    this.#nextRecordKey += block.records;
    const isHot = this.#heatOf(block);
    const contents: BlockContents = {
      directory: opened.directory,
      frame: (place) => {
        const kept = summary && this.#records.get(firstKey + place);
        if (kept !== undefined) return kept;
        if (isHot()) return this.contents(owner, block, 'scan').frame(place);
        const frame = opened.frame(place);
        if (summary && frame)
          this.#records.set(firstKey + place, frame, { size: frame.length + ENTRY_BYTES / 2 });
        return frame;
      },
    };
    this.#opened.set(block.id, contents, { size: openedBytesOf(block) });
    return contents;
  }

  /**
   * Returns a function that counts a single-record read of a block, and says whether to decode the whole block now.
   * That is so after POINT_READS_MAX reads, unless the block that it would evict was used meanwhile. Random reads of
   * more blocks than the cache holds would otherwise keep replacing them.
   */
  #heatOf(block: Readonly<Block>): () => boolean {
    let [reads, countedFrom] = [0, this.#lookups];
    return () => {
      if (++reads < POINT_READS_MAX || block.records <= POINT_READS_MAX) return false;
      if (hasRoom(this.#decoded, decodedBytesOf(block))) return true;
      const [evicted] = this.#decoded.rvalues();
      if (evicted === undefined || evicted.usedAt < countedFrom) return true;
      [reads, countedFrom] = [0, this.#lookups];
      return false;
    };
  }

  #decode(owner: BlockOwner, block: Readonly<Block>): BlockContents {
    const contents = decodeBlock(block, this.#sourceOf(owner, block));
    this.#opened.delete(block.id);
    this.#decoded.set(block.id, { contents, usedAt: this.#lookups }, { size: decodedBytesOf(block) });
    return contents;
  }

  #sourceOf(owner: BlockOwner, block: Readonly<Block>): BlockSource {
    return sourceOf(block, {
      hash: (frames) => owner.hash(frames),
      read: (start, length) => this.#read(owner, block, start, length),
    });
  }

  #read({ contents }: BlockOwner, block: Readonly<Block>, start: number, length: number): Uint8Array {
    if (block.stored === undefined)
      return this.#unwritten(block.id)?.chunks[0]?.subarray(start, start + length) ?? NO_BYTES;
    const { file, offset } = block.stored;
    return file === IN_DATABASE
      ? (contents.get(block.id)?.slice(start, start + length) ?? NO_BYTES)
      : plainView(this.#files.read(segmentName(file), offset + start, length));
  }
}

function hasRoom(cache: { calculatedSize: number; maxSize: number }, bytes: number): boolean {
  return cache.calculatedSize + bytes <= cache.maxSize;
}

function openedBytesOf(block: Readonly<Block>): number {
  const { summary, bytes } = storedOf(block);
  return (summary ? bytes : RAW_RECORD_BYTES * block.records) + ENTRY_BYTES;
}

function decodedBytesOf({ frameBytes, records }: Readonly<Block>): number {
  return frameBytes + RAW_RECORD_BYTES * records + ENTRY_BYTES;
}

export function sourceOf(
  block: Readonly<Block>,
  { hash, read }: Pick<BlockSource, 'hash' | 'read'>,
): BlockSource {
  const { id, records, frameBytes } = block;
  return {
    id,
    records,
    frameBytes,
    hash,
    read,
    readVerified: () => {
      const { bytes, checksum } = storedOf(block);
      const encoded = read(0, bytes);
      // @mutation block-not-verified
      const isIntact = encoded.length === bytes && crc32(encoded) === checksum;
      return isIntact ? encoded : undefined;
    },
  };
}

/** Decodes a block. If the block is corrupt, the result has only the records that can still be verified. */
export function decodeBlock(block: Readonly<Block>, source: BlockSource): BlockContents {
  const [encoding, encoded] = [encodingOf(block), source.readVerified()];
  return (encoded ? tryDecode(encoding, encoded, source) : encoding.open?.(source)) ?? UNREADABLE;
}

/**
 * Caches and returns the bytes if their checksum matches, and otherwise returns undefined. They are copied,
 * because a small read is a view of a shared buffer.
 */
function keepIfIntact(
  cache: LruCache<number, Uint8Array>,
  { id }: Readonly<Block>,
  bytes: Uint8Array,
  checksum: number | undefined,
): Uint8Array | undefined {
  if (checksumOf([bytes]) !== checksum) return undefined;
  const copy = new Uint8Array(bytes);
  cache.set(id, copy, { size: bytes.length + ENTRY_BYTES / 2 });
  return copy;
}

function tryDecode(
  encoding: BlockEncoding,
  encoded: Uint8Array,
  source: BlockSource,
): BlockContents | undefined {
  try {
    return encoding.decode(encoded, source);
  } catch (thrown) {
    // A decoder that cannot be loaded does not mean that the block is corrupt.
    if (codeOf(thrown) === 'KERNEL_UNAVAILABLE') throw thrown;
    return undefined;
  }
}

function storedOf({ id, stored }: Readonly<Block>): StoredBlock {
  if (stored === undefined) throw new MendlogError('INTERNAL', `block ${id} is neither in memory nor stored`);
  return stored;
}

function encodingOf(block: Readonly<Block>): BlockEncoding {
  const { encoding } = storedOf(block);
  const known = ENCODINGS.get(encoding);
  if (known !== undefined) return known;
  throw new MendlogError(
    'FORMAT_UNKNOWN',
    `a block has encoding ${encoding}, which needs a later version of Mendlog`,
  );
}
