/**
 * A metadata table of the log. Each row has a checksum and is stored twice, in different pages: without its
 * partition table a store cannot read any record, and a single node has no peer to recover from.
 */

import { MendlogError } from '@mendlog/core';
import { Packr } from 'msgpackr';
import type { Environment } from '../lmdb/environment.js';
import { RowChecksum } from '../lmdb/row-checksum.js';
import type { Table } from '../lmdb/table.js';

const packr = new Packr();

export type TableRepair = 'intact' | 'repaired' | 'rows lost';

export function mirrorOf(table: string): string {
  return `${table} mirror`;
}

export class MirroredTable<Value> {
  readonly name: string;
  readonly #env: Environment;
  readonly #copies: readonly [main: Table<Buffer, string>, mirror: Table<Buffer, string>];
  readonly #checksum: RowChecksum;

  constructor(env: Environment, name: string) {
    this.name = name;
    this.#env = env;
    this.#copies = [
      env.table({ name, encoding: 'binary' }),
      env.table({ name: mirrorOf(name), encoding: 'binary' }),
    ];
    this.#checksum = new RowChecksum(name);
  }

  /** Throws LOG_DAMAGED if both copies are corrupt. */
  get(key: string): Value | undefined {
    let isStored = false;
    for (const copy of this.#copies) {
      const stored = copy.getBinary(key);
      const value = stored && this.#checksum.verify(key, stored);
      if (value !== undefined) return this.#decode(value);
      isStored ||= stored !== undefined;
    }
    if (isStored) throw this.corruption();
    return undefined;
  }

  /** Throws LOG_DAMAGED if both copies of a row are corrupt. */
  entries(): { key: string; value: Value }[] {
    const { rows, state } = this.#scan();
    if (state === 'rows lost') throw this.corruption();
    return [...rows].map(([key, value]) => ({ key, value: this.#decode(value) }));
  }

  /** Inside a commit. */
  put(key: string, value: Value): void {
    this.#putBytes(key, packr.pack(value));
  }

  /** Inside a commit. */
  remove(key: string): void {
    for (const copy of this.#copies) copy.remove(key);
  }

  /** Rewrites a corrupt table from its intact rows. Calls `onCorrupt` first, while the evidence remains. */
  repair(onCorrupt: (state: Exclude<TableRepair, 'intact'>) => void): void {
    const { rows, state } = this.#scan();
    if (state === 'intact') return;
    onCorrupt(state);
    this.#env.commitSync(() => {
      for (const copy of this.#copies) copy.clearSync();
      for (const [key, value] of rows) this.#putBytes(key, value);
    });
  }

  /** Whether it has rows as store formats 8 and 9 wrote them: no checksum and no mirror. */
  get isLegacy(): boolean {
    const [main, mirror] = this.#copies;
    return main.count > 0 && mirror.count === 0 && this.#scan().rows.size === 0;
  }

  /** Inside a synchronous commit: converts from format 8. */
  addChecksums(): void {
    for (const { key, value } of [...this.#copies[0].getReadableRange()])
      if (typeof key === 'string') this.#putBytes(key, value);
  }

  /** Inside a synchronous commit: converts to format 8. */
  removeChecksums(): void {
    const [main, mirror] = this.#copies;
    for (const [key, value] of this.#scan().rows) main.put(key, value);
    mirror.clearSync();
  }

  corruption(cause?: unknown): MendlogError {
    return new MendlogError(
      'LOG_DAMAGED',
      `the log in ${this.#env.path} is damaged: the table "${this.name}" has a corrupt row with no intact copy`,
      { cause },
    );
  }

  #putBytes(key: string, value: Uint8Array): void {
    const stored = this.#checksum.append(key, value);
    for (const copy of this.#copies) copy.put(key, stored);
  }

  #decode(bytes: Buffer): Value {
    try {
      return packr.unpack(bytes);
    } catch (cause) {
      throw this.corruption(cause);
    }
  }

  #scan(): { rows: Map<string, Buffer>; state: TableRepair } {
    const rows = new Map<string, Buffer>();
    const counts = this.#copies.map((copy) => {
      let intact = 0;
      for (const { key, value: stored } of copy.getReadableRange()) {
        const value = typeof key === 'string' ? this.#checksum.verify(key, stored) : undefined;
        if (value === undefined) continue;
        rows.set(key, value);
        // A corrupt branch page hides a row from lookups.
        if (copy.doesExist(key)) intact++;
      }
      return intact;
    });
    if (this.#copies.some((copy) => copy.count > rows.size)) return { rows, state: 'rows lost' };
    return { rows, state: counts.every((intact) => intact === rows.size) ? 'intact' : 'repaired' };
  }
}
