/** An index table. Every read verifies the row's checksum, and throws LOG_DAMAGED if the row is corrupt. */
import { MendlogError } from '@mendlog/core';
import type { RangeIterable, RangeOptions } from 'lmdb';
import type { Environment } from '../lmdb/environment.js';
import { RowChecksum } from '../lmdb/row-checksum.js';
import type { Table } from '../lmdb/table.js';

export class CheckedTable {
  readonly #table: Table<Buffer, Buffer>;
  readonly #checksum: RowChecksum;
  readonly #onCorrupt: (what: string) => void;

  constructor(env: Environment, name: string, onCorrupt: (what: string) => void) {
    this.#table = env.table({ name, keyEncoding: 'binary', encoding: 'binary' });
    this.#checksum = new RowChecksum(name);
    this.#onCorrupt = onCorrupt;
  }

  /** The next read overwrites the returned bytes. */
  getBinaryFast(key: Buffer): Buffer | undefined {
    const stored = this.#table.getBinaryFast(key);
    return stored && this.#verify(key, stored, sharedPrefix);
  }

  getRange(options: RangeOptions): RangeIterable<{ key: Buffer; value: Buffer }> {
    return this.#table.getRange(options).map(({ key, value }) => ({ key, value: this.#verify(key, value) }));
  }

  getKeys(options: RangeOptions): RangeIterable<Buffer> {
    return this.getRange(options).map(({ key }) => key);
  }

  /** Inside a commit. */
  put(key: Buffer, value: Uint8Array): void {
    this.#table.put(key, this.#checksum.append(key, value));
  }

  /** Inside a commit. */
  remove(key: Buffer): void {
    this.#table.remove(key);
  }

  #verify(key: Buffer, stored: Buffer, prefixOf?: typeof sharedPrefix): Buffer {
    const value = this.#checksum.verify(key, stored, prefixOf);
    if (value !== undefined) return value;
    const what = `a row of the index table "${this.#table.name}" is corrupt`;
    this.#onCorrupt(what);
    throw new MendlogError('LOG_DAMAGED', `${what}; restart the node to rebuild the index`);
  }
}

const CACHED_BYTES_MAX = 2048;
let shared: { readonly bytes: Buffer; readonly prefixes: (Buffer | undefined)[] } | undefined;

/** LMDB returns the same buffer for all fast reads, so one view of each length serves them all. */
function sharedPrefix(bytes: Buffer, length: number): Buffer {
  if (length >= CACHED_BYTES_MAX) return bytes.subarray(0, length);
  if (shared?.bytes !== bytes) shared = { bytes, prefixes: new Array(CACHED_BYTES_MAX) };
  shared.prefixes[length] ??= bytes.subarray(0, length);
  return shared.prefixes[length];
}
