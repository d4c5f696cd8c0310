/**
 * Ships files. While one batch is in flight the next is read, and it is sent only after the first one's positions
 * are saved. During an outage the files are the buffer, and scans keep track of their rotations.
 */
import { setTimeout as delay, setImmediate as nextIteration } from 'node:timers/promises';
import { MendlogError } from '@mendlog/core';
import { expandPath } from '../../common/expand-path.js';
import { counted } from '../../terminal/format-numbers.js';
import type { BatchWriter } from '../batch-writer.js';
import { warn } from '../messages.js';
import { type Batch, BatchReader } from './batch-reader.js';
import { FileTracker } from './file-tracker.js';
import type { ReadOptions } from './followed-file.js';
import { matchingPaths } from './list-files.js';
import { StateDirectory } from './state-directory.js';

export interface FileOptions extends ReadOptions {
  readonly partition: string;
  readonly patterns: readonly string[];
  readonly state?: string;
}

interface FileReport {
  readonly isClean: boolean;
  readonly possibleLosses: number;
}

const SCAN_MS = 250;
/** Slow scans are spaced out to take a tenth of the time, up to this pause. */
const SCAN_MS_MAX = 2000;

export async function shipFiles(
  options: FileOptions,
  writer: BatchWriter,
  signal: AbortSignal,
): Promise<FileReport> {
  if (!options.state)
    throw new MendlogError(
      'BAD_CONFIG',
      '--state is missing: give a directory in which to save the positions',
    );
  const patterns = options.patterns.map((pattern) => expandPath(pattern));
  using directory = new StateDirectory(expandPath(options.state), options.partition);
  using tracker = new FileTracker(patterns, directory.load(), signal);
  for (const pattern of patterns)
    if (matchingPaths([pattern]).size === 0) warn(`no file matches ${pattern} yet`);

  let scanAtMs = 0;
  const scanIfDue = async (): Promise<void> => {
    const beganMs = performance.now();
    if (beganMs < scanAtMs || signal.aborted) return;
    await tracker.scan();
    const nowMs = performance.now();
    scanAtMs = nowMs + Math.min(Math.max(SCAN_MS, 10 * (nowMs - beganMs)), SCAN_MS_MAX);
    directory.save(tracker.state);
  };
  await scanIfDue();
  if (
    options.once &&
    !signal.aborted &&
    tracker.files.length + tracker.possibleLosses + tracker.skipped === 0
  )
    throw new MendlogError('NOT_FOUND', `there is no file to ship at ${patterns.join(', ')}`);
  warn(`following ${counted(tracker.files.length, 'file')}`);

  const reader = new BatchReader(options);
  // The first batch is empty, so that a wrong address or token is reported before there is a line to send.
  let batch: Batch = { values: [], ends: new Map() };
  for (;;) {
    const write = new PendingWrite(writer.write(batch.values, () => signal.aborted));
    await nextIteration();
    const next = await reader.read(tracker.files);
    while (!(await write.settlesWithin(SCAN_MS))) await scanIfDue();
    if (!(await write.isAcknowledged)) break;
    for (const [file, offset] of batch.ends) file.acknowledge(offset);
    if (batch.ends.size > 0) directory.save(tracker.state);
    batch = next;
    if (batch.ends.size === 0) {
      if (
        options.once &&
        tracker.files.every((file) => !file.needsCopy && (file.isUnreadable || !file.hasUnread))
      )
        break;
      await delay(SCAN_MS);
    }
    await scanIfDue();
  }

  const { possibleLosses, skipped, files } = tracker;
  if (writer.inDoubt > 0)
    warn(
      `stopped before ${counted(writer.inDoubt, 'record')} could be acknowledged; the next start may repeat them`,
    );
  const isIncomplete =
    signal.aborted || possibleLosses + skipped > 0 || files.some((file) => file.isUnreadable);
  return { isClean: writer.inDoubt === 0 && !(options.once && isIncomplete), possibleLosses };
}

/** Promise.race() would keep a reaction for every wait, and an outage can take days. */
class PendingWrite {
  readonly isAcknowledged: Promise<boolean>;
  readonly #settled = new AbortController();

  constructor(isAcknowledged: Promise<boolean>) {
    this.isAcknowledged = isAcknowledged;
    const settle = (): void => this.#settled.abort();
    isAcknowledged.then(settle, settle);
  }

  settlesWithin(ms: number): Promise<boolean> {
    return delay(ms, false, { signal: this.#settled.signal }).catch(() => true);
  }
}
