/**
 * The files that hold a backup's records: `chunks/SHA256`, gzipped, with a 32-bit length before each frame. A file is
 * named by its content and never changes, so backups share files and cannot damage each other.
 *
 * The time field of the gzip header holds the chunk's generation: the number of the backup that first wrote it. So the
 * name of a chunk that a prune deletes is never used again, even for the same records (see publish-backup.ts).
 */
import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { checkFrame, type LruCache, lruCache, MendlogError, messageOf } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.ts';

export interface Chunk {
  readonly sha256: string;
  readonly bytes: number;
  readonly records: number;
  /** The number of the backup that first wrote the chunk. 0 or absent if an earlier release wrote it. */
  readonly generation?: number;
  /** Set if partitions share the file: `records` of its `of` records are meant, after the first `skipped`. */
  readonly slice?: { readonly skipped: number; readonly of: number };
}

interface ChunkWriterOptions {
  /** The names and sizes of the store's chunks. */
  readonly stored: Map<string, number>;
  readonly generation: number;
  /** The only chunks of earlier generations that may be used. */
  readonly inherited: readonly Chunk[];
}

/** The uncompressed size at which a chunk is closed. */
export const CHUNK_BYTES = 4 * 1024 * 1024;
const EXPANDED_BYTES_MAX = 8 * CHUNK_BYTES;
const LENGTH_BYTES = 4;
const GENERATION_AT = 4;
const HEADER_BYTES = 10;

/** The shared chunks that were read last, by store. A manifest lists the partitions of one chunk together. */
const sharedChunks = new WeakMap<ObjectStore, LruCache<string, Promise<Uint8Array[]>>>();
const CACHED_CHUNKS_MAX = 4;

export const CHUNKS = 'chunks/';

/** The size of a chunk's file, or of a slice's share in it. */
export function bytesOf({ bytes, records, slice }: Chunk): number {
  return slice === undefined ? bytes : (bytes * records) / slice.of;
}

export function sha256Of(content: Uint8Array | string): string {
  return hash('sha256', content);
}

/** Writes chunks, except for those that the store has already. */
export class ChunkWriter {
  sentBytes = 0;
  readonly #store: ObjectStore;
  readonly #stored: Map<string, number>;
  readonly #generation: number;
  readonly #inherited: ReadonlySet<string>;
  readonly #generationsBySize = new Map<number, Set<number>>();

  constructor(store: ObjectStore, { stored, generation, inherited }: ChunkWriterOptions) {
    this.#store = store;
    this.#stored = stored;
    this.#generation = generation;
    this.#inherited = new Set(inherited.map(({ sha256 }) => sha256));
    for (const { bytes, generation: earlier = 0 } of inherited)
      this.#generationsBySize.getOrInsert(bytes, new Set()).add(earlier);
  }

  has({ sha256, bytes }: Chunk): boolean {
    return this.#stored.get(CHUNKS + sha256) === bytes;
  }

  async write(
    pages: AsyncIterable<readonly Uint8Array[]>,
    onWritten: (chunk: Chunk) => void,
  ): Promise<Chunk[]> {
    const chunks: Chunk[] = [];
    let [frames, bytes]: [Uint8Array[], number] = [[], 0];
    const flush = async (): Promise<void> => {
      if (frames.length === 0) return;
      const chunk = await this.#writeOne(frames);
      chunks.push(chunk);
      onWritten(chunk);
      [frames, bytes] = [[], 0];
    };
    for await (const page of pages)
      for (const frame of page) {
        frames.push(frame);
        bytes += LENGTH_BYTES + frame.length;
        if (bytes >= CHUNK_BYTES) await flush();
      }
    await flush();
    return chunks;
  }

  /** Writes one chunk for all parts, and returns the slice of each part that is not empty. */
  async writeShared(parts: readonly (readonly Uint8Array[])[]): Promise<(Chunk | undefined)[]> {
    const frames = parts.flat();
    if (frames.length === 0) return [];
    const chunk = await this.#writeOne(frames);
    let end = 0;
    return parts.map(({ length: records }) => {
      end += records;
      const slice = { skipped: end - records, of: frames.length };
      return records === 0 ? undefined : { ...chunk, records, slice };
    });
  }

  async #writeOne(frames: readonly Uint8Array[]): Promise<Chunk> {
    const plain = Buffer.allocUnsafe(frames.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0));
    let at = 0;
    for (const frame of frames) {
      plain.set(frame, plain.writeUInt32BE(frame.length, at));
      at += LENGTH_BYTES + frame.length;
    }
    const packed = await promisify(gzip)(plain, { level: 3, chunkSize: 256 * 1024 });
    const chunk = { ...this.#stamp(packed), bytes: packed.length, records: frames.length };
    if (this.has(chunk)) return chunk;
    await this.#store.put(CHUNKS + chunk.sha256, packed);
    this.#stored.set(CHUNKS + chunk.sha256, chunk.bytes);
    this.sentBytes += chunk.bytes;
    return chunk;
  }

  /** Sets the generation in the header: that of an inherited chunk with the same records, or else this backup's. */
  #stamp(packed: Buffer): { sha256: string; generation: number } {
    for (const generation of this.#generationsBySize.get(packed.length) ?? []) {
      packed.writeUInt32LE(generation, GENERATION_AT);
      const sha256 = sha256Of(packed);
      if (this.#inherited.has(sha256)) return { sha256, generation };
    }
    packed.writeUInt32LE(this.#generation, GENERATION_AT);
    return { sha256: sha256Of(packed), generation: this.#generation };
  }
}

/**
 * Reads a chunk's generation from its gzip header. Resolves to 0 for a file without such a header, and to undefined if
 * the file is missing.
 */
export async function readGeneration(
  store: ObjectStore,
  { name, bytes }: { readonly name: string; readonly bytes: number },
): Promise<number | undefined> {
  if (bytes < HEADER_BYTES) return 0;
  const header = await store.getStart(name, HEADER_BYTES);
  if (header === undefined) return undefined;
  return header[0] === 0x1f && header[1] === 0x8b ? Buffer.from(header).readUInt32LE(GENERATION_AT) : 0;
}

/**
 * Reads a chunk, verifies it, and returns its frames. Rejects with BACKUP_INVALID if the chunk is missing or corrupt.
 */
export async function readChunk(store: ObjectStore, chunk: Chunk): Promise<Uint8Array[]> {
  const { sha256, records, slice } = chunk;
  if (slice === undefined) return await readFile(store, chunk);
  const cache = sharedChunks.getOrInsertComputed(store, () => lruCache(CACHED_CHUNKS_MAX));
  const reading = cache.get(sha256) ?? readFile(store, { ...chunk, records: slice.of });
  cache.set(sha256, reading);
  return (await reading).slice(slice.skipped, slice.skipped + records);
}

async function readFile(store: ObjectStore, chunk: Chunk): Promise<Uint8Array[]> {
  const name = CHUNKS + chunk.sha256;
  const invalid = (why: string) => new MendlogError('BACKUP_INVALID', `${name} in ${store.location} ${why}`);
  const packed = await store.get(name);
  if (packed === undefined) throw invalid('is missing');
  if (sha256Of(packed) !== chunk.sha256)
    throw invalid('is corrupt; delete it, and the next backup writes it again');
  const frames: Uint8Array[] = [];
  try {
    const plain = await promisify(gunzip)(packed, { maxOutputLength: EXPANDED_BYTES_MAX });
    const view = new DataView(plain.buffer, plain.byteOffset, plain.length);
    for (let at = 0; at < plain.length;) {
      const [start, end] = [at + LENGTH_BYTES, at + LENGTH_BYTES + view.getUint32(at)];
      checkFrame(view, start, end);
      frames.push(plain.subarray(start, end));
      at = end;
    }
  } catch (cause) {
    throw invalid(`cannot be decoded: ${messageOf(cause)}`);
  }
  if (frames.length !== chunk.records)
    throw invalid(`has ${frames.length} records instead of ${chunk.records}`);
  return frames;
}
