/**
 * Stores packs in the log's LMDB environment, and reads their blocks. Contents are cut into pieces of the size
 * of an entry, so they waste no page and fit wherever entries were removed.
 *
 *   pack u64 | 0 u16                   ->  directory (pack-directory.ts) | CRC-32
 *   pack u64 | 1, 2, ... u16           ->  a piece of the contents
 *   pack u64 | 0x8000, 0x8001, ... u16 ->  two filter shards; a read copies the whole row, so it is only one page
 */
import { type DigestKernel, LruCache } from '@mendlog/core';
import { asBuffer } from '../../common/as-buffer.js';
import { viewOf } from '../bytes/view-of.js';
import { arrivalOfKey } from '../index/table-keys.js';
import type { Environment } from '../lmdb/environment.js';
import { tableBytes } from '../lmdb/pages-in-use.js';
import { RowChecksum } from '../lmdb/row-checksum.js';
import type { Table } from '../lmdb/table.js';
import { decodeBlock } from './block-format.js';
import type { BlockRecords } from './block-records.js';
import { decompress } from './codec.js';
import {
  blockChecksum,
  decodeDirectory,
  type EncodedPack,
  type PackDirectory,
  type PackFilters,
  type PlacedBlock,
} from './pack-directory.js';
import { isIntactShard } from './token-filters.js';

/** With LMDB's header, four pages. */
const PIECE_BYTES = 4 * 4096 - 24;
const FIRST_SHARD_ROW = 0x8000;
const ROW_SHARDS = 2;
const BLOCK_CACHE_BYTES = 32 * 1024 ** 2;
const DIRECTORY_CACHE_BYTES = 32 * 1024 ** 2;
/** A parsed directory takes about this many times its stored size. */
const DIRECTORY_GROWTH = 12;

export class PackTable {
  readonly checksumKey: Uint8Array;
  readonly #table: Table<Buffer, Buffer>;
  readonly #rowChecksum = new RowChecksum('packs');
  readonly #kernel: DigestKernel;
  /** A commit is visible before it resolves, so a cached directory is compared with its row at each use. */
  readonly #directories = new LruCache<number, { row: Buffer; directory: PackDirectory }>(
    DIRECTORY_CACHE_BYTES,
  );
  /** By checksum. */
  readonly #blocks = new LruCache<string, BlockRecords>(BLOCK_CACHE_BYTES);

  constructor(env: Environment, kernel: DigestKernel, checksumKey: Uint8Array) {
    this.#table = env.table({ name: 'packs', keyEncoding: 'binary', encoding: 'binary' });
    this.#kernel = kernel;
    this.checksumKey = checksumKey;
  }

  /** The packs from `least` on, corrupt ones too. Each is looked up when it is taken. */
  *packs(least = 0): Generator<number> {
    for (let pack = this.#next(least); pack !== undefined; pack = this.#next(pack + 1)) yield pack;
  }

  get bytes(): number {
    return tableBytes(this.#table);
  }

  /** True for a corrupt pack too. */
  exists(pack: number): boolean {
    return this.#next(pack) === pack;
  }

  #next(least: number): number | undefined {
    const [key] = this.#table.getKeys({ start: pieceKey(least, 0), limit: 1 });
    return key && arrivalOfKey(key);
  }

  /** Undefined if it is missing or corrupt. */
  directory(pack: number): PackDirectory | undefined {
    const key = pieceKey(pack, 0);
    const stored = this.#fastRead(key);
    if (stored === undefined) return undefined;
    const cached = this.#directories.get(pack);
    if (cached?.row.equals(stored)) return cached.directory;
    const row = Buffer.from(stored.slice().buffer);
    const bytes = this.#rowChecksum.verify(key, row);
    const directory = bytes && decodeDirectory(pack, bytes);
    if (directory !== undefined)
      this.#directories.set(pack, { row, directory }, DIRECTORY_GROWTH * row.length);
    return directory;
  }

  /** Undefined if it is corrupt. The checksum is verified before anything is decompressed. */
  block(pack: number, block: PlacedBlock): BlockRecords | undefined {
    let records = this.#blocks.get(block.checksum);
    if (records !== undefined) return records;
    const stored = this.#storedBlock(pack, block);
    if (stored === undefined) return undefined;
    records = decodeBlock(decompress(stored, block.encodedBytes));
    this.#blocks.set(block.checksum, records, records.bytes.length + 2 * records.addresses.byteLength);
    return records;
  }

  /** Verifies the blocks on disk. Those whose loss was reported before do not count. */
  corruptBlocks({ pack, blocks }: PackDirectory): PlacedBlock[] {
    return blocks.filter((block) => !block.isLost && this.#storedBlock(pack, block) === undefined);
  }

  /** Reads from disk. Undefined if it is corrupt. */
  #storedBlock(pack: number, { at, storedBytes, checksum, isLost }: PlacedBlock): Buffer | undefined {
    const stored = isLost ? undefined : this.#contents(pack, at, storedBytes);
    return stored && blockChecksum(this.#kernel, this.checksumKey, stored) === checksum ? stored : undefined;
  }

  /** Valid until the next read. Undefined if it is corrupt, or the pack has been rewritten. */
  shard({ pack, shardBytes, seed }: PackFilters, number: number): Uint8Array | undefined {
    const row = this.#fastRead(pieceLookup(pack, FIRST_SHARD_ROW + Math.floor(number / ROW_SHARDS)));
    const at = (number % ROW_SHARDS) * shardBytes;
    const shard = row?.subarray(at, at + shardBytes);
    return shard?.length === shardBytes && isIntactShard(shard, seed) ? shard : undefined;
  }

  clearCache(): void {
    this.#blocks.clear();
  }

  /** All stored bytes of a pack, unverified. */
  rows(pack: number): Buffer[] {
    return [...this.#table.getRange(keysOf(pack))].map(({ value }) => value);
  }

  /** Returns the writes, for a commit, that replace a pack or else remove it. */
  replacing(pack: number, encoded?: EncodedPack): () => void {
    const old = [...this.#table.getKeys(keysOf(pack))];
    return () => {
      for (const key of old) this.#table.remove(key);
      if (encoded === undefined) return;
      const { directory, shards, contents } = encoded;
      this.putDirectory(pack, asBuffer(directory));
      for (let at = 0; at < contents.length; at += PIECE_BYTES)
        this.#table.put(
          pieceKey(pack, 1 + at / PIECE_BYTES),
          asBuffer(contents.subarray(at, at + PIECE_BYTES)),
        );
      for (let at = 0; at < shards.length; at += ROW_SHARDS)
        this.#table.put(
          pieceKey(pack, FIRST_SHARD_ROW + at / ROW_SHARDS),
          Buffer.concat(shards.slice(at, at + ROW_SHARDS)),
        );
    };
  }

  /** Inside a commit. */
  putDirectory(pack: number, directory: Buffer): void {
    const key = pieceKey(pack, 0);
    this.#table.put(key, this.#rowChecksum.append(key, directory));
  }

  #contents(pack: number, at: number, length: number): Buffer | undefined {
    const out = Buffer.allocUnsafe(length);
    for (let done = 0; done < length; ) {
      const offset = (at + done) % PIECE_BYTES;
      const wanted = Math.min(length - done, PIECE_BYTES - offset);
      const piece = this.#fastRead(pieceLookup(pack, 1 + Math.floor((at + done) / PIECE_BYTES)));
      if (piece === undefined || piece.length < offset + wanted) return undefined;
      out.set(piece.subarray(offset, offset + wanted), done);
      done += wanted;
    }
    return out;
  }

  /** Valid until the next read. LMDB's buffer has its true length only in `length`. */
  #fastRead(key: Buffer): Uint8Array | undefined {
    const value = this.#table.getBinaryFast(key);
    return value && new Uint8Array(value.buffer, value.byteOffset, value.length);
  }
}

function pieceKey(pack: number, piece: number): Buffer {
  return Buffer.from(pieceLookup(pack, piece));
}

const keyScratch = Buffer.alloc(10);
const keyView = viewOf(keyScratch);

/** A key for one read. The next call overwrites it. */
function pieceLookup(pack: number, piece: number): Buffer {
  keyView.setUint32(0, Math.floor(pack / 2 ** 32));
  keyView.setUint32(4, pack % 2 ** 32);
  keyView.setUint16(8, piece);
  return keyScratch;
}

function keysOf(pack: number): { start: Buffer; end: Buffer } {
  return { start: pieceKey(pack, 0), end: pieceKey(pack + 1, 0) };
}
