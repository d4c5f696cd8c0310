/** Reads, verifies, decodes and caches stored blocks. */

import { crc32 } from 'node:zlib';
import { LruCache, MendlogError } from '@mendlog/core';
import {
  type BlockContents,
  type BlockEncoding,
  type BlockSource,
  type EncodedBlock,
  type RareRecords,
  storedBytesOf,
  UNREADABLE,
} from '../encoding/block-encoding.js';
import { BROTLI_ENCODING } from '../encoding/brotli-encoding.js';
import { checksumOf, plainView } from '../encoding/frames.js';
import { RAW_ENCODING, RAW_RECORD_BYTES } from '../encoding/raw-encoding.js';
import type { Files } from '../ports/files.js';
import { type Block, IN_DATABASE, type StoredBlock } from './block.js';
import type { BlockOwner } from './block-owner.js';
import { segmentName } from './segment-files.js';

/** Whether the caller wants many records of a block, or only a few or their hashes. */
export type Access = 'scan' | 'point';

export interface BlockFilters {
  readonly common: Uint8Array;
  readonly rare: Uint8Array | undefined;
}

const ENCODINGS = new Map([RAW_ENCODING, BROTLI_ENCODING].map((encoding) => [encoding.version, encoding]));
/** The memory of a cache entry beside its bytes. */
const ENTRY_BYTES = 800;
/** Reading this many records one by one costs about twice as much as reading their whole block. */
const POINT_READS_MAX = 16;
const NO_BYTES = new Uint8Array(0);

export class BlockReader {
  readonly #files: Files;
  readonly #decoded: LruCache<number, BlockContents>;
  readonly #opened: LruCache<number, BlockContents>;
  readonly #rare: LruCache<number, RareRecords>;
  /** Spares consecutive records of a block the lookup. */
  #last: { readonly id: number; readonly access: Access; readonly contents: BlockContents } | undefined;

  constructor(files: Files, cacheBytes: number) {
    this.#files = files;
    this.#decoded = new LruCache(cacheBytes);
    this.#opened = new LruCache(cacheBytes);
    this.#rare = new LruCache(cacheBytes);
  }

  contents(owner: BlockOwner, block: Readonly<Block>, access: Access): BlockContents {
    const { id } = block;
    if (this.#last?.id !== id || this.#last.access !== access) {
      const contents =
        this.#decoded.get(id) ??
        (access === 'point' ? this.#open(owner, block) : undefined) ??
        this.#decode(owner, block);
      this.#last = { id, access, contents };
    }
    return this.#last.contents;
  }

  /** Undefined if they are corrupt. */
  filters(owner: BlockOwner, block: Readonly<Block>): BlockFilters | undefined {
    const { bytes, summary } = storedOf(block);
    const { filterBytes = 0, filterChecksum = 0, rare } = summary ?? {};
    const both = new Uint8Array(this.#sourceOf(owner, block).read(bytes, filterBytes));
    if (checksumOf([both]) !== filterChecksum) return undefined;
    const rareAt = filterBytes - (rare?.[2] ?? 0);
    return { common: both.subarray(0, rareAt), rare: rare && both.subarray(rareAt) };
  }

  /** Undefined if they are corrupt. */
  rare(owner: BlockOwner, block: Readonly<Block>): RareRecords | undefined {
    const cached = this.#rare.get(block.id);
    if (cached !== undefined) return cached;
    const [bytes = 0, checksum] = storedOf(block).summary?.rare ?? [];
    const start = this.#sourceOf(owner, block).read(0, bytes);
    const rare = crc32(start) === checksum ? encodingOf(block).decodeRare?.(start) : undefined;
    if (rare !== undefined) this.#rare.set(block.id, rare, rare.bytes.length + 2 * ENTRY_BYTES);
    return rare;
  }

  /** The block as it is stored, corrupt or not. Undefined if some of it cannot be read. */
  encoded(owner: BlockOwner, block: Readonly<Block>): EncodedBlock | undefined {
    const format = storedOf(block);
    const bytes = this.#sourceOf(owner, block).read(0, storedBytesOf(format));
    return bytes.length === storedBytesOf(format) ? { format, chunks: [bytes] } : undefined;
  }

  evict(id: number): void {
    this.#decoded.delete(id);
    this.#opened.delete(id);
    this.#rare.delete(id);
    this.#last = undefined;
  }

  #open(owner: BlockOwner, block: Readonly<Block>): BlockContents | undefined {
    const cached = this.#opened.get(block.id);
    if (cached !== undefined) return cached;
    const opened = encodingOf(block).open?.(this.#sourceOf(owner, block));
    if (opened === undefined) return undefined;
    let reads = 0;
    const counted: BlockContents = {
      directory: opened.directory,
      frame: (place) => {
        const isHot = ++reads >= POINT_READS_MAX && block.records > POINT_READS_MAX;
        return (isHot ? this.contents(owner, block, 'scan') : opened).frame(place);
      },
    };
    this.#opened.set(block.id, counted, RAW_RECORD_BYTES * block.records + ENTRY_BYTES);
    return counted;
  }

  #decode(owner: BlockOwner, block: Readonly<Block>): BlockContents {
    const { bytes, checksum } = storedOf(block);
    const [encoding, source] = [encodingOf(block), this.#sourceOf(owner, block)];
    const encoded = source.read(0, bytes);
    // @mutation block-not-verified
    const isIntact = encoded.length === bytes && crc32(encoded) === checksum;
    const contents =
      (isIntact ? tryDecode(encoding, encoded, source) : encoding.open?.(source)) ?? UNREADABLE;
    this.#opened.delete(block.id);
    this.#decoded.set(block.id, contents, block.frameBytes + RAW_RECORD_BYTES * block.records + ENTRY_BYTES);
    return contents;
  }

  #sourceOf({ contents, hash }: BlockOwner, block: Readonly<Block>): BlockSource {
    const { id, records, frameBytes } = block;
    const { file, offset } = storedOf(block);
    const name = segmentName(file);
    const read = (start: number, length: number): Uint8Array =>
      file === IN_DATABASE
        ? (contents.get(id)?.slice(start, start + length) ?? NO_BYTES)
        : plainView(this.#files.read(name, offset + start, length));
    return { id, records, frameBytes, read, hash };
  }
}

function tryDecode(
  encoding: BlockEncoding,
  encoded: Uint8Array,
  source: BlockSource,
): BlockContents | undefined {
  try {
    return encoding.decode(encoded, source);
  } catch {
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
