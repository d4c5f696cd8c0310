/**
 * Presents packs as the entries that went into them, with the same arrival numbers and ordinals, so that the
 * index and tail cursors stay valid. Record hashes are computed again.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KEY_BYTES, LruCache } from '@mendlog/core';
import type { ArrivedEntry } from '../index/entry-usages.js';
import type { Cooperative } from '../index/work-slices.js';
import { ENTRY_RECORDS_MAX, type EntryWriter, type LogEntry } from '../log/log-entry.js';
import { addressOf, arrivalOf, ordinalAt, PACK_SLOTS, packOf, partitionAt, positionOf } from './addresses.js';
import { type BlockPart, type BlockRecords, partBetween } from './block-records.js';
import { encodeDirectory, hasSlot, type PackDirectory, type PlacedBlock } from './pack-directory.js';
import type { PackTable } from './pack-table.js';

const ENTRY_CACHE_BYTES = 16 * 1024 ** 2;
/** What a cached entry takes beyond its bytes. */
const ENTRY_OVERHEAD_BYTES = 800;
/** Entries read between two yields. */
const SLICE_ENTRIES = 16;
const ALL_SLOTS = Array.from({ length: PACK_SLOTS }, (_, slot) => slot);

/** An entry as far as it can be read. */
export interface FoundEntry {
  readonly arrival: number;
  /** Undefined if no record is left. */
  readonly entry: LogEntry | undefined;
  /** Records may be missing because of corruption. */
  readonly hasLoss: boolean;
}

/** The key for a partition's record hashes; undefined if the partition is unknown. */
export type TagKeyOf = (partitionId: number) => Uint8Array | undefined;

interface PackedEntriesOptions {
  readonly writer: EntryWriter;
  readonly tagKeyOf: TagKeyOf;
  /** No pack has an entry above this arrival number. */
  readonly packedTo: () => number;
}

export class PackedEntries {
  readonly table: PackTable;
  readonly #writer: EntryWriter;
  readonly #tagKeyOf: TagKeyOf;
  readonly #packedTo: () => number;
  readonly #cache = new LruCache<string, Pick<FoundEntry, 'entry'>>(ENTRY_CACHE_BYTES);

  constructor(table: PackTable, { writer, tagKeyOf, packedTo }: PackedEntriesOptions) {
    this.#packedTo = packedTo;
    this.table = table;
    this.#writer = writer;
    this.#tagKeyOf = tagKeyOf;
  }

  /** Whether the entry is in a pack with an intact directory. */
  has(arrival: number): boolean {
    const directory = this.table.directory(packOf(arrival));
    return directory !== undefined && hasSlot(directory, arrival % PACK_SLOTS);
  }

  /** The arrival numbers of a pack, ascending. If its directory is corrupt, all that it may have had. */
  arrivalsOf(pack: number): number[] {
    const directory = this.table.directory(pack);
    if (directory !== undefined) return slotsOf(directory).map((slot) => arrivalOf(pack, slot));
    const packedTo = this.table.exists(pack) ? this.#packedTo() : 0;
    return ALL_SLOTS.map((slot) => arrivalOf(pack, slot)).filter(
      (arrival) => arrival > 0 && arrival <= packedTo,
    );
  }

  *arrivalsAfter(after: number): Generator<number, undefined> {
    for (const pack of this.table.packs(packOf(after + 1)))
      yield* this.arrivalsOf(pack).filter((arrival) => arrival > after);
  }

  /** An entry with only the intact records of one partition. */
  ofPartition(arrival: number, partitionId: number): LogEntry | undefined {
    const directory = this.table.directory(packOf(arrival));
    if (directory === undefined) return undefined;
    const key = `${directory.id} ${arrival} ${partitionId}`;
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached.entry;
    // Also after a loss, or each of a corrupt block's thousands of records would verify it again.
    const { entry } = this.#read(directory, arrival, [partitionId]);
    this.#cache.set(key, { entry }, (entry?.bytes.length ?? 0) + ENTRY_OVERHEAD_BYTES);
    return entry;
  }

  /** Reads one of arrivalsOf(), with the records of all partitions or only of these. */
  read(arrival: number, partitionIds?: readonly number[]): FoundEntry {
    const directory = this.table.directory(packOf(arrival));
    if (directory === undefined) return { arrival, entry: undefined, hasLoss: true };
    return this.#read(directory, arrival, partitionIds);
  }

  /** Reads all entries of a pack. `hasLoss` includes losses that were reported before. */
  *readAll(pack: number): Cooperative<{ entries: ArrivedEntry[]; hasLoss: boolean }> {
    const entries: ArrivedEntry[] = [];
    let hasLoss = this.table.directory(pack)?.blocks.some(({ isLost }) => isLost) === true;
    for (const [i, arrival] of this.arrivalsOf(pack).entries()) {
      const found = this.read(arrival);
      hasLoss ||= found.hasLoss;
      if (found.entry !== undefined) entries.push({ arrival, entry: found.entry });
      if (i % SLICE_ENTRIES === SLICE_ENTRIES - 1) yield;
    }
    return { entries, hasLoss };
  }

  /** Verifies a pack on disk. If a block is corrupt, reads no longer get its records from the caches. */
  check(pack: number): { hasIntactFilters: boolean } {
    const { table } = this;
    const directory = table.directory(pack);
    if (directory === undefined) return { hasIntactFilters: true };
    if (table.corruptBlocks(directory).length > 0) {
      table.clearCache();
      this.#cache.clear();
    }
    const { filters } = directory;
    const shards = Array.from({ length: filters.shards }, (_, i) => table.shard(filters, i));
    return { hasIntactFilters: !shards.includes(undefined) };
  }

  /** Copies a corrupt pack to `folder`, and returns the writes that give up what is corrupt in it. */
  setAside(pack: number, folder: string): (() => void) | undefined {
    const { table } = this;
    const directory = table.directory(pack);
    const corrupt = directory && table.corruptBlocks(directory);
    if (!table.exists(pack) || corrupt?.length === 0) return undefined;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `pack-${pack}`), Buffer.concat(table.rows(pack)));
    if (directory === undefined) return table.replacing(pack);
    const blocks = directory.blocks.map((block) =>
      corrupt?.includes(block) ? { ...block, isLost: true } : block,
    );
    const slots = slotsOf(directory).filter((slot) => this.read(arrivalOf(pack, slot)).entry !== undefined);
    if (slots.length === 0) return table.replacing(pack);
    return () =>
      table.putDirectory(pack, encodeDirectory({ shards: directory.filters.shards, slots, blocks }));
  }

  #read({ pack, blocks }: PackDirectory, arrival: number, partitionIds?: readonly number[]): FoundEntry {
    const first = positionOf(arrival, 0);
    const parts: BlockPart[] = [];
    let hasLoss = false;
    for (const block of blocks) {
      if (block.isLost || !mayHoldEntry(block, first, partitionIds)) continue;
      const records = this.table.block(pack, block);
      if (records === undefined) hasLoss = true;
      else
        for (const part of partsOfEntry(records, first, partitionIds)) parts.push(...consecutiveRuns(part));
    }
    return { arrival, entry: parts.length === 0 ? undefined : this.#entryOf(arrival, parts), hasLoss };
  }

  #entryOf(arrival: number, parts: BlockPart[]): LogEntry {
    const firstOf = ({ of, from }: BlockPart) => of.addresses[from] as number;
    parts.sort((a, b) => ordinalAt(firstOf(a)) - ordinalAt(firstOf(b)));
    const ordinals: number[] = [];
    const planned = parts.map((part) => {
      const { of, from, to } = part;
      for (let i = from; i < to; i++) ordinals.push(ordinalAt(of.addresses[i] as number));
      const id = partitionAt(firstOf(part));
      const state = { id, tagKey: this.#tagKeyOf(id) ?? new Uint8Array(KEY_BYTES) };
      return { of: { state, group: of }, from, to };
    });
    return this.#writer.write(planned, arrival, ordinals);
  }
}

function slotsOf(directory: PackDirectory): number[] {
  return ALL_SLOTS.filter((slot) => hasSlot(directory, slot));
}

/** `position` is that of the entry's first ordinal. */
function mayHoldEntry(
  { first, last }: PlacedBlock,
  position: number,
  partitionIds?: readonly number[],
): boolean {
  const overlaps = (id: number) => {
    const address = addressOf(id, position);
    return first < address + ENTRY_RECORDS_MAX && last >= address;
  };
  if (partitionIds !== undefined) return partitionIds.some(overlaps);
  return overlaps(partitionAt(first)) || overlaps(partitionAt(first) + 1);
}

function* partsOfEntry(
  records: BlockRecords,
  position: number,
  partitionIds?: readonly number[],
): Generator<BlockPart> {
  const { addresses } = records;
  for (const id of partitionIds ?? partitionsOf(records)) {
    const address = addressOf(id, position);
    if (address <= (addresses.at(-1) as number))
      yield partBetween(records, address, address + ENTRY_RECORDS_MAX - 1);
  }
}

function* partitionsOf(records: BlockRecords): Generator<number> {
  for (let address = records.addresses[0]; address !== undefined; ) {
    const id = partitionAt(address);
    yield id;
    address = records.addresses[partBetween(records, addressOf(id + 1, 0), 0).from];
  }
}

/** Splits a part where its ordinals skip: the records between are in another block, or were removed. */
function consecutiveRuns({ of, from, to }: BlockPart): BlockPart[] {
  const runs: BlockPart[] = [];
  for (let start = from, i = from + 1; i <= to; i++) {
    if (i < to && of.addresses[i] === (of.addresses[i - 1] as number) + 1) continue;
    runs.push({ of, from: start, to: i });
    start = i;
  }
  return runs;
}
