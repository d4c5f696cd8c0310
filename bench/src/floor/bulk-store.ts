/** The store of the bare program for bulk appends: a reused journal, then segment files. It has no index. */
import { constants, openSync, write, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { TAG_BYTES } from '@mendlog/core';
import { loadCrc32, loadKernel } from '@mendlog/merkle';
import { AT, BATCH_BYTES_MAX, BATCH_RECORDS_MAX, frameEndsOf } from './bulk-batch.ts';

/** `release` is called once the batch's buffer may be reused. */
export type BatchHandler = (batch: Buffer, release: () => void) => Promise<void>;

const JOURNAL_BYTES = 16 * 1024 ** 2;
const SEGMENT_BYTES = 4 * 1024 ** 2;
const SEGMENT_BATCHES_MAX = 32;

/** Returns a function that checksums and hashes a batch, and resolves when the journal has flushed it. */
export function openBulkStore(folder: string): BatchHandler {
  const [kernel, crc32, writeAt] = [loadKernel(), loadCrc32(), promisify(write)];
  const [key, digest] = [new Uint8Array(32).fill(7), new Int32Array(TAG_BYTES / 4)];
  const tags = new Uint8Array(TAG_BYTES * BATCH_RECORDS_MAX);
  writeFileSync(join(folder, 'journal'), Buffer.alloc(JOURNAL_BYTES + BATCH_BYTES_MAX), { flush: true });
  const journal = openSync(join(folder, 'journal'), constants.O_WRONLY | constants.O_DSYNC);
  const journaled: Parameters<BatchHandler>[] = [];
  let [offset, segments, unflushed] = [0, 0, 0];
  let [flushed, checkpointed] = [Promise.resolve(), Promise.resolve()];

  const checkpoint = async (batches: typeof journaled): Promise<void> => {
    await using segment = await open(join(folder, `segment-${segments++}`), 'w');
    await segment.writev(batches.map(([batch]) => batch));
    await segment.datasync();
    for (const [, release] of batches) release();
  };
  const flush: BatchHandler = async (batch, release) => {
    if (offset >= JOURNAL_BYTES) offset = 0;
    await writeAt(journal, batch, 0, batch.length, offset);
    offset += batch.length;
    const batches = journaled.push([batch, release]);
    if (batches * batch.length >= SEGMENT_BYTES || batches === SEGMENT_BATCHES_MAX) {
      await checkpointed;
      checkpointed = checkpoint(journaled.splice(0));
    }
    unflushed--;
  };

  return (batch, release) => {
    batch.writeUInt32LE(crc32(batch.subarray(AT.ends), 0), AT.crc);
    // An idle journal starts at once, so that the disk works during the hashing.
    flushed = unflushed++ === 0 ? flush(batch, release) : flushed.then(() => flush(batch, release));
    const ends = frameEndsOf(batch);
    const frames = batch.subarray(AT.frames, AT.frames + (ends.at(-1) ?? 0));
    kernel.tags(key, frames, ends, tags.subarray(0, TAG_BYTES * ends.length));
    const words = new Int32Array(tags.buffer, 0, digest.length * ends.length);
    for (let i = 0; i < words.length; i++) digest[i & 3] = (digest[i & 3] ?? 0) + (words[i] ?? 0);
    return flushed;
  };
}
