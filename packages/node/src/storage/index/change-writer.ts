/**
 * Computes the writes that a change makes to the index tables: blocks, keys, digest rows and log entry
 * usages. It reads the current index, and commits nothing itself.
 */
import type { DigestKernel } from '@mendlog/core';
import { isAboveAppends, isAppendKey } from '../bytes/key-text.js';
import { type LocatedRecord, type Run, recordsOf } from '../log/located-record.js';
import type { ClaimChange } from './append-pages.js';
import { type BlockTable, changeBlocks } from './block-changes.js';
import { DigestRows, EMPTY_PARTITION } from './digest-rows.js';
import { EntryUsages, writeUsages } from './entry-usages.js';
import { blockOf, IndexBlock } from './index-block.js';
import type { IndexReader } from './index-reader.js';
import type { IndexTables } from './index-tables.js';
import type { IndexWrites } from './index-writes.js';
import { changeOf } from './partition-change.js';
import type { PartitionChange, PartitionView } from './partition-view.js';
import { RangeUnpacking, type TagChange } from './range-unpacking.js';
import type { RecordKeys } from './record-keys.js';
import { RowChanges } from './row-changes.js';
import { type ArrivedRuns, recordsIn } from './step-slices.js';
import {
  blockLookup,
  CLAIM_BYTES,
  type IndexedClaim,
  type IndexedPartition,
  keyLookup,
  writeClaim,
} from './table-keys.js';
import { atOnce, type Cooperative, PIECE_RECORDS } from './work-slices.js';

/** State shared by the slices of one step. */
interface Step {
  readonly usages: EntryUsages;
  /** The `applied` watermark of its partitions after the step. */
  readonly applied: number;
  /** The partitions changed so far. */
  readonly after: Map<number, IndexedPartition>;
  /** The entries were read from disk, so their frames may be corrupt. */
  readonly isOfDisk: boolean;
}

export type GoneRecords = Pick<PartitionView, 'trimmedTo' | 'purgedTo' | 'isPurged' | 'hasDamaged'> & {
  /** Called when the digest rows change by more than the records that are added and removed. */
  onHashesLost?(): void;
};

/** Records to remove, and the resulting trim or purge progress (none if another replica trimmed them). */
export interface Removal {
  readonly removed: readonly LocatedRecord[];
  readonly held: readonly ClaimChange[];
  readonly progress: Partial<Pick<IndexedPartition, 'cleanedTo' | 'purgedTo'>>;
  /** A counter whose packed range is to be unpacked. */
  readonly unpacks?: number | undefined;
}

interface ChangeWriterPorts {
  readonly tables: IndexTables;
  readonly index: IndexReader;
  readonly recordKeys: RecordKeys;
  readonly kernel: DigestKernel;
  /** Which records of a partition are deleted, even if still in the log: see PartitionView. */
  readonly goneOf: (partitionId: number) => GoneRecords;
}

export class ChangeWriter {
  readonly #tables: IndexTables;
  readonly #index: IndexReader;
  readonly #recordKeys: RecordKeys;
  readonly #goneOf: ChangeWriterPorts['goneOf'];
  readonly #rows: DigestRows;
  readonly #unpacking: RangeUnpacking;

  constructor({ tables, index, recordKeys, kernel, goneOf }: ChangeWriterPorts) {
    this.#tables = tables;
    this.#index = index;
    this.#recordKeys = recordKeys;
    this.#goneOf = goneOf;
    this.#rows = new DigestRows(tables, kernel);
    this.#unpacking = new RangeUnpacking(tables, index, kernel);
  }

  /** Computes the writes for the new records of some partitions. */
  *slice(
    writes: IndexWrites,
    arrived: readonly ArrivedRuns[],
    { usages, applied, after, isOfDisk }: Step,
  ): Cooperative {
    const changes = new RowChanges(arrived.reduce((sum, [, runs]) => sum + recordsIn(runs), 0));
    const known = new Map<number, IndexedPartition>();
    const changed = new Map<number, IndexedPartition>();
    for (const [partitionId, runs] of arrived) {
      const gone = this.#goneOf(partitionId);
      const before = this.#index.partition(partitionId);
      known.set(partitionId, before);
      const change = yield* changeOf(this.#freshOf(partitionId, runs, { applied: before.applied, usages }), {
        head: before.head,
        appendHead: before.appendHead,
        trimmedTo: gone.trimmedTo,
        hasDamaged: isOfDisk && gone.hasDamaged,
        purgedTo: gone.purgedTo,
        isPurged: (record) => gone.isPurged(record),
        isPacked: (arrival) => this.#index.packed.isInPack(partitionId, arrival),
        find: (version) => this.#index.find(partitionId, version),
        holder: (key) =>
          isAboveAppends(key, before.appendHead) ? undefined : this.#index.holder(partitionId, key),
        keyOf: (record) =>
          isOfDisk || record.entry === undefined
            ? this.#recordKeys.keyOf(partitionId, record)
            : record.entry.key(record.place ?? 0),
      });
      changed.set(partitionId, { ...before, applied: Math.max(before.applied, applied) });
      yield* this.#change(writes, partitionId, change, { usages, changes, after: changed });
    }
    this.#rows.write(writes, changes, { before: known, after: changed });
    writeUsages(this.#tables, writes, usages.takeChanged());
    for (const [id, partition] of changed) after.set(id, partition);
  }

  /** Removes records and the keys they held. Returns the updated partition. */
  removal(
    writes: IndexWrites,
    partitionId: number,
    { removed, held, progress, unpacks }: Removal,
  ): IndexedPartition {
    const before = this.#index.partition(partitionId);
    const keys = new Map(held.map(([key]) => [key, undefined]));
    const usages = new EntryUsages((arrival) => this.#index.live(arrival));
    const changes = new RowChanges();
    const after = new Map([[partitionId, before]]);
    const isDropped = progress.cleanedTo === undefined && progress.purgedTo === undefined;
    const compactable = new Set(isDropped ? removed.map(({ arrival }) => arrival) : []);
    const change = { added: [], removed, dead: [], keys, hasNewAppends: false, compactable, unpacks };
    atOnce(this.#change(writes, partitionId, change, { usages, changes, after }));
    after.set(partitionId, { ...(after.get(partitionId) ?? before), ...progress });
    this.#rows.write(writes, changes, { before: new Map([[partitionId, before]]), after });
    writeUsages(this.#tables, writes, usages.takeChanged());
    return after.get(partitionId) ?? before;
  }

  /**
   * Returns the runs that are not applied yet: usually all, but an interrupted step may have completed some
   * partitions. For their runs, the index determines which records are dead.
   */
  #freshOf(
    partitionId: number,
    runs: readonly Run[],
    { applied, usages }: { applied: number; usages: EntryUsages },
  ): readonly Run[] {
    const [first] = runs;
    if (first === undefined || first.arrival > applied) return runs;
    for (const run of runs) {
      if (run.arrival > applied) break;
      for (const record of recordsOf(run)) {
        if (!this.#index.isThere(partitionId, record)) usages.takeAway(record);
      }
    }
    return runs.filter(({ arrival }) => arrival > applied);
  }

  /** Writes the blocks and keys of a partition, and collects its row and usage changes. */
  *#change(
    writes: IndexWrites,
    partitionId: number,
    change: PartitionChange & Pick<Removal, 'unpacks'>,
    {
      usages,
      changes,
      after,
    }: { usages: EntryUsages; changes: RowChanges; after: Map<number, IndexedPartition> },
  ): Cooperative {
    const { added, removed, dead, keys, hasNewAppends, compactable } = change;
    const before = after.get(partitionId) ?? EMPTY_PARTITION;
    let { bytes, head, appendHead } = before;
    const isLarge = keys.size >= PIECE_RECORDS;
    if (isLarge) yield;
    const { blocks, corrections } = yield* this.#unpacking.before(writes, partitionId, change, before.head);
    if (corrections.length > 0) this.#goneOf(partitionId).onHashesLost?.();
    changeBlocks(change, before.head, this.#blockTable(writes, partitionId, before, blocks));
    if (isLarge) yield;
    noteTags(partitionId, change, corrections, changes);
    for (const { entry, from, to } of added) {
      bytes += entry.frameBytes(from, to);
      head = Math.max(head, entry.counter(to - 1));
    }
    for (const record of removed) {
      usages.takeAway(record);
      bytes -= record.length;
    }
    for (const record of dead) {
      usages.takeAway(record);
      head = Math.max(head, record.version.counter);
    }
    for (const arrival of compactable) usages.setCompactable(arrival);
    if (isLarge) yield;
    const appends: ClaimChange[] = [];
    for (const [key, claim] of keys) {
      if (isAppendKey(key)) {
        appends.push([key, claim]);
        if (claim !== undefined && key > appendHead) appendHead = key;
      } else if (claim === undefined) writes.remove(this.#tables.keys, keyLookup(partitionId, key));
      else writes.put(this.#tables.keys, keyLookup(partitionId, key), claimIn(writes, claim));
    }
    this.#tables.appends.change(writes, partitionId, appends);
    if (hasNewAppends) {
      this.#tables.appends.append(writes, partitionId, added);
      const last = added.at(-1);
      if (last !== undefined) appendHead = last.entry.key(last.to - 1).key;
    }
    after.set(partitionId, { ...before, bytes, head, appendHead });
    if (isLarge) yield;
  }

  #blockTable(
    writes: IndexWrites,
    partitionId: number,
    { head }: IndexedPartition,
    unpacked: ReadonlyMap<number, Buffer>,
  ): BlockTable {
    const headBlock = blockOf(head);
    return {
      out: writes,
      // No block exists above the head, so the common case needs no lookup.
      read: (block) => (block > headBlock ? undefined : this.#block(partitionId, block, unpacked)),
      written: (block) => writes.put(this.#tables.blocks, blockLookup(partitionId, block), writes.end()),
      gone: (block) => writes.remove(this.#tables.blocks, blockLookup(partitionId, block)),
    };
  }

  /** Valid until the next read. */
  #block(partitionId: number, block: number, unpacked: ReadonlyMap<number, Buffer>): IndexBlock | undefined {
    const value = unpacked.get(block) ?? this.#tables.blocks.getBinaryFast(blockLookup(partitionId, block));
    return value === undefined ? undefined : new IndexBlock(value as Buffer);
  }
}

function claimIn(writes: IndexWrites, claim: IndexedClaim): Uint8Array {
  writes.begin(CLAIM_BYTES);
  writeClaim(writes.view, writes.at, claim);
  writes.at += CLAIM_BYTES;
  return writes.end();
}

/** Collects the added and removed record hashes, by ascending counter. */
function noteTags(
  partitionId: number,
  { added, removed }: PartitionChange,
  corrections: readonly TagChange[],
  changes: RowChanges,
): void {
  if (removed.length + corrections.length === 0) {
    for (const run of added) changes.addRun(partitionId, run);
    return;
  }
  const others = removed.map(({ version: { counter }, tag }): TagChange => ({ counter, tag, sign: -1 }));
  if (corrections.length > 0) {
    others.push(...corrections);
    others.sort((a, b) => a.counter - b.counter);
  }
  let r = 0;
  /** Collects the other changes below this counter. */
  const outUpTo = (limit: number) => {
    for (let other = others[r]; other !== undefined && other.counter < limit; other = others[++r])
      changes.add(partitionId, other.counter, { bytes: other.tag, at: 0, sign: other.sign });
  };
  for (const { arrival, entry, from, to } of added) {
    for (let place = from; place < to; place++) {
      if (r < others.length) outUpTo(entry.counter(place));
      changes.addRun(partitionId, { arrival, entry, from: place, to: place + 1 });
    }
  }
  outUpTo(Number.POSITIVE_INFINITY);
}
