/**
 * Removes the bytes of everything that was deleted, overwritten, trimmed or erased, while commands continue.
 *
 *   finish trims --> rewrite blocks with dead records --> compact files with dead blocks --> copy the database
 *                --> zero both journal files
 *
 * Each step fixes its list of work when it begins, so later removals cannot prolong it. All but the last are ordinary
 * maintenance without its thresholds. So a crash at any point leaves a valid store, and the next wipe starts over with
 * less to do.
 */
import { MendlogError, type WipeProgress } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { segmentName } from '../blocks/segment-files.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { Journal } from '../journal/journal.ts';
import type { Files } from '../ports/files.ts';
import type { Checkpointer } from './checkpointer.ts';

interface WipeParts {
  readonly runtime: Runtime;
  readonly files: Files;
  readonly state: StoreState;
  readonly journal: Journal;
  readonly checkpointer: Checkpointer;
  /** Commits a command that changes nothing, after those that are waiting. */
  readonly commit: () => Promise<unknown>;
  /** Reports progress. Throws to abort the wipe. */
  readonly report: (progress: WipeProgress) => void;
}

/** A stored block with dead records. A rewrite keeps its ID, and changes its checksum. */
interface DirtyBlock {
  readonly partition: Partition;
  readonly id: number;
  readonly checksum: number;
}

const TRIM_POLL_MS = 50;
/** The block rows to examine before yielding to the event loop. */
const TURN_BLOCKS = 512;
/** The wipe gives up after this many consecutive checkpoints that remove none of its files. */
const STALLS_MAX = 4;

export async function wipeStore(parts: WipeParts): Promise<void> {
  await parts.commit();
  // @mutation wipe-skips-trims
  await finishTrims(parts);
  // @mutation wipe-skips-blocks
  await rewriteBlocks(parts);
  // @mutation wipe-skips-files
  await compactFiles(parts);
  // @mutation wipe-skips-database
  await copyDatabase(parts);
  // @mutation wipe-skips-journal
  await zeroJournal(parts);
  // @mutation wipe-not-flushed
  await parts.files.flushNames();
  parts.report({ step: 'journal', left: 0 });
}

async function finishTrims({ runtime, state, report }: WipeParts): Promise<void> {
  const trims = Array.from(state.uncleaned, (partition) => ({ partition, to: partition.row.trimmedTo }));
  for (;;) {
    const { length: left } = trims.filter(
      ({ partition, to }) =>
        state.uncleaned.has(partition) && (partition.row.isDiscarded || partition.row.cleanedTo < to),
    );
    report({ step: 'trims', left });
    if (left === 0) return;
    await runtime.pause(TRIM_POLL_MS);
  }
}

async function rewriteBlocks(parts: WipeParts): Promise<void> {
  const { state, checkpointer, report } = parts;
  const { toRewrite } = state.storage;
  await checkpointer.runFresh();
  let dirty = (await dirtyBlocks(parts)).filter(isUnchanged);
  for (const { partition, id } of dirty) toRewrite.set(id, partition);
  while (dirty.length > 0) {
    report({ step: 'blocks', left: dirty.length });
    checkpointer.isGentle = true;
    await checkpointer.run().finally(() => {
      checkpointer.isGentle = false;
    });
    dirty = dirty.filter(isUnchanged);
    const skipped = dirty.find(({ id }) => !toRewrite.has(id));
    if (skipped !== undefined) throw corrupt('a block', [skipped.partition]);
    if (dirty.length > 0 && !checkpointer.canCompact) throw tooLittleSpace();
  }
}

async function dirtyBlocks({ runtime, state, report }: WipeParts): Promise<DirtyBlock[]> {
  const dirty: DirtyBlock[] = [];
  let examined = 0;
  for (const partition of [...state.partitionsById.values()])
    for (const { id } of [...partition.extents()]) {
      const { deadRecords = 0, stored } = partition.blocks.get(id) ?? {};
      if (deadRecords > 0 && stored !== undefined) dirty.push({ partition, id, checksum: stored.checksum });
      if (++examined % TURN_BLOCKS > 0) continue;
      await runtime.nextIteration();
      report({ step: 'blocks', left: dirty.length });
    }
  return dirty;
}

function isUnchanged({ partition, id, checksum }: DirtyBlock): boolean {
  return partition.blocks.get(id)?.stored?.checksum === checksum;
}

async function compactFiles({ state, checkpointer, report }: WipeParts): Promise<void> {
  const { segments } = state.storage;
  await checkpointer.runFresh();
  segments.markForWipe();
  for (let [files, stalls] = [segments.toWipe(), 0]; files[0] !== undefined;) {
    report({ step: 'files', left: files.length });
    if (segments.isHeld())
      throw new MendlogError('OVERLOADED', 'a backup of the node is reading its files: wait for it to end');
    if (stalls === STALLS_MAX) {
      const { number, blocks, isUnreadable, bytes, bytesMin } = files[0];
      if (blocks.size === 0)
        throw new MendlogError(
          'DISK_FAILED',
          `${segmentName(number)} cannot be deleted: check the disk, and the permissions of its directory`,
        );
      throw isUnreadable || bytes < bytesMin
        ? corrupt(segmentName(number), [...blocks.values()])
        : tooLittleSpace();
    }
    await checkpointer.run();
    const left = segments.toWipe();
    [files, stalls] = [left, left.length < files.length ? 0 : stalls + 1];
  }
}

async function copyDatabase({ state, report }: WipeParts): Promise<void> {
  const { database } = state.tables;
  report({ step: 'index', left: 1 });
  if (database.dropFreePages === undefined)
    throw new MendlogError('BAD_CONFIG', 'the database cannot be copied');
  await database.dropFreePages();
}

async function zeroJournal({ journal, checkpointer, commit, report }: WipeParts): Promise<void> {
  using _zeroing = await journal.beginZeroing();
  while (journal.filesToZero > 0) {
    report({ step: 'journal', left: journal.filesToZero });
    if (journal.needsCheckpoint) await checkpointer.run();
    await commit();
  }
}

/** The error for a block or file that cannot be read. It names one of the owners, if possible one with known damage. */
function corrupt(what: string, owners: readonly Partition[]): MendlogError {
  const name = (owners.find((owner) => !owner.corrupt.isEmpty) ?? owners[0])?.row.name;
  return new MendlogError(
    'LOG_DAMAGED',
    `${what} has corrupt records of ${name}, and cannot be rewritten: run "mendlog verify --deep" to repair them; if no replica has an intact copy, give them up with "mendlog erase ${name} --unreadable"`,
  );
}

function tooLittleSpace(): MendlogError {
  return new MendlogError('DISK_FULL', 'the disk has too little free space to rewrite its files: free some');
}
