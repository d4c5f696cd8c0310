/**
 * Buffers the writes of one index transaction before it begins. Values are packed into chunks, and keys into
 * one buffer: a step writes several values for each of thousands of partitions, and a buffer per value would
 * cost more than its contents.
 */
import type { Table } from '../lmdb/table.js';

/** Allocation size for values. */
const CHUNK_BYTES = 64 * 1024;

type Written = Pick<Table<Uint8Array, Buffer>, 'put' | 'remove'>;

export class IndexWrites {
  readonly #tables: Written[] = [];
  readonly #keyEnds: number[] = [];
  readonly #values: (Uint8Array | undefined)[] = [];
  #keys = Buffer.allocUnsafe(1024);
  #keysEnd = 0;
  #chunk = Buffer.alloc(0);
  #view = new DataView(this.#chunk.buffer);
  #start = 0;
  /** The write offset in `bytes`. */
  at = 0;

  get size(): number {
    return this.#tables.length;
  }

  /** The chunk that values are written to. It may change with each begin(). */
  get bytes(): Buffer {
    return this.#chunk;
  }

  /** A view of `bytes`. */
  get view(): DataView {
    return this.#view;
  }

  /** Reserves `bytesMax` bytes for one or more values. */
  begin(bytesMax: number): void {
    if (this.at + bytesMax > this.#chunk.length) {
      this.#chunk = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, bytesMax));
      this.#view = new DataView(this.#chunk.buffer);
      this.at = 0;
    }
    this.#start = this.at;
  }

  /** Ends the value at `at` and returns it. The next value may use the rest of the reservation. */
  end(): Uint8Array {
    const value = new Uint8Array(this.#chunk.buffer, this.#start, this.at - this.#start);
    this.#start = this.at;
    return value;
  }

  /** Copies the key but not the value, which must not change until the transaction is done. */
  put(table: Written, key: Uint8Array, value: Uint8Array): void {
    this.#add(table, key, value);
  }

  remove(table: Written, key: Uint8Array): void {
    this.#add(table, key, undefined);
  }

  /** Inside the transaction. */
  run(): void {
    let start = 0;
    for (let i = 0; i < this.#tables.length; i++) {
      const table = this.#tables[i] as Written;
      const end = this.#keyEnds[i] as number;
      const key = scratchOf(end - start);
      for (let at = start; at < end; at++) key[at - start] = this.#keys[at] as number;
      const value = this.#values[i];
      if (value === undefined) table.remove(key);
      else table.put(key, value);
      start = end;
    }
  }

  #add(table: Written, key: Uint8Array, value: Uint8Array | undefined): void {
    const end = this.#keysEnd + key.length;
    if (end > this.#keys.length) {
      const more = Buffer.allocUnsafe(Math.max(end, 2 * this.#keys.length));
      more.set(this.#keys.subarray(0, this.#keysEnd));
      this.#keys = more;
    }
    for (let i = 0; i < key.length; i++) this.#keys[this.#keysEnd + i] = key[i] as number;
    this.#keysEnd = end;
    this.#tables.push(table);
    this.#keyEnds.push(end);
    this.#values.push(value);
  }
}

/** One scratch key per length, since LMDB copies keys immediately. Keys are at most about a kilobyte. */
const scratches: Buffer[] = [];

function scratchOf(length: number): Buffer {
  let scratch = scratches[length];
  if (scratch === undefined) {
    scratch = Buffer.alloc(length);
    scratches[length] = scratch;
  }
  return scratch;
}
