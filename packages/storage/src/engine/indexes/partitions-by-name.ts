/**
 * A store's partitions by name. One whose records are all gone, as after a drop, must keep its watermarks for good, but
 * needs little else. It can be packed: only the bytes of its row then stay in memory.
 */

import { type NameRange, SortedMap } from '@mendlog/core';
import { PARTITION_ROWS, Partition, type PartitionContext } from './partition.ts';

const ID_BYTES = 6;

export class PartitionsByName {
  readonly #context: PartitionContext;
  /** A string has a character for each byte of a packed partition's ID and row. */
  readonly #all = new SortedMap<Partition | string>();

  constructor(context: PartitionContext) {
    this.#context = context;
  }

  get size(): number {
    return this.#all.size;
  }

  /** Returns a copy of a packed partition, which must not be changed until it is `set`. */
  get(name: string): Partition | undefined {
    const found = this.#all.get(name);
    return found === undefined ? undefined : this.#unpacked(found);
  }

  set(partition: Partition): void {
    this.#all.set(partition.row.name, partition);
  }

  pack({ id, row }: Partition): void {
    const bytes = Buffer.concat([Buffer.alloc(ID_BYTES), PARTITION_ROWS.values.encode(row)]);
    bytes.writeUIntLE(id, 0, ID_BYTES);
    this.#all.set(row.name, bytes.toString('latin1'));
  }

  delete(name: string): void {
    this.#all.delete(name);
  }

  keys(): IteratorObject<string> {
    return this.#all.keys();
  }

  values(): IteratorObject<Partition> {
    return this.#all.values().map((found) => this.#unpacked(found));
  }

  within(range: NameRange): IteratorObject<Partition> {
    return this.#all.within(range).map((found) => this.#unpacked(found));
  }

  #unpacked(found: Partition | string): Partition {
    if (typeof found !== 'string') return found;
    const bytes = Buffer.from(found, 'latin1');
    const row = PARTITION_ROWS.values.decode(bytes.subarray(ID_BYTES));
    return new Partition(bytes.readUIntLE(0, ID_BYTES), row, this.#context);
  }
}
