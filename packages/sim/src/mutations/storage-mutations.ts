/** Bugs planted in the block store: in the order of flushes, in replay, compaction and deletion. */

import { foundBy, type Mutation } from './mutation.ts';

const FINDER = { simulation: 'storage', invariants: ['I22', 'I8'] } as const;

export const STORAGE_MUTATIONS: readonly Mutation[] = foundBy(FINDER, [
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
    script: 'a compaction whose commit fails keeps the old files',
  },
  {
    name: 'files-of-doubtful-commit-deleted',
    breaks: 'the files of a commit that a crash may revive are deleted',
    change: { condition: 'true' },
    script: 'a checkpoint with an unknown outcome keeps its files',
  },
  {
    name: 'unreadable-file-deleted',
    breaks: 'compaction deletes a file that it could not read',
    change: { condition: 'false' },
    script: 'a compaction keeps a file that it cannot read',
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
    script: 'a torn commit is not replayed, and a replayed one survives a power cut',
  },
  {
    name: 'replayed-commit-not-flushed',
    breaks: 'a replayed commit stays in the page cache',
    change: { condition: '!isWhole' },
    script: 'a torn commit is not replayed, and a replayed one survives a power cut',
  },
  {
    name: 'journal-gap-unnoticed',
    breaks: 'a corrupt commit in the middle of the journal is skipped silently',
    change: { value: 'false' },
    script: 'a commit that is missing from the middle of the journal is reported',
  },
  {
    name: 'failed-commit-not-erased',
    breaks: 'a refused commit stays in the journal',
    change: { statement: '' },
    script: 'a refused commit is never replayed',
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
    script: 'a flipped bit in an uncompressed record is never returned',
  },
  {
    name: 'run-skips-key-check',
    breaks: 'a run of retried appends is stored beside the first attempts',
    change: { condition: 'false' },
  },
  {
    name: 'trimmed-key-scanned',
    breaks: 'a scan of keys returns one that a trim has left in the index',
    change: { condition: 'false' },
    script: 'a key is not listed after a trim that could not read its put',
  },
  {
    name: 'interrupted-rebuild-not-resumed',
    breaks: 'a half-rebuilt index is used',
    change: { condition: 'corrupt.length > 0' },
    script: 'a rebuild of the index resumes after a failure, and forgets no trimmed key',
  },
  {
    name: 'rebuild-denies-trimmed-keys',
    breaks: 'a rebuilt index reports trimmed keys as never used',
    change: { statement: '' },
    script: 'a rebuild of the index resumes after a failure, and forgets no trimmed key',
  },
]);
