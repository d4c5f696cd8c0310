/** Executes a journaled command, for the first time or in a replay. */

import { KEY_BYTES, TAG_BYTES } from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { ORDINALS } from '../blocks/block.ts';
import { type HashedFrames, longLived } from '../blocks/frames.ts';
import { higherKey } from '../indexes/append-index.ts';
import { findRecord } from '../indexes/find-records.ts';
import { rowName } from '../indexes/metadata.ts';
import type { StoreRow, StoreState } from '../indexes/store-state.ts';
import type { Command, CommandGroup, DecodedCommand, StoreCounters } from '../journal/commands.ts';
import type { Rows } from '../tables/rows.ts';
import { type Applied, applyRecords } from './apply-records.ts';
import { purgePartition, raiseFence } from './purges.ts';
import { recountStale } from './recount.ts';
import { removeRecords } from './remove-records.ts';
import { adoptRetried, cleanStep, discardPartition, trimPartition } from './trims.ts';

export interface HashedCommand extends DecodedCommand {
  readonly frames: HashedFrames;
}

/**
 * The result of a command: `Applied` for a write, and otherwise whether the command was accepted, which matters for a
 * fence.
 */
export type Outcome = Applied | boolean;

const NO_TAGS = new Uint8Array(0);

/** Adds the record hashes to a command. It changes nothing, so it can run while the journal is flushed. */
export function hashCommand(
  state: StoreState,
  { command, frames: { bytes, ends }, shipped }: DecodedCommand,
): HashedCommand {
  if (command.kind !== 'apply' || ends.length === 0)
    return { command, frames: { bytes, ends, tags: NO_TAGS } };
  if (command.tags !== undefined) return { command, frames: { bytes, ends, tags: command.tags } };
  const { groups } = command;
  const [keys, groupEnds] = [new Uint8Array(groups.length * KEY_BYTES), new Uint32Array(groups.length)];
  for (let i = 0; i < groups.length; i++) {
    const [partition, to] = groups[i] as CommandGroup;
    keys.set(state.partitions.get(partition)?.tagKey ?? state.tagKeyOf(partition), i * KEY_BYTES);
    groupEnds[i] = to;
  }
  const tags = longLived(ends.length * TAG_BYTES);
  state.kernel.groupTags(keys, groupEnds, bytes, ends, tags);
  return { command, frames: { bytes, ends, tags }, shipped };
}

/** Applies a command to the in-memory state. If this throws, the state may be half changed and must not be used. */
export function execute(state: StoreState, { command, frames, shipped }: HashedCommand): Outcome {
  if (isCounted(command)) state.row.changes++;
  switch (command.kind) {
    case 'apply':
      return applyRecords(state, command, { frames, shipped });
    case 'putHint':
      state.hints.put(command.hint);
      return true;
    case 'deleteHints':
      for (const hint of command.hints) state.hints.delete(hint);
      return true;
    case 'documents': {
      const rows: Rows<string, unknown> = state.documents[command.of];
      for (const [name, value] of command.entries)
        if (value === null) rows.delete(rowName(name));
        else rows.set(rowName(name), value);
      return true;
    }
    case 'clean': {
      const partition = state.partitionsById.get(command.partitionId);
      if (partition !== undefined) cleanStep(state, partition);
      return true;
    }
    case 'restoreCounters':
      restoreCounters(state.row, command);
      return true;
    case 'renew':
      // A fence promises that the store has every write below it, which only the store that has set it can know.
      for (const { row } of state.partitions.values()) state.change(row.name).row.fencedTo = row.purgedTo;
      state.row.storeId = command.storeId;
      return true;
    default:
      return changePartition(state, command);
  }
}

/**
 * Whether a command advances the store's change count. Bookkeeping does not: nodes store each other's counts, so two
 * idle nodes would advance them forever.
 */
function isCounted(command: Command): boolean {
  if (command.kind !== 'documents') return command.kind !== 'clean' && command.kind !== 'renew';
  return command.of !== 'history' && command.of !== 'corrupt';
}

function restoreCounters(
  row: StoreRow,
  { lastArrival, changes, nextHint, partitionChangedMs }: StoreCounters,
): void {
  const end = (lastArrival + 1) * ORDINALS;
  Object.assign(row, { changes, nextHint, partitionChangedMs });
  row.nextPosition = Math.max(row.nextPosition, end);
  row.lastPosition = Math.max(row.lastPosition, end - 1);
}

function changePartition(state: StoreState, command: Extract<Command, { partition: string }>): boolean {
  const { purgedTo = 0, trimmedTo = 0 } = state.partitions.get(command.partition)?.row ?? {};
  if (command.kind === 'fence' && (command.purgedTo ?? purgedTo) !== purgedTo) return false;
  if (command.kind === 'trim' && command.counter <= trimmedTo && command.retried.length === 0) return false;
  const partition = state.change(command.partition);
  state.row.partitionChangedMs = command.atMs ?? state.row.partitionChangedMs;
  switch (command.kind) {
    case 'restorePartition':
      partition.row.head = Math.max(partition.row.head, command.head);
      partition.row.purgedTo = command.purgedTo;
      raiseFence(partition, command.fencedTo);
      trimPartition(state, partition, command.trimmedTo);
      adoptRetried(state, partition, command.retried);
      break;
    case 'trim':
      trimPartition(state, partition, command.counter);
      adoptRetried(state, partition, command.retried);
      break;
    case 'fence':
      raiseFence(partition, command.counter);
      break;
    case 'purge':
      purgePartition(partition, command.counter);
      break;
    case 'remove':
      for (const version of command.versions) {
        const record = findRecord(partition, version);
        if (record !== undefined) removeRecords(partition, [record]);
      }
      break;
    case 'discard':
      discardPartition(state, partition);
      break;
    case 'forgetKeys': {
      const { trimmedKeys } = partition.row;
      trimmedKeys.forgottenTo = higherKey(
        trimmedKeys.forgottenTo,
        textOfKey(command.upTo, 1, command.upTo.length),
      );
    }
  }
  recountStale(state, partition);
  return true;
}
