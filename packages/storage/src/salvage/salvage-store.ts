/**
 * Copies the intact records of a store that cannot be opened into an empty one. It only reads the damaged store.
 *
 *   blocks whose rows survive --> the journal --> the other blocks, each as a partition of its own
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EraserSet, frameVersion, MendlogError, packItems, TAG_BYTES, type TailRecord } from '@mendlog/core';
import { partitionKey } from '@mendlog/merkle';
import { BLOCK_FORMAT, checkSecret, readMeta } from '../data-dir/meta-file.ts';
import type { BlockStore } from '../engine/block-store.ts';
import { type Block, IN_DATABASE, liveRecords, type StoredBlock } from '../engine/blocks/block.ts';
import { storedBytesOf } from '../engine/blocks/block-encoding.ts';
import { decodeBlock, sourceOf } from '../engine/blocks/block-reader.ts';
import { findBlocks } from '../engine/blocks/find-blocks.ts';
import type { Frames } from '../engine/blocks/frames.ts';
import { isSegmentName, segmentName } from '../engine/blocks/segment-files.ts';
import { SUM_RECORDS } from '../engine/indexes/digest-tree.ts';
import { type JournalCommit, saltInTitle } from '../engine/journal/journal-format.ts';
import { continuesFrom, JOURNAL_FILES, readJournal } from '../engine/journal/recover-journal.ts';
import { JOURNAL_PAGE_BYTES } from '../engine/ports/checkpoint-and-block-sizes.ts';
import type { LmdbStoreOptions } from '../store/store-options.ts';
import { SystemFiles } from '../store/system-files.ts';
import { replayJournal } from './replay-journal.ts';
import { type SurvivingRows, survivingRows } from './surviving-rows.ts';

interface SalvageOptions extends Pick<LmdbStoreOptions, 'dataDir' | 'kernel' | 'secret'> {
  readonly target: BlockStore;
  readonly signal?: AbortSignal | undefined;
}

export interface SalvageReport {
  /** How many records each partition is known to lack. */
  readonly missing: ReadonlyMap<string, number>;
  /**
   * The names of the partitions created for blocks whose database rows are lost, one per block. Their records may have
   * been trimmed, and are not verified.
   */
  readonly unassigned: ReadonlySet<string>;
  /** Whether some changes are unknown, so that records may be missing, and deleted ones may have returned. */
  readonly isUncertain: boolean;
}

interface Salvage extends SalvageOptions {
  readonly files: SystemFiles;
  readonly rows: SurvivingRows;
}

/**
 * Copies what can be read of the store in `dataDir` to `target`. Rejects with BAD_CONFIG, FORMAT_UNKNOWN, or an error
 * of the target.
 */
export async function salvageStore(options: SalvageOptions): Promise<SalvageReport> {
  const { dataDir } = options;
  const [{ format, secretCheck }, folder] = [readMeta(dataDir), join(dataDir, 'log')];
  if (format < BLOCK_FORMAT)
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `${dataDir} has store format ${format}, but only format ${BLOCK_FORMAT} and later can be salvaged`,
    );
  if (!existsSync(folder))
    throw new MendlogError('BAD_CONFIG', `there is nothing to salvage: ${folder} is missing`);
  checkSecret(dataDir, secretCheck, options);
  const salvage = {
    ...options,
    files: new SystemFiles(folder),
    rows: survivingRows(join(folder, 'data.mdb')),
  };
  try {
    const { commits, isWhole } = journalOf(salvage);
    const isExact = isWhole && hasAllWatermarks(salvage.rows);
    const missing = await copyAssigned(salvage, isExact);
    for (const [name, records] of await replayJournal(commits, { ...options, isExact }))
      missing.set(name, (missing.get(name) ?? 0) + records);
    const unassigned = await copyUnassigned(salvage);
    await options.target.cleaned();
    return { missing, unassigned, isUncertain: !isExact };
  } finally {
    salvage.files.close();
  }
}

async function copyAssigned(salvage: Salvage, isExact: boolean): Promise<Map<string, number>> {
  const { rows, target, signal } = salvage;
  for (const { partitionId, block } of rows.blocks) {
    signal?.throwIfAborted();
    const owner = rows.partitions.get(partitionId);
    if (owner?.isDiscarded === false)
      await target.apply([packItems(owner.name, intactFrames(salvage, owner.name, block))], [], 'repair');
  }
  const missing = new Map<string, number>();
  for (const [id, { name, root, head, trimmedTo, fencedTo, purgedTo, isDiscarded }] of rows.partitions) {
    if (isDiscarded) continue;
    const records = root[SUM_RECORDS] - (target.summary(name)?.records ?? 0);
    if (records > 0) missing.set(name, records);
    const retried = rows.retried.get(id) ?? new Uint8Array(0);
    const fences = isExact ? { fencedTo, purgedTo } : { fencedTo: 0, purgedTo: 0 };
    await target.run({ kind: 'restorePartition', partition: name, head, trimmedTo, retried, ...fences });
  }
  return missing;
}

function intactFrames(
  { files, rows, kernel, secret }: Salvage,
  partition: string,
  block: Block,
): Uint8Array[] {
  if (block.stored === undefined) return [];
  const { file, offset } = block.stored;
  const read = (start: number, length: number): Uint8Array =>
    file === IN_DATABASE
      ? (rows.contents.get(block.id) ?? Buffer.alloc(0)).subarray(start, start + length)
      : files.read(segmentName(file), offset + start, length);
  const hash = ({ bytes, ends }: Frames): Uint8Array => {
    const tags = new Uint8Array(ends.length * TAG_BYTES);
    kernel.groupTags(partitionKey(kernel, secret, partition), Uint32Array.of(ends.length), bytes, ends, tags);
    return tags;
  };
  const contents = decodeBlock(block, sourceOf(block, { read, hash }));
  return liveRecords(block)
    .map(({ run, place }) => (run.placeholder ? undefined : contents.frame(place)))
    .filter((frame) => frame !== undefined);
}

/** Reads the journal, which is whole if it has all the commands since the last checkpoint. */
function journalOf({ files, rows }: Salvage): { commits: JournalCommit[]; isWhole: boolean } {
  const pageBytes = JOURNAL_PAGE_BYTES;
  const salt = JOURNAL_FILES.map((name) => saltInTitle(files.read(name, 0, pageBytes))).find(Boolean);
  const layout = { salt: rows.store?.salt ?? salt ?? -1, pageBytes };
  const checkpointed = rows.store?.sequence ?? 0;
  const { commits } = readJournal(files, checkpointed, layout);
  return { commits, isWhole: continuesFrom(files, checkpointed, layout) };
}

function hasAllWatermarks({ mayBeOutdated, blocks, partitions }: SurvivingRows): boolean {
  return !mayBeOutdated && blocks.every(({ partitionId }) => partitions.has(partitionId));
}

/**
 * Copies each block whose partition is unknown to a partition of its own, and returns their names. Erased records are
 * removed in a second pass, because an eraser may be found after its victim.
 */
async function copyUnassigned(salvage: Salvage): Promise<Set<string>> {
  const { target, signal } = salvage;
  const names = new Set<string>();
  for (const { place, start, bytes } of unassignedBytes(salvage))
    for (const { offset, frames } of findBlocks(bytes)) {
      signal?.throwIfAborted();
      const partition = `unassigned-${place}-${start + offset}`;
      await target.apply([{ partition, ...frames }], [], 'repair');
      names.add(partition);
    }
  if (names.size > 0) await removeErased(target, names);
  return names;
}

/**
 * Yields the stored bytes that belong to no block of a known partition: small blocks from the database, and ranges of
 * segment files.
 */
function* unassignedBytes({
  files,
  rows,
}: Salvage): Generator<{ place: string; start: number; bytes: Buffer }> {
  const small = new Map(rows.contents);
  const assigned = new Map<string, StoredBlock[]>();
  for (const { partitionId, block } of rows.blocks) {
    if (block.stored === undefined || !rows.partitions.has(partitionId)) continue;
    const name = segmentName(block.stored.file);
    assigned.getOrInsert(name, []).push(block.stored);
    small.delete(block.id);
  }
  for (const [id, bytes] of small) yield { place: `row${id}`, start: 0, bytes };
  for (const [name, size] of files.list()) {
    if (!isSegmentName(name)) continue;
    const blocks = (assigned.get(name) ?? []).sort((a, b) => a.offset - b.offset);
    for (const [i, start] of [0, ...blocks.map((one) => one.offset + storedBytesOf(one))].entries()) {
      const length = (blocks[i]?.offset ?? size) - start;
      if (length > 0)
        yield { place: name.replace('.segment', ''), start, bytes: files.read(name, start, length) };
    }
  }
}

// Applies erasers (records that erase another record) across partitions. A salvaged block whose database row is lost
// becomes a partition of its own, so an eraser and its victim may end up in different partitions.

const PAGE = { recordsMax: 4096, bytesMax: 4 * 1024 * 1024 };

/** Removes each record whose eraser is anywhere in the store, if the partition of either is unknown. */
async function removeErased(store: BlockStore, unassigned: ReadonlySet<string>): Promise<void> {
  const [all, homeless] = [new EraserSet(), new EraserSet()];
  for (const records of pagesOf(store))
    for (const { partition, frame } of records) {
      all.add(frame);
      if (unassigned.has(partition)) homeless.add(frame);
    }
  if (all.isEmpty) return;
  for (const records of pagesOf(store))
    await Promise.all(
      records
        .filter(({ partition, frame }) => (unassigned.has(partition) ? all : homeless).erases(frame))
        .map(({ partition, frame }) =>
          store.run({ kind: 'remove', partition, versions: [frameVersion(frame)] }),
        ),
    );
}

function* pagesOf(store: BlockStore): Generator<readonly TailRecord[]> {
  for (let page = store.tail(PAGE); ; page = store.tail({ ...PAGE, after: page.cursor })) {
    yield page.records;
    if (page.atEnd) return;
  }
}
