/** Writes each batch as one file per day. A file is named by its content, so a retry replaces it with itself. */
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { chunksOf } from '@mendlog/core';
import { sha256Of } from '../backup/chunks.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { ARCHIVE_SUFFIX, archiveLine } from './archive-format.ts';
import type { Sink, SinkRecord } from './sink.ts';

const DAY_MS = 24 * 3600 * 1000;
/** Records are encoded in pieces of this many, so that their lines need not all be in memory at once. */
const PIECE_RECORDS = 150;

export class ArchiveSink implements Sink {
  readonly batch = { batchRecordsMax: 2500, batchBytesMax: 1024 * 1024, batchWaitMs: 30_000 };
  readonly endpoint: string;
  readonly #store: ObjectStore;
  /** The most recently queued compression. Chaining on it compresses one batch at a time. */
  #lastEncoding: Promise<unknown> = Promise.resolve();

  constructor(store: ObjectStore) {
    this.#store = store;
    this.endpoint = store.endpoint ?? '';
  }

  async write(partition: string, records: readonly SinkRecord[], signal: AbortSignal): Promise<number> {
    const byDay = Map.groupBy(records, ({ timeMs }) => Math.floor(timeMs / DAY_MS));
    for (const [day, own] of byDay) {
      const encoding = this.#lastEncoding.then(() => encoded(own));
      this.#lastEncoding = encoding.catch(() => undefined);
      const bytes = await encoding;
      const date = new Date(day * DAY_MS).toISOString().slice(0, 10);
      const name = `${String(own[0]?.id).padStart(16, '0')}-${sha256Of(bytes).slice(0, 24)}`;
      await this.#store.put(`partition=${partition}/date=${date}/${name}${ARCHIVE_SUFFIX}`, bytes, signal);
    }
    return records.length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#store[Symbol.dispose]();
  }
}

function encoded(records: readonly SinkRecord[]): Promise<Buffer> {
  return pipeline(piecesOf(records), createGzip({ level: 3 }), buffer);
}

function* piecesOf(records: readonly SinkRecord[]): Generator<string> {
  for (const piece of chunksOf(records, PIECE_RECORDS)) yield piece.map(archiveLine).join('');
}
