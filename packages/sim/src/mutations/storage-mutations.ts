/** Bugs planted in the block store: in the order of flushes, in replay, compaction and deletion. */

import type { Mutation } from './mutation.js';

const BUGS: readonly Pick<Mutation, 'name' | 'breaks' | 'change'>[] = [
  {
    name: 'checkpoint-sees-later-changes',
    breaks: 'a checkpoint writes changes that came after its journal position',
    change: { condition: 'false' },
  },
  {
    name: 'failed-checkpoint-forgets-rows',
    breaks: 'the rows of a failed checkpoint are not written again',
    change: { condition: 'true' },
  },
  {
    name: 'journal-reused-before-checkpoint',
    breaks: 'the journal is reused before its checkpoint is durable',
    change: { value: '((journal.checkpointed = sequence), $&)' },
  },
  {
    name: 'commit-before-file-is-flushed',
    breaks: 'a checkpoint commits before its files are flushed',
    change: { statement: 'void files.create(segmentName(file.number), chunks).catch(() => {})' },
  },
  {
    name: 'shrink-misses-commits',
    breaks: 'the copy that replaces the database lacks the updates made meanwhile',
    change: { statement: 'void changes' },
  },
  {
    name: 'shrink-refuses-writes',
    breaks: 'a shrink keeps the disk space that a write needs',
    change: { statement: 'void state' },
  },
  {
    name: 'file-names-not-flushed',
    breaks: 'a checkpoint does not flush the names of its files',
    change: { condition: 'false' },
  },
  {
    name: 'files-deleted-before-commit',
    breaks: 'dead files are deleted before the commit that drops their blocks',
    change: { statement: 'await deleteFiles(options, dead); $&' },
  },
  {
    name: 'files-of-doubtful-commit-deleted',
    breaks: 'the files of a commit that a crash may revive are deleted',
    change: { condition: 'true' },
  },
  {
    name: 'unreadable-file-deleted',
    breaks: 'compaction deletes a file that it could not read',
    change: { condition: 'false' },
  },
  {
    name: 'moved-block-keeps-old-location',
    breaks: 'a block that changes during a checkpoint keeps its old location',
    change: { condition: 'false' },
  },
  {
    name: 'rewrite-shifts-positions',
    breaks: 'compaction renumbers records',
    change: { value: '({ ...$&, position: id + i })' },
  },
  {
    name: 'replay-repeats-checkpointed-commits',
    breaks: 'a replay repeats commits that the checkpoint includes',
    change: { condition: 'false' },
  },
  {
    name: 'replay-takes-torn-commit',
    breaks: 'a replay takes a commit without verifying it',
    change: { condition: 'true' },
  },
  {
    name: 'replayed-commit-not-flushed',
    breaks: 'a replayed commit stays in the page cache',
    change: { condition: '!isWhole' },
  },
  {
    name: 'journal-gap-unnoticed',
    breaks: 'a corrupt commit in the middle of the journal is skipped silently',
    change: { value: 'false' },
  },
  {
    name: 'failed-commit-not-erased',
    breaks: 'a refused commit stays in the journal',
    change: { statement: '' },
  },
  {
    name: 'block-not-verified',
    breaks: 'a block is decoded without its checksum',
    change: { value: 'true' },
  },
  {
    name: 'raw-record-not-verified',
    breaks: 'a single record is read without its hash',
    change: { value: 'bytes' },
  },
  {
    name: 'run-skips-key-check',
    breaks: 'a run of retried appends is stored beside the first attempts',
    change: { condition: 'false' },
  },
  {
    name: 'interrupted-rebuild-not-resumed',
    breaks: 'a half-rebuilt index is used',
    change: { condition: 'corrupt.length > 0' },
  },
  {
    name: 'rebuild-denies-trimmed-keys',
    breaks: 'a rebuilt index reports trimmed keys as never used',
    change: { statement: '' },
  },
];

export const STORAGE_MUTATIONS: readonly Mutation[] = BUGS.map((bug) => ({
  ...bug,
  simulation: 'storage',
  invariants: ['I22', 'I8'],
}));
