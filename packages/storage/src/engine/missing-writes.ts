/**
 * Estimates the ID and time ranges of the writes that are missing from the journal, from the records before and after
 * the gap.
 */

import { frameCounter, frameTimeMs, itemsOf } from '@mendlog/core';
import type { LossEntry } from '@mendlog/core/repair';
import type { StoreState } from './indexes/store-state.ts';
import { decodeCommands } from './journal/commands.ts';
import type { JournalCommit } from './journal/journal-format.ts';
import type { JournalGap } from './journal/recover-journal.ts';

export type MissingWrites = Pick<LossEntry, 'cause' | 'partitions' | 'fromMs' | 'toMs'>;

/**
 * Describes the writes that may be lost in a journal gap. `state` must be the state before the replay. With peers,
 * records arrive out of order, so the ID ranges are left open.
 */
export function missingWrites(state: StoreState, gap: JournalGap, hasPeers: boolean): MissingWrites {
  const [heads, nextIds] = [new Map<string, number>(), new Map<string, number>()];
  let [fromMs, toMs] = [0, 0];
  for (const { row, blocks } of state.partitions.values()) {
    heads.set(row.name, row.head);
    for (const id of blocks.keys(row.lastPosition, 1, -1))
      fromMs = Math.max(fromMs, blocks.get(id)?.written?.toMs ?? 0);
  }
  for (const [name, frame] of recordsIn(gap.before)) {
    heads.set(name, Math.max(heads.get(name) ?? 0, frameCounter(frame)));
    fromMs = Math.max(fromMs, frameTimeMs(frame));
  }
  for (const [name, frame] of recordsIn(gap.after)) {
    if (!nextIds.has(name)) nextIds.set(name, frameCounter(frame));
    if (toMs === 0 && frameTimeMs(frame) > fromMs) toMs = frameTimeMs(frame);
  }
  const partitions = [...new Set([...heads.keys(), ...nextIds.keys()])].map((partitionId) => {
    const [fromId, nextId] = [(heads.get(partitionId) ?? 0) + 1, nextIds.get(partitionId)];
    const isBounded = !hasPeers && (nextId === undefined || nextId > fromId);
    return {
      partitionId,
      records: 0,
      fromId: isBounded ? fromId : null,
      toId: isBounded && nextId ? nextId - 1 : null,
    };
  });
  return {
    cause: gap.isOutdated ? 'outdated files' : 'damaged journal',
    partitions,
    fromMs: fromMs || null,
    toMs: hasPeers ? null : toMs || null,
  };
}

function* recordsIn(commits: readonly JournalCommit[]): Generator<[partition: string, frame: Uint8Array]> {
  for (const { command, frames } of commits.flatMap(({ commands }) => decodeCommands(commands))) {
    if (command.kind !== 'apply') continue;
    const all = [...itemsOf({ partition: '', ...frames })];
    for (const [i, [name, to]] of command.groups.entries())
      for (const frame of all.slice(command.groups[i - 1]?.[1], to)) yield [name, frame];
  }
}
