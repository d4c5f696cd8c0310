/**
 * Copies a legacy store's metadata (hints, watermarks, counters and documents) to the new store. It runs after the
 * records have been copied, and is safe to repeat.
 */

import {
  APPEND_NAMESPACE,
  compareVersions,
  encodeFrame,
  packItems,
  type StoredHintBatch,
} from '@mendlog/core';
import { higherKey } from '../engine/indexes/append-index.ts';
import type { Command } from '../engine/journal/commands.ts';
import { inParts } from '../engine/maintenance/place-blocks.ts';
import { recordKeyOf } from '../engine/reads/key-reads.ts';
import { VOTE_NOTE } from '../engine/reads/store-reads.ts';
import type { CopyContext } from './copy-records.ts';
import type { LegacyPartition } from './legacy-store.ts';

const BATCH_PARTITIONS = 256;
const BATCH_KEYS = 8192;
const BATCH_HINTS = 16;

export async function copyMetadata(context: CopyContext): Promise<void> {
  const { source, target, pace } = context;
  const { metadata } = source.log;
  const counters = {
    lastArrival: source.lastArrival,
    changes: source.lastArrival + metadata.number('changes'),
    partitionChangedMs: metadata.number('partition changed'),
    nextHint: await copyHints(context),
  };
  // Restore the counters first. copyTrimmedKeys() writes placeholder records, whose positions in the arrival order must
  // come after any position that an existing cursor may hold.
  await target.run({ kind: 'restoreCounters', ...counters });
  for (const partitions of inParts([...source.partitions.values()], BATCH_PARTITIONS, () => 1)) {
    const commands: Command[] = [];
    for (const partition of partitions)
      commands.push(...(await copyTrimmedKeys(context, partition)), watermarksOf(context, partition));
    await Promise.all(commands.map((command) => target.run(command)));
    await pace();
  }
  await target.cleaned();
  await Promise.all([
    target.putDocuments('jobs', [...metadata.rows('jobs')]),
    target.putDocuments('catalog', [...metadata.rows('catalog')]),
    target.putDocuments('notes', [...metadata.rows('layout')]),
    target.putDocuments('votes', [[VOTE_NOTE, metadata.rows('votes').get('note') ?? null]]),
    target.putDocuments(
      'history',
      (['runs', 'peers'] as const).map((name) => [name, metadata.rows(name).get('all') ?? null]),
    ),
  ]);
  // Restore the counters again, since the writes above raised the change count, by which peers detect a rollback.
  await target.run({ kind: 'restoreCounters', ...counters });
}

/** Copies the hints to the new store. Returns the next unused hint sequence number. */
async function copyHints({ source, target, pace }: CopyContext): Promise<number> {
  let next = source.log.metadata.rows<number>('counters').get('next hint') ?? 1;
  const waiting: StoredHintBatch[] = [];
  const flush = () => Promise.all(waiting.splice(0).map((hint) => target.putHint(hint)));
  for (const hint of source.log.hints()) {
    // The sequence of a corrupt hint may be that of another, whose records it must not replace.
    const sequence = hint.isDamaged === true ? next : hint.sequence;
    next = Math.max(next, sequence + 1);
    if (waiting.push({ ...hint, sequence }) >= BATCH_HINTS) await flush();
    await pace();
  }
  await flush();
  return next;
}

/**
 * Preserves the idempotency keys of a partition's trimmed appends, by storing an empty record for each, which the trim
 * watermark later removes. Returns the `forgetKeys` command, if any, that the caller must run afterwards.
 */
async function copyTrimmedKeys(
  { source, target }: CopyContext,
  partition: LegacyPartition,
): Promise<Command[]> {
  const { id, name, trimmedTo } = partition;
  const { claims = [], forgottenTo = '' } = source.index?.trimmedKeys(id) ?? {};
  const frames = claims
    .filter(({ version }) => version.counter > 0 && version.counter <= trimmedTo)
    .sort((a, b) => compareVersions(a.version, b.version))
    .map(({ version, ...append }) => encodeFrame({ version, append, timeMs: 0, value: new Uint8Array(0) }));
  for (const part of inParts(frames, BATCH_KEYS, () => 1))
    await target.restoreRecords([packItems(name, part)], {});
  const highest = higherKey(forgottenTo, partition.forgottenTo?.slice(1) ?? '');
  return highest === ''
    ? []
    : [{ kind: 'forgetKeys', partition: name, upTo: recordKeyOf(APPEND_NAMESPACE, highest) }];
}

function watermarksOf(
  { source, target }: CopyContext,
  { name, head, trimmedTo, purgedTo, fence, indexed, decidedTo }: LegacyPartition,
): Command {
  return {
    kind: 'restorePartition',
    partition: name,
    head: Math.max(head, fence.counter, decidedTo > 0 ? (indexed?.head ?? 0) : 0),
    trimmedTo,
    purgedTo,
    fencedTo: fence.storeId === target.storeId ? fence.counter : purgedTo,
    retried: source.log.metadata.rows<Uint8Array>('retried').get(name) ?? new Uint8Array(0),
  };
}
