/**
 * The files that hold a backup's records: `chunks/SHA256`, gzipped, with a 32-bit length before each frame. A file is
 * named by its content and never changes, so backups share files and cannot damage each other.
 */
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { checkFrame, MendlogError, messageOf } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.js';

export interface Chunk {
  readonly sha256: string;
  readonly bytes: number;
  readonly records: number;
}

/** The size of the frames at which a chunk ends. */
export const CHUNK_BYTES = 4 * 1024 * 1024;
const EXPANDED_BYTES_MAX = 8 * CHUNK_BYTES;
const LENGTH_BYTES = 4;

export const CHUNKS = 'chunks/';

export function sha256Of(content: Uint8Array | string): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Writes chunks, except for those that the store has already. */
export class ChunkWriter {
  sentBytes = 0;
  readonly #store: ObjectStore;
  readonly #stored: Map<string, number>;
  readonly #signal: AbortSignal | undefined;

  /** `stored` lists the store's chunks. */
  constructor(store: ObjectStore, stored: Map<string, number>, signal: AbortSignal | undefined) {
    this.#store = store;
    this.#stored = stored;
    this.#signal = signal;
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
      const chunk = await this.#writeOne(frames, bytes);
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

  async #writeOne(frames: readonly Uint8Array[], bytes: number): Promise<Chunk> {
    const plain = Buffer.allocUnsafe(bytes);
    let at = 0;
    for (const frame of frames) {
      plain.set(frame, plain.writeUInt32BE(frame.length, at));
      at += LENGTH_BYTES + frame.length;
    }
    const packed = await promisify(gzip)(plain, { level: 3, chunkSize: 256 * 1024 });
    const chunk = { sha256: sha256Of(packed), bytes: packed.length, records: frames.length };
    if (this.has(chunk)) return chunk;
    await this.#store.put(CHUNKS + chunk.sha256, packed, this.#signal);
    this.#stored.set(CHUNKS + chunk.sha256, chunk.bytes);
    this.sentBytes += chunk.bytes;
    return chunk;
  }
}

/** Rejects with BACKUP_INVALID if the chunk is missing or corrupt. */
export async function readChunk(
  store: ObjectStore,
  chunk: Chunk,
  signal: AbortSignal | undefined,
): Promise<Uint8Array[]> {
  const name = CHUNKS + chunk.sha256;
  const invalid = (why: string) => new MendlogError('BACKUP_INVALID', `${name} in ${store.location} ${why}`);
  const packed = await store.get(name, signal);
  if (packed === undefined) throw invalid('is missing');
  if (sha256Of(packed) !== chunk.sha256)
    throw invalid('is corrupt; delete it, and the next backup writes it again');
  const frames: Uint8Array[] = [];
  try {
    const plain = await promisify(gunzip)(packed, { maxOutputLength: EXPANDED_BYTES_MAX });
    const view = new DataView(plain.buffer, plain.byteOffset, plain.length);
    for (let at = 0; at < plain.length; ) {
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
