/**
 * Replays the journal of a damaged store into another store. The journal also holds writes that the damaged store
 * rejected, for example at a fence.
 */

import { frameVersion, itemsOf, type Version } from '@mendlog/core';
import type { BlockStore } from '../engine/block-store.ts';
import { type DecodedCommand, decodeCommands } from '../engine/journal/commands.ts';
import type { JournalCommit } from '../engine/journal/journal-format.ts';

interface Replay {
  readonly target: BlockStore;
  /**
   * Whether the target has the watermarks that the damaged store had before these commits. If not, fences and purges
   * are skipped, since they could remove live records.
   */
  readonly isExact: boolean;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Replays the commits into the target. Records for which the journal has only a placeholder are left out. Returns how
 * many those are, by partition.
 */
export async function replayJournal(
  commits: readonly JournalCommit[],
  replay: Replay,
): Promise<Map<string, number>> {
  const { target, signal } = replay;
  const batches = commits.map(({ commands }) => decodeCommands(commands));
  for (const batch of batches) {
    signal?.throwIfAborted();
    await Promise.all(batch.map((command) => repeat(command, replay)));
  }
  const lost = new Map<string, number>();
  for (const [partition, all] of batches.flat().flatMap(placeholdersIn)) {
    const records = (): number => target.summary(partition)?.records ?? 0;
    await target.cleaned();
    const before = records();
    const versions = all.filter((version) => target.readVersions(partition, [version], 1).length === 0);
    await target.run({ kind: 'remove', partition, versions });
    if (records() < before) lost.set(partition, (lost.get(partition) ?? 0) + before - records());
  }
  return lost;
}

async function repeat({ command, frames }: DecodedCommand, { target, isExact }: Replay): Promise<void> {
  switch (command.kind) {
    case 'apply': {
      const { kind, groups, source, tags } = command;
      return await target.run({ kind, groups, source, hints: [], repairs: [], ...(tags && { tags }) }, [
        frames,
      ]);
    }
    case 'trim':
    case 'discard':
    case 'remove':
      return await target.run(command);
    case 'renew':
      return await target.run({ kind: 'renew', storeId: target.storeId });
    case 'fence':
    case 'purge':
      if (isExact) await target.run(command);
  }
}

function placeholdersIn({ command, frames }: DecodedCommand): [partition: string, versions: Version[]][] {
  if (command.kind !== 'apply' || command.tags === undefined) return [];
  const all = Array.from(itemsOf({ partition: '', ...frames }), (frame) => frameVersion(frame));
  return command.groups.map(([name, to], i) => [name, all.slice(command.groups[i - 1]?.[1], to)]);
}
