/**
 * The engine's tables, and how each survives a corrupt row:
 *
 *   metadata, blocks                 have a second copy
 *   segments, spans, appends, puts   are rebuilt from the blocks
 *   contents                         holds small blocks and hinted records, which have checksums of their own
 */

import { RowChecksum } from '../../formats/row-checksum.ts';
import type { StoredRow } from '../ports/database.ts';
import { NUMBER_KEY_BYTES } from './row-format.ts';

export interface TableSchema {
  /** The names of the database tables that each hold a copy of this table. */
  readonly copies: readonly [string, ...string[]];
  /** The table's row checksum. Set only if the checksum covers the whole of each row. */
  readonly checksum?: RowChecksum;
  seal(key: Buffer, value: Uint8Array): Buffer;
  /** Returns a view of the value, or undefined if the row is corrupt. */
  unseal(key: Buffer, stored: Buffer): Buffer | undefined;
}

function checked(...copies: [string, ...string[]]): TableSchema {
  const checksum = new RowChecksum(copies[0]);
  return {
    copies,
    checksum,
    seal: (key, value) => checksum.append(key, value),
    unseal: (key, stored) => checksum.verify(key, stored),
  };
}

const KEY_CHECKSUM = new RowChecksum('contents');
const KEY_COPY_BYTES = NUMBER_KEY_BYTES + 4;

export const TABLES = {
  metadata: checked('metadata', 'metadata copy'),
  blocks: checked('blocks', 'blocks copy'),
  segments: checked('segments'),
  spans: checked('spans'),
  appends: checked('appends'),
  puts: checked('puts'),
  /**
   * The small blocks and hint payloads. Each value begins with a copy of its key, so that a corrupt key does not lose a
   * block.
   */
  contents: {
    copies: ['contents'],
    seal: (key, value) => Buffer.concat([KEY_CHECKSUM.append('', key), value]),
    unseal: (_key, stored) => stored.subarray(KEY_COPY_BYTES, stored.length),
  } satisfies TableSchema,
} as const;

export const INDEX_TABLES: readonly TableSchema[] = [
  TABLES.segments,
  TABLES.spans,
  TABLES.appends,
  TABLES.puts,
];

export const TABLE_NAMES: readonly string[] = Object.values(TABLES).flatMap(({ copies }) => copies);

/** The key that a row of `contents` was written under. */
export function originalKey({ key, value }: StoredRow): Buffer {
  return keyCopyIn(value) ?? key;
}

function keyCopyIn(value: Buffer): Buffer | undefined {
  return KEY_CHECKSUM.verify('', value.subarray(0, KEY_COPY_BYTES));
}

export function isIntactRow(table: TableSchema, row: StoredRow): boolean {
  return table === TABLES.contents
    ? keyCopyIn(row.value)?.equals(row.key) === true
    : table.unseal(row.key, row.value) !== undefined;
}
