/** Collects the rows that describe records from all pages of a data.mdb, without relying on its trees. */

import { existsSync } from 'node:fs';
import type { Block } from '../engine/blocks/block.ts';
import { BLOCK_ROWS } from '../engine/blocks/block-rows.ts';
import { METADATA_SCOPES } from '../engine/indexes/metadata.ts';
import { PARTITION_ROWS, type PartitionRow } from '../engine/indexes/partition.ts';
import { type StoreRow, storeRowIn } from '../engine/indexes/store-state.ts';
import { NUMBER_KEYS, scopeOf } from '../engine/tables/row-format.ts';
import { isIntactRow, TABLES, type TableSchema } from '../engine/tables/schema.ts';
import { DamagedFile, type LooseRow } from '../lmdb/damaged-file.ts';

export interface SurvivingRows {
  store: StoreRow | undefined;
  /** Whether free pages could not be told from used ones, so that deleted rows may be among the results. */
  mayBeOutdated: boolean;
  readonly partitions: Map<number, PartitionRow>;
  /** The packed claims of each partition's trimmed retries, by partition ID. See Store.retriedAppends(). */
  readonly retried: Map<number, Buffer>;
  readonly blocks: { readonly partitionId: number; readonly block: Block }[];
  /** The bytes of the small blocks that are stored in the database, by block ID. */
  readonly contents: Map<number, Buffer>;
}

type TableRow = LooseRow & { readonly table: TableSchema };

const WANTED: readonly TableSchema[] = [TABLES.metadata, TABLES.blocks, TABLES.contents];

export function survivingRows(path: string): SurvivingRows {
  const rows: SurvivingRows = {
    store: undefined,
    mayBeOutdated: true,
    partitions: new Map(),
    retried: new Map(),
    blocks: [],
    contents: new Map(),
  };
  if (!existsSync(path)) return rows;
  using file = new DamagedFile(path);
  const isFree = file.freePages();
  rows.mayBeOutdated = isFree === undefined;
  for (const row of newestOf(file.looseRows(isFree))) add(rows, row);
  rows.blocks.sort((a, b) => a.block.id - b.block.id);
  return rows;
}

function newestOf(rows: Iterable<LooseRow>): Iterable<TableRow> {
  const newest = new Map<string, TableRow>();
  for (const row of rows) {
    const table = WANTED.find((one) => row.key.length > 0 && isIntactRow(one, row));
    if (table === undefined) continue;
    const name = `${table.copies[0]} ${row.key.toString('latin1')}`;
    if (row.transaction > (newest.get(name)?.transaction ?? -1)) newest.set(name, { ...row, table });
  }
  return newest.values();
}

function add(rows: SurvivingRows, { table, key, value }: TableRow): void {
  const [scope, intact] = [scopeOf(key), table.unseal(key, value)];
  if (intact === undefined) return;
  if (table === TABLES.blocks)
    rows.blocks.push({ partitionId: scope, block: BLOCK_ROWS.values.decode(intact) });
  else if (table === TABLES.contents) {
    // Skip key prefix 0, which holds the payloads of hints.
    if (scope > 0) rows.contents.set(NUMBER_KEYS.decode(key), intact);
  } else if (scope === METADATA_SCOPES.partitions)
    rows.partitions.set(NUMBER_KEYS.decode(key), PARTITION_ROWS.values.decode(intact));
  else if (scope === METADATA_SCOPES.retried) rows.retried.set(NUMBER_KEYS.decode(key), intact);
  else rows.store ??= storeRowIn({ key, value });
}
