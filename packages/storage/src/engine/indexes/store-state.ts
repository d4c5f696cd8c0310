/** The state of a store after its last command: the last checkpoint, and the changes since then. */

import {
  type AppendClaim,
  type DigestKernel,
  LIMITS,
  packAppendClaims,
  SortedMap,
  type StoreTotals,
  unpackAppendClaims,
} from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { PositionCounter } from '../blocks/block.ts';
import { Blocks } from '../blocks/block-locations.ts';
import { BLOCK_ROWS, CONTENT_ROWS } from '../blocks/block-rows.ts';
import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import type { StoredRow } from '../ports/database.ts';
import type { Files } from '../ports/files.ts';
import { objectFormat, scopeOf, TEXT_KEYS } from '../tables/row-format.ts';
import { Rows } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { FrozenRows, Tables } from '../tables/tables.ts';
import { SUM_BYTES, SUM_RECORDS } from './digest-tree.ts';
import { HintRows } from './hint-rows.ts';
import { Largest } from './largest-partitions.ts';
import { type Documents, METADATA_SCOPES, namedRows, openDocuments } from './metadata.ts';
import {
  emptyPartitionRow,
  PARTITION_ROWS,
  Partition,
  type PartitionContext,
  type PartitionRow,
} from './partition.ts';
import { PartitionsByName } from './partitions-by-name.ts';
import { RunCache } from './tombstone-run-cache.ts';

/** The database's copy of these fields of meta.json, which shows that the two belong to the same store. */
export interface StoreIdentity {
  readonly logId: string;
  readonly nodeId: string | undefined;
  readonly secretCheck: string | undefined;
}

export interface StoreRow extends PositionCounter {
  identity: StoreIdentity | undefined;
  /**
   * The number of executed commands, not counting internal bookkeeping. Peers use it to detect a rollback of the store.
   */
  changes: number;
  /** When a watermark last moved. */
  partitionChangedMs: number;
  /** The random number that identifies this store's journal commits. */
  readonly salt: number;
  /** The sequence number of the last journal commit that was executed. */
  sequence: number;
  /** The position of the most recently stored record in the store's arrival order. */
  lastPosition: number;
  nextPartition: number;
  nextHint: number;
  /** The store ID under which the partitions' fences were set. The fences are invalid under any other ID. */
  storeId: string;
  /**
   * The tables that an index rebuild has emptied. Cleared when the rebuild completes, so that an interrupted one is
   * repeated.
   */
  rebuilding: readonly string[];
}

interface StateOptions extends Pick<PartitionContext, 'tables' | 'settings' | 'kernel' | 'tagKeyOf'> {
  readonly files: Files;
  readonly compresses: boolean;
  readonly areFilesHeld?: () => boolean;
}

export const STORE_ROW_KEY = 'store';

/** Decodes a row of the metadata table as the StoreRow. Returns undefined if it is another row, or is corrupt. */
export function storeRowIn({ key, value }: StoredRow): StoreRow | undefined {
  if (!key.equals(TEXT_KEYS.encode(METADATA_SCOPES.store, STORE_ROW_KEY))) return undefined;
  const intact = TABLES.metadata.unseal(key, value);
  return intact && objectFormat<StoreRow>().decode(intact);
}

export class StoreState implements PartitionContext {
  readonly tables: Tables;
  readonly settings: EngineSettings;
  readonly kernel: DigestKernel;
  readonly tagKeyOf: PartitionContext['tagKeyOf'];
  readonly row: StoreRow;
  readonly storage: Blocks<Partition>;
  readonly documents: Documents;
  readonly hints: HintRows;
  /** The partitions by name, excluding discarded ones. */
  readonly partitions = new PartitionsByName(this);
  /** The partitions that are not packed. */
  readonly partitionsById = new Map<number, Partition>();
  readonly damaged = new Set<Partition>();
  readonly runCache = new RunCache();
  /** The partitions with trimmed records that await removal. */
  readonly uncleaned = new Set<Partition>();
  /** The partitions that have changed since the last call of ChangeTracking.takeChanged(). */
  readonly changedNames = new Set<string>();
  /** Set if the index does not match the blocks although its rows pass their checksums. The next reload rebuilds it. */
  needsRebuild = false;
  readonly #unsaved = new Set<Partition>();
  /** The partitions that have changed since `#totals`, `#held` and `#largest` were last brought up to date. */
  readonly #uncounted = new Set<Partition>();
  /** The partitions without records that may be packed once their rows are saved. */
  readonly #emptied = new Set<Partition>();
  readonly #held = new SortedMap<Partition>();
  readonly #largest = new Largest<Partition>(LIMITS.largestPartitionsMax);
  /** The partitions that were loaded last, as a ring. */
  readonly #loaded: Partition[] = [];
  #loads = 0;
  readonly #totals = { records: 0, bytes: 0 };
  readonly #ofUsers = { partitions: 0, records: 0 };
  readonly #storeRows: Rows<string, StoreRow>;
  readonly #partitionRows: Rows<number, PartitionRow>;
  readonly #retriedRows: Rows<number, Uint8Array>;

  constructor(
    row: StoreRow,
    { tables, files, settings, kernel, tagKeyOf, compresses, areFilesHeld = () => false }: StateOptions,
  ) {
    this.row = row;
    this.tables = tables;
    this.settings = settings;
    this.kernel = kernel;
    this.tagKeyOf = tagKeyOf;
    this.storage = new Blocks(files, settings, areFilesHeld, compresses);
    this.documents = openDocuments(tables);
    this.hints = new HintRows(tables);
    this.#storeRows = namedRows(tables, 'store');
    this.#partitionRows = new Rows(tables, PARTITION_ROWS, METADATA_SCOPES.partitions);
    this.#retriedRows = new Rows(
      tables,
      { ...CONTENT_ROWS, table: TABLES.metadata },
      METADATA_SCOPES.retried,
    );
    this.#load();
  }

  /** Returns a partition that the caller is about to change, creating it if necessary, and marks it as changed. */
  change(name: string): Partition {
    const partition =
      this.partitions.get(name) ?? this.#add(this.row.nextPartition++, emptyPartitionRow(name));
    if (!this.partitionsById.has(partition.id)) this.#register(partition);
    this.changed(partition);
    return partition;
  }

  changed(partition: Partition): void {
    this.#unsaved.add(partition);
    this.#uncounted.add(partition);
    this.changedNames.add(partition.row.name);
  }

  totals(): StoreTotals {
    this.#countChanges();
    return { partitions: this.partitions.size, ...this.#totals, ofUsers: { ...this.#ofUsers } };
  }

  /** The partitions that have records, by name. */
  held(): SortedMap<Partition> {
    this.#countChanges();
    return this.#held;
  }

  largest(): Partition[] {
    return this.#largest.list(this.held());
  }

  onLoaded(partition: Partition): void {
    const at = this.#loads++ % this.settings.loadedPartitionsMax;
    if (this.#loaded[at] !== partition) this.#loaded[at]?.unload();
    this.#loaded[at] = partition;
  }

  onResized(partition: Partition): void {
    this.#uncounted.add(partition);
  }

  addRetried(partition: Partition, claims: readonly AppendClaim[]): void {
    if (claims.length === 0) return;
    partition.setRetried(packAppendClaims([...unpackAppendClaims(partition.retried), ...claims]));
    this.#retriedRows.set(partition.id, partition.retried);
  }

  /** Deletes the last state of a discarded partition, once its records and keys are gone. */
  forget(partition: Partition): void {
    this.partitionsById.delete(partition.id);
    this.damaged.delete(partition);
    this.#unsaved.delete(partition);
    this.#partitionRows.delete(partition.id);
    this.#retriedRows.delete(partition.id);
  }

  /** Takes a snapshot of all changed rows for a checkpoint, and closes the memtable's open blocks. */
  freeze(): FrozenRows {
    this.storage.memtable.seal();
    this.#countChanges();
    for (const { id, row } of this.#unsaved)
      this.#partitionRows.set(id, { ...row, root: [...row.root], trimmedKeys: { ...row.trimmedKeys } });
    this.#unsaved.clear();
    this.#storeRows.set(STORE_ROW_KEY, { ...this.row });
    return this.tables.freeze();
  }

  /** Packs the partitions whose records are all gone. Call it only while no checkpoint is running. */
  packEmptied(): void {
    this.#countChanges();
    for (const partition of this.#emptied) {
      if (this.#unsaved.has(partition)) continue;
      this.#emptied.delete(partition);
      if (!partition.isPackable || this.damaged.has(partition) || this.uncleaned.has(partition)) continue;
      if (this.partitionsById.get(partition.id) !== partition) continue;
      partition.unload();
      this.tables.uncache(partition.id);
      this.partitionsById.delete(partition.id);
      this.partitions.pack(partition);
    }
  }

  /**
   * Writes a checkpoint synchronously, after emptying the tables in `cleared`. Only for a store that is opening, and so
   * has no blocks in memory.
   */
  saveSync(cleared: readonly string[] = []): void {
    const frozen = this.freeze();
    this.tables.database.commitSync([...frozen.changes()], cleared);
    frozen.end(true);
  }

  #load(): void {
    for (const [id, row] of this.#partitionRows.entries(0)) this.#add(id, row);
    for (const [id, retried] of this.#retriedRows.entries(0))
      this.partitionsById.get(id)?.setRetried(retried);
    const { table, values } = BLOCK_ROWS;
    for (const { key, value } of this.tables.database.rows(table.copies[0])) {
      const [owner, intact] = [this.partitionsById.get(scopeOf(key)), table.unseal(key, value)];
      if (owner === undefined || intact === undefined) throw this.tables.corruption(table.copies[0]);
      this.storage.register(owner, values.decode(intact));
    }
    this.packEmptied();
  }

  #add(id: number, row: PartitionRow): Partition {
    const partition = new Partition(id, row, this);
    this.#register(partition);
    this.changedNames.add(row.name);
    if (row.isDiscarded || row.cleanedTo < row.trimmedTo) this.uncleaned.add(partition);
    this.#uncounted.add(partition);
    return partition;
  }

  #register(partition: Partition): void {
    this.partitionsById.set(partition.id, partition);
    if (!partition.row.isDiscarded) this.partitions.set(partition);
  }

  #countChanges(): void {
    for (const partition of this.#uncounted) {
      const { sum, row } = partition;
      this.#totals.records += sum[SUM_RECORDS] - partition.countedRecords;
      this.#totals.bytes += sum[SUM_BYTES] - partition.countedBytes;
      if (!isInternalPartition(row.name)) {
        this.#ofUsers.records += sum[SUM_RECORDS] - partition.countedRecords;
        this.#ofUsers.partitions += Math.sign(sum[SUM_RECORDS]) - Math.sign(partition.countedRecords);
      }
      partition.countedRecords = sum[SUM_RECORDS];
      partition.countedBytes = sum[SUM_BYTES];
      if (sum[SUM_RECORDS] > 0) {
        this.#held.set(row.name, partition);
        this.#largest.update(partition);
        continue;
      }
      // The name of a discarded partition may belong to a new one.
      if (this.#held.get(row.name) === partition) this.#held.delete(row.name);
      this.#largest.delete(partition);
      this.#emptied.add(partition);
    }
    this.#uncounted.clear();
  }
}
