/**
 * The tables of the log of store formats 8 to 10. A metadata row is MessagePack. In format 10 it ends with a checksum,
 * and has a second copy in a mirror table.
 */

import { codeOf, MendlogError } from '@mendlog/core';
import type { Key, Database as LmdbTable, RootDatabase } from 'lmdb';
import { Packr } from 'msgpackr';
import { RowChecksum } from '../formats/row-checksum.ts';
import type { LmdbSchema, TableChecks } from '../lmdb/validate-pages.ts';

export type BinaryTable = LmdbTable<Buffer, Buffer>;

export interface LoggedPartition {
  readonly id: number;
  readonly trimmedTo: number;
  /** The partition's fence, which is valid only under the store ID that set it. */
  readonly fence: { readonly counter: number; readonly storeId: string };
  readonly purgedTo: number;
  /** Records at or below both this counter and this arrival number are deleted, even if still in the log. */
  readonly dropped: { readonly counter: number; readonly arrival: number };
  /** A lower bound on the partition's highest counter. */
  readonly head: number;
  /** Append keys up to this one may have been trimmed and forgotten. The key includes its namespace byte. */
  readonly forgottenTo?: string;
}

/** The effect on the store of losing both copies of a row, by table. */
const ON_LOSS = {
  meta: 'unusable',
  partitions: 'unusable',
  catalog: 'incomplete',
  votes: 'incomplete',
  layout: 'incomplete',
  retried: 'incomplete',
  runs: 'incomplete',
  peers: 'harmless',
  corrupt: 'harmless',
  jobs: 'harmless',
  counters: 'harmless',
} as const;

export type MetadataName = keyof typeof ON_LOSS;

export const LEGACY_SCHEMA: LmdbSchema = new Map<string, TableChecks>([
  ['entries', { isOrdered: true }],
  ['packs', { isOrdered: true }],
  ...['hints', ...Object.keys(ON_LOSS).flatMap(copiesOf)].map((name): [string, TableChecks] => [name, {}]),
]);

const packr = new Packr();

/**
 * Opens a table with binary keys and values. Returns undefined if the environment is read-only and has no such table.
 */
export function binaryTable(root: RootDatabase, name: string): BinaryTable | undefined {
  return root.openDB({ name, keyEncoding: 'binary', encoding: 'binary' });
}

/** Yields a table's rows, and stops at the first key that is too corrupt to decode. */
export function* readableRows(root: RootDatabase, name: string): Generator<{ key: Key; value: Buffer }> {
  try {
    yield* namedTable(root, name)?.getRange() ?? [];
  } catch (cause) {
    // LMDB's own errors have a code, and say nothing about the key.
    if (typeof codeOf(cause) === 'number') throw cause;
  }
}

export function storedRowCount(root: RootDatabase, name: string): number {
  return Number(Reflect.get(namedTable(root, name)?.getStats() ?? {}, 'entryCount') ?? 0);
}

/** All metadata tables, in memory. */
export class LegacyMetadata {
  readonly hasChecksums: boolean;
  /** Describes the lost rows that make the store incomplete. */
  readonly losses: string[] = [];
  readonly #tables = new Map<string, Map<string, unknown>>();

  /** Reads all metadata tables. Throws MALFORMED if a lost row makes the store unusable. */
  constructor(root: RootDatabase) {
    this.hasChecksums = storedRowCount(root, 'meta mirror') > 0;
    for (const [name, onLoss] of Object.entries(ON_LOSS)) {
      const rows = this.#read(root, name);
      this.#tables.set(name, rows);
      if (copiesOf(name).every((copy) => storedRowCount(root, copy) <= rows.size)) continue;
      const what = `the table "${name}" has a corrupt row with no intact copy`;
      if (onLoss === 'unusable') throw new MendlogError('MALFORMED', what);
      if (onLoss === 'incomplete') this.losses.push(what);
    }
  }

  rows<Value>(name: MetadataName): ReadonlyMap<string, Value> {
    return this.#tables.get(name) as Map<string, Value>;
  }

  /** Reads a number from the table `meta`, which stores numbers as text. Returns 0 if it is missing. */
  number(key: string): number {
    return Number(this.rows('meta').get(key) ?? 0);
  }

  #read(root: RootDatabase, name: string): Map<string, unknown> {
    const [rows, checksum] = [new Map<string, unknown>(), new RowChecksum(name)];
    for (const { key, value } of copiesOf(name).flatMap((copy) => [...readableRows(root, copy)])) {
      if (typeof key !== 'string') continue;
      const intact = this.hasChecksums ? checksum.verify(key, value) : value;
      try {
        if (intact !== undefined) rows.set(key, packr.unpack(intact));
      } catch {
        // A row that cannot be decoded counts as lost.
      }
    }
    return rows;
  }
}

function namedTable(root: RootDatabase, name: string): LmdbTable<Buffer, Key> | undefined {
  return root.openDB({ name, encoding: 'binary' });
}

function copiesOf(name: string): string[] {
  return [name, `${name} mirror`];
}
