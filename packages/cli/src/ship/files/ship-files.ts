/**
 * Ships files. While one batch is in flight the next is read, and it is sent only after the first one's positions
 * are saved. During an outage the files are the buffer, and scans keep track of their rotations.
 */

import { setTimeout as delay, setImmediate as nextIteration } from 'node:timers/promises';
import { MendlogError } from '@mendlog/core';
import { expandPath } from '../../common/expand-path.ts';
import { counted } from '../../terminal/format-numbers.ts';
import { warn } from '../../terminal/standard-error.ts';
import type { BatchWriter } from '../batch-writer.ts';
import { warnRarely } from '../messages.ts';
import { type BatchOptions, type BatchPart, BatchReader } from './batch-reader.ts';
import { Checkpoints } from './checkpoints.ts';
import { FileTracker } from './file-tracker.ts';
import { matchPatterns } from './match-patterns.ts';
import { collisionIn } from './partition-names.ts';
import { StateDirectory } from './state-directory.ts';
import { Unreadable } from './unreadable.ts';

export interface FileOptions extends BatchOptions {
  readonly patterns: readonly string[];
  readonly state?: string;
}

interface FileReport {
  readonly isClean: boolean;
  readonly possibleLosses: number;
}

const SCAN_MS = 250;
/** The longest pause between scans. Up to this limit, slow scans are spaced out to take a tenth of the time. */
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
    if (matchPatterns([pattern], new Unreadable()).names.size === 0) warn(`no file matches ${pattern} yet`);

  const checkpoints = new Checkpoints(directory, tracker);
  let scanAtMs = 0;
  const scanIfDue = async (): Promise<void> => {
    const beganMs = performance.now();
    if (beganMs < scanAtMs || signal.aborted) return;
    await tracker.scan();
    const collision = collisionIn(options.partition, tracker.followed);
    if (collision !== undefined) warnRarely(collision, 'collision');
    const nowMs = performance.now();
    scanAtMs = nowMs + Math.min(Math.max(SCAN_MS, 10 * (nowMs - beganMs)), SCAN_MS_MAX);
    checkpoints.save();
  };
  await scanIfDue();
  const found = tracker.generations.filter(({ source }) => source !== undefined).length;
  if (options.once && !signal.aborted && found === 0 && tracker.isCaughtUp && !tracker.isIncomplete)
    throw new MendlogError('NOT_FOUND', `there is no file to ship at ${patterns.join(', ')}`);
  warn(`following ${counted(found, 'file')}`);

  const reader = new BatchReader(options);
  // The first batch is empty, so that a wrong address or token is reported before there is a line to send.
  const nothing: BatchPart = { partition: options.partition, values: [], ends: new Map() };
  for (let batch = [nothing]; ;) {
    const settled = new AbortController();
    const writes = Promise.allSettled(
      batch.map(({ values, partition }) => writer.write(values, () => signal.aborted, partition)),
    ).finally(() => settled.abort());
    await nextIteration();
    const next = await reader.read(tracker.generations);
    const isLast = options.once && next.length === 0 && tracker.isCaughtUp;
    // Promise.race() would leak a handler for every wait, and an outage can take days.
    const isStillPending = () => delay(SCAN_MS, true, { signal: settled.signal }).catch(() => false);
    while (await isStillPending()) if (!isLast) await scanIfDue();
    const outcomes = await writes;
    const isStored = outcomes.map((outcome) => outcome.status === 'fulfilled' && outcome.value);
    checkpoints.acknowledge(batch.filter((_, i) => isStored[i]));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    if (batch[0] === nothing && isStored[0] && (await writer.lacksAll(directory.recent)))
      throw new MendlogError(
        'BAD_CONFIG',
        `${options.state} records lines that went to ${directory.recent[0]}, which this cluster does not have; ` +
          'use another --state to ship the files again, or create that partition to ship only new lines',
      );
    if (isLast || isStored.includes(false)) break;
    // A copy, because `nothing` itself marks the first batch.
    batch = next.length > 0 ? next : [{ ...nothing }];
    if (next.length === 0) await delay(SCAN_MS);
    await scanIfDue();
  }
  checkpoints.save();

  const { possibleLosses } = tracker;
  if (writer.inDoubt > 0)
    warn(
      `stopped before ${counted(writer.inDoubt, 'record')} could be acknowledged; the next start may repeat them`,
    );
  const isIncomplete = signal.aborted || tracker.isIncomplete;
  return { isClean: writer.inDoubt === 0 && !(options.once && isIncomplete), possibleLosses };
}
