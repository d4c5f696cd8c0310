/**
 * Writes the memtable and the changed rows, while commands continue. Each step is durable before the next begins:
 *
 *   segment files --> their names --> one database commit --> the journal may be reused, and dead files deleted
 *
 * A failure at any step leaves the journal and the memtable as they were.
 */

import { codeOf } from '@mendlog/core';
import { IN_DATABASE, type StoredBlock, storedAt } from '../blocks/block.ts';
import { storedBytesOf } from '../blocks/block-encoding.ts';
import { totalBytes } from '../blocks/frames.ts';
import { type SegmentFile, segmentName } from '../blocks/segment-files.ts';
import type { Partition } from '../indexes/partition.ts';
import { PUT_ROWS } from '../indexes/put-index.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { Journal } from '../journal/journal.ts';
import type { RowChange } from '../ports/database.ts';
import type { Files } from '../ports/files.ts';
import { scopeOf } from '../tables/row-format.ts';
import type { FrozenRows } from '../tables/tables.ts';
import { type DiskReserve, growthOf, rowsFitting } from './disk-reserve.ts';
import { type EncodeOptions, encodeBlocks, unwrittenBlocks } from './encode-blocks.ts';
import { type EncodedPending, inParts, type PendingBlock, placeBlocks } from './place-blocks.ts';

export interface CheckpointOptions extends EncodeOptions {
  readonly files: Files;
  readonly state: StoreState;
  readonly journal: Journal;
  readonly reserve: DiskReserve;
}

type WrittenBlock = EncodedPending & { readonly stored: StoredBlock };

/** The rows to encode before yielding to the event loop. */
const TURN_ROWS = 1024;

/** Writes a checkpoint. Also copies the live blocks out of the files in `compacted`, and then deletes those files. */
export async function writeCheckpoint(
  options: CheckpointOptions,
  compacted: readonly SegmentFile<Partition>[],
): Promise<void> {
  const { state, journal } = options;
  const { memtable, segments } = state.storage;
  const { sequence } = state.row;
  const dead = segments.dead();
  const onCommitted = segments.beginCheckpoint();
  const fresh = unwrittenBlocks(memtable);
  // edit() marks the rows of the moving blocks as changed, so that the snapshot below includes them.
  const moving = new Map(
    compacted.map((file) => [
      file,
      Array.from(file.blocks, ([id, partition]) => ({ partition, block: partition.blocks.edit(id) })),
    ]),
  );
  const isInline = compacted.length === 0 && state.storage.takeInlineChoice();
  // @mutation journal-reused-before-checkpoint
  const frozen = state.freeze();
  const created: SegmentFile<Partition>[] = [];
  let written: WrittenBlock[];
  try {
    const encoded = await encodeBlocks(isInline ? { ...options, compress: undefined } : options, fresh);
    for (const [file, blocks] of moving) {
      const copies = await readBlocks(options, blocks);
      file.isUnreadable = copies.length < blocks.length;
      // @mutation unreadable-file-deleted
      if (file.isUnreadable) continue;
      for (const copy of copies) encoded.push(copy);
      dead.push(file);
    }
    written = isInline
      ? encoded.map((one) => placed(one, IN_DATABASE, 0))
      : await writeBlocks(options, encoded, created);
    // @mutation files-deleted-before-commit
    await commitRows(options, frozen, written);
  } catch (cause) {
    frozen.end(false);
    // After WRITE_TIMEOUT, keep the new files: the commit that refers to them may turn out to be stored after a crash.
    // @mutation files-of-doubtful-commit-deleted
    if (codeOf(cause) !== 'WRITE_TIMEOUT') await deleteFiles(options, created);
    else for (const file of created) segments.pin(file.number);
    // On a full disk, delete the files of trimmed records without a checkpoint, so that dropping a partition frees
    // space for one. This is safe: a replay would find those records corrupt, and then trim them again.
    if (codeOf(cause) === 'DISK_FULL')
      await deleteFiles(
        options,
        segments.trimmed(({ row }, counter) => Math.min(counter, row.head) <= row.trimmedTo),
      );
    throw cause;
  }
  frozen.end(true);
  journal.checkpointed = sequence;
  onCommitted();
  for (const block of written) adopt(state, block);
  state.packEmptied();
  await deleteFiles(options, dead);
}

/** Reads the stored bytes of blocks that compaction will move. Leaves out the blocks that cannot be read. */
async function readBlocks(
  { runtime, state }: CheckpointOptions,
  blocks: readonly PendingBlock[],
): Promise<EncodedPending[]> {
  await runtime.nextIteration();
  return blocks.flatMap(({ partition, block }) => {
    const encoded = state.storage.reader.encoded(partition, block);
    return encoded === undefined ? [] : [{ partition, block, ...encoded }];
  });
}

async function writeBlocks(
  { files, state, reserve }: CheckpointOptions,
  blocks: readonly EncodedPending[],
  created: SegmentFile<Partition>[],
): Promise<WrittenBlock[]> {
  const inFiles = placeBlocks(blocks, state.settings);
  const written: WrittenBlock[] = [];
  for (const own of inFiles) {
    const chunks = own.flatMap((one) => one.chunks);
    const file = state.storage.segments.create(totalBytes(chunks));
    created.push(file);
    let offset = 0;
    for (const one of own) {
      written.push(placed(one, file.number, offset));
      offset += storedBytesOf(one.format);
    }
    await reserve.free(file.bytes + state.settings.pageBytes);
    // @mutation commit-before-file-is-flushed
    await files.create(segmentName(file.number), chunks);
  }
  // @mutation file-names-not-flushed
  if (inFiles.length > 0) await files.flushNames();
  return written;
}

function placed(
  { partition, block, format, chunks }: EncodedPending,
  file: number,
  offset: number,
): WrittenBlock {
  const { encoding, bytes, checksum, summary, eventTimes } = format;
  const stored = { file, offset, encoding, bytes, checksum, summary, eventTimes };
  return { partition, block, format, chunks, stored };
}

async function commitRows(
  { runtime, state, reserve }: CheckpointOptions,
  frozen: FrozenRows,
  written: readonly WrittenBlock[],
): Promise<void> {
  const changes: RowChange[] = [];
  for (const source of [frozen.changes(new Set(written.map(({ block }) => block))), changesOfBlocks(written)])
    for (const change of source) if (changes.push(change) % TURN_ROWS === 0) await runtime.nextIteration();
  const { database } = state.tables;
  for (const commit of reserve.admits(0) ? [changes] : withTrimmedKeysFirst(state, changes)) {
    const bytes = commit.reduce((sum, { key, value }) => sum + (value ? key.length + value.length : 0), 0);
    // The free pages of the file may be too scattered for a large value.
    await reserve.free(Math.max(2 * bytes, growthOf({ rows: commit.length, bytes }, database.pageUse())));
    await database.commit(commit);
  }
}

/** Yields the rows of the written blocks. They replace the frozen rows, which do not have the new locations. */
function* changesOfBlocks(written: readonly WrittenBlock[]): Generator<RowChange> {
  for (const { partition, block, stored, chunks } of written) {
    yield* partition.blocks.changesOf(block.id, storedAt(block, stored));
    if (stored.file === IN_DATABASE) yield* partition.contents.changesOf(block.id, Buffer.concat(chunks));
  }
}

/** Switches to a block's new location. Its row may have changed or gone during the checkpoint. */
function adopt({ storage }: StoreState, { partition, block, stored }: WrittenBlock): void {
  const { blocks } = partition;
  storage.release(partition, block);
  storage.register(partition, storedAt(block, stored));
  // @mutation moved-block-keeps-old-location
  if (blocks.isChanged(block.id)) {
    if (blocks.get(block.id) === undefined) storage.release(partition, storedAt(block, stored));
    else blocks.edit(block.id).stored = stored;
  }
}

/**
 * Deletes dead segment files, unless a backup is copying them. A file that cannot be deleted now, as on Windows while
 * another program has it open, is tried again later.
 */
async function deleteFiles(
  { files, state }: CheckpointOptions,
  dead: readonly SegmentFile<Partition>[],
): Promise<void> {
  for (const file of dead)
    if (!state.storage.segments.isHeld())
      await files.remove(segmentName(file.number)).then(
        () => state.storage.segments.forget(file),
        () => {},
      );
}

// Splits a checkpoint's commit when disk space is short. The put keys of trimmed records may be spread over their whole
// table, so deleting them in one commit can need as much free space as the table takes. They can be deleted ahead of
// the checkpoint instead, in small commits that reuse each other's pages: the trim is in the journal, so a replay
// removes the records whether or not it finds their keys.

/** Divides the changes of a checkpoint into commits. Only the last one has to be atomic. */
function withTrimmedKeysFirst(state: StoreState, changes: readonly RowChange[]): RowChange[][] {
  // Do not split during a backup, which may have copied the journal before the trim was in it.
  if (state.storage.segments.isHeld()) return [[...changes]];
  const trimmed: RowChange[] = [];
  const others: RowChange[] = [];
  for (const change of changes) (deletesTrimmedKey(state, change) ? trimmed : others).push(change);
  trimmed.sort((a, b) => a.key.compare(b.key));
  const rows = rowsFitting(state.settings.checkpointBytes / 2, state.tables.database.pageUse());
  return [...inParts(trimmed, rows, () => 1), others];
}

function deletesTrimmedKey(
  { tables, partitionsById }: StoreState,
  { table, key, value }: RowChange,
): boolean {
  if (value !== undefined || !PUT_ROWS.table.copies.includes(table)) return false;
  const stored = tables.database.get(table, key);
  const intact = stored && PUT_ROWS.table.unseal(key, stored);
  // A partition is forgotten or packed only after all its records were trimmed.
  const { trimmedTo = Number.POSITIVE_INFINITY } = partitionsById.get(scopeOf(key))?.row ?? {};
  return intact !== undefined && PUT_ROWS.values.decode(intact).counter <= trimmedTo;
}
