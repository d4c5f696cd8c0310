/**
 * Reads the index of store formats 8 to 10. Every key begins with a partition ID u32. Only format 10 has checksums,
 * so only there does the index decide which intact records are live.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { APPEND_KEY_BYTES, type AppendClaim, type LogRecord, ROW_BYTES, readVersion } from '@mendlog/core';
import type { RootDatabase } from 'lmdb';
import { z } from 'zod';
import type { StoredRow } from '../engine/ports/database.ts';
import { objectFormat } from '../engine/tables/row-format.ts';
import { viewOf } from '../formats/bytes.ts';
import { RowChecksum } from '../formats/row-checksum.ts';
import { openLmdb } from '../lmdb/open-lmdb.ts';
import { corruptionIn } from '../lmdb/validate-file.ts';
import type { LmdbSchema, TableChecks } from '../lmdb/validate-pages.ts';
import {
  BLOCK_COUNTERS,
  decodeAppendRow,
  decodeBlockRow,
  decodePartitionRow,
  decodeRangeRow,
  type IndexedPartition,
  type IndexedRun,
  RANGE_COUNTERS,
} from './index-rows.ts';
import { type BinaryTable, binaryTable } from './legacy-tables.ts';
import { numberKey } from './log-entry.ts';

const COMMON_TABLES = ['blocks', 'rows', 'keys', 'partitions', 'live', 'outworn', 'meta'];
const UNCHECKED_SCHEMA: LmdbSchema = new Map(
  [...COMMON_TABLES, 'appends', 'trimmed appends'].map((name) => [name, { isOrdered: true }]),
);
const CHECKED_SCHEMA: LmdbSchema = new Map(
  [...COMMON_TABLES, 'ranges', 'append runs', 'trimmed append runs'].map((name): [string, TableChecks] => [
    name,
    { isOrdered: true, checksum: new RowChecksum(name) },
  ]),
);

export class LegacyIndex {
  readonly hasChecksums: boolean;
  /** The arrival number up to which all partitions are indexed. */
  readonly applied: number;
  readonly #root: RootDatabase;
  readonly #tables = new Map<string, BinaryTable | undefined>();

  /**
   * Opens the index. Returns undefined if it is missing or corrupt, in which case earlier releases rebuild it from the
   * log.
   */
  static open(path: string, hasChecksums: boolean): LegacyIndex | undefined {
    if (!existsSync(join(path, 'data.mdb')) || existsSync(join(path, 'rebuild'))) return undefined;
    if (corruptionIn(path, hasChecksums ? CHECKED_SCHEMA : UNCHECKED_SCHEMA) !== undefined) return undefined;
    // Open the index with the options that wrote it, so that after a reboot LMDB falls back to the last flushed state.
    return new LegacyIndex(openLmdb(path, { overlappingSync: process.platform !== 'win32' }), hasChecksums);
  }

  private constructor(root: RootDatabase, hasChecksums: boolean) {
    this.#root = root;
    this.hasChecksums = hasChecksums;
    const applied = this.#get('meta', Buffer.from('applied'));
    this.applied =
      applied === undefined ? 0 : hasChecksums ? Number(applied.readBigUInt64BE()) : packedNumber(applied);
  }

  partition(id: number): IndexedPartition {
    const found = decodePartitionRow(
      Buffer.concat([this.#get('partitions', idKey(id)) ?? Buffer.alloc(0)], 64),
    );
    return { ...found, applied: Math.max(found.applied, this.applied) };
  }

  /** Returns the runs of records in the index row that covers this counter of a partition. */
  runsAround(id: number, counter: number): IndexedRun[] {
    const get = (table: string, number: number) =>
      this.#get(table, Buffer.concat([idKey(id), numberKey(number)]));
    const block = get('blocks', Math.floor(counter / BLOCK_COUNTERS));
    if (block !== undefined) return decodeBlockRow(block);
    const number = Math.floor(counter / RANGE_COUNTERS);
    const range = get('ranges', number);
    return range === undefined ? [] : decodeRangeRow(range, number);
  }

  /** Yields all live records of a partition, one index row at a time. */
  *runs(id: number): Generator<IndexedRun[]> {
    for (const { value } of this.#rows('blocks', id)) yield decodeBlockRow(value);
    for (const { key, value } of this.hasChecksums ? this.#rows('ranges', id) : [])
      yield decodeRangeRow(value, Number(key.readBigUInt64BE()));
  }

  /** Yields the digest of each segment of a partition. A digest row's key is: level u8 | segment u64 */
  *digests(id: number): Generator<[segment: number, digest: Uint8Array]> {
    for (const { key, value } of this.#rows('rows', id))
      if (key[0] === 0 && key.length === 9)
        yield [Number(key.readBigUInt64BE(1)), value.subarray(0, ROW_BYTES)];
  }

  /** The keys of the live records, a row at a time. */
  *keys(id: number): Generator<Pick<LogRecord, 'version' | 'key' | 'append'>[]> {
    for (const { key, value } of this.#rows('keys', id))
      yield [{ version: readVersion(viewOf(value), 0), key: key.toString('utf8', 1) }];
    for (const { value } of this.#rows(this.hasChecksums ? 'append runs' : 'appends', id))
      yield decodeAppendRow(value, this.hasChecksums).map(({ version, ...append }) => ({ version, append }));
  }

  /**
   * The append keys of trimmed records, and the highest key that was dropped from the index, or '' if there is none.
   */
  trimmedKeys(id: number): { claims: AppendClaim[]; forgottenTo: string } {
    const rows = [...this.#rows(this.hasChecksums ? 'trimmed append runs' : 'trimmed appends', id)];
    const claims = rows.flatMap(({ key, value }) => {
      try {
        return key.length === 0 ? [] : decodeAppendRow(value, this.hasChecksums);
      } catch {
        // Without checksums, a row may be corrupt.
        return [];
      }
    });
    return {
      claims,
      forgottenTo:
        rows.find(({ key }) => key.length === 0)?.value.toString('latin1', 4, 4 + APPEND_KEY_BYTES) ?? '',
    };
  }

  close(): Promise<void> {
    return this.#root.close();
  }

  #get(name: string, key: Buffer): Buffer | undefined {
    return this.#table(name)?.getBinary(key)?.subarray(0, this.#valueEnd);
  }

  /** Yields a partition's rows of a table, with the partition ID removed from their keys. */
  *#rows(name: string, id: number): Generator<StoredRow> {
    for (const { key, value } of this.#table(name)?.getRange({ start: idKey(id), end: idKey(id + 1) }) ?? [])
      yield { key: key.subarray(4), value: value.subarray(0, this.#valueEnd) };
  }

  /**
   * The end offset that cuts the checksum off a value. The checksums were already verified when the index was opened.
   */
  get #valueEnd(): number | undefined {
    return this.hasChecksums ? -4 : undefined;
  }

  #table(name: string): BinaryTable | undefined {
    return this.#tables.getOrInsertComputed(name, () => binaryTable(this.#root, name));
  }
}

function idKey(id: number): Buffer {
  return numberKey(id).subarray(4);
}

/** Decodes a MessagePack number. Returns 0 if it is corrupt. */
function packedNumber(bytes: Buffer): number {
  try {
    return z
      .int()
      .min(0)
      .max(2 ** 40)
      .parse(objectFormat().decode(bytes));
  } catch {
    return 0;
  }
}
