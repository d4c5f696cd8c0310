/**
 * The index from each put key to its current record. A row includes the record's hash and size, so that overwriting the
 * key reads no block.
 */

import { frameKeyAt, readVersion, TAG_BYTES, VERSION_BYTES, type Version, writeVersion } from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { TEXT_KEYS } from '../tables/row-format.ts';
import { Rows, type RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { Tables } from '../tables/tables.ts';
import type { RunCache } from './tombstone-run-cache.ts';

export interface PutRow extends Version {
  readonly tag: Uint8Array;
  readonly bytes: number;
}

const BYTES_AT = VERSION_BYTES + TAG_BYTES;
/** The buffer for encoding and decoding all rows, since creating a view per row costs more than copying. */
const scratch = new Uint8Array(BYTES_AT + 4);
const view = new DataView(scratch.buffer);

/** version 16 | record hash 16 | frame bytes u32 */
export const PUT_ROWS: RowsFormat<string, PutRow> = {
  table: TABLES.puts,
  keys: TEXT_KEYS,
  values: {
    encode(row) {
      writeVersion(view, 0, row);
      scratch.set(row.tag, VERSION_BYTES);
      view.setUint32(BYTES_AT, row.bytes);
      return scratch;
    },
    decode(bytes) {
      scratch.set(bytes);
      const { counter, origin } = readVersion(view, 0);
      return {
        counter,
        origin,
        tag: scratch.slice(VERSION_BYTES, BYTES_AT),
        bytes: view.getUint32(BYTES_AT),
      };
    },
  },
};

/** A partition's rows. Every change drops the cached run of tombstones around its key. */
export class PutIndex extends Rows<string, PutRow> {
  readonly #partition: number;
  readonly #runCache: RunCache;

  constructor(tables: Tables, partition: number, runCache: RunCache) {
    super(tables, PUT_ROWS, partition);
    this.#partition = partition;
    this.#runCache = runCache;
  }

  override set(key: string, row: PutRow): void {
    this.#runCache.invalidate(this.#partition, key);
    super.set(key, row);
  }

  override delete(key: string): void {
    this.#runCache.invalidate(this.#partition, key);
    super.delete(key);
  }
}

/**
 * Returns the key of the frame at `start`, which must have one, in the string form that the put and append indexes use.
 */
export function keyNameOf(bytes: Uint8Array, start = 0): string {
  const { from, to } = frameKeyAt(bytes, start);
  return textOfKey(bytes, from, to);
}
