/** Repeats a block store's command on a MemoryStore, which then has to hold the same. */

import { type ApplyResult, formatVersion, itemsOf, type PackedGroup, packItems } from '@mendlog/core';
import type { VoteNote } from '@mendlog/core/repair';
import type { MemoryDisk, MemoryStore } from '@mendlog/engine/memory-store';
import type { DecodedCommand } from '@mendlog/storage/engine';

export interface Mirror {
  readonly contents: MemoryDisk;
  readonly flushed: MemoryStore;
}

export function groupsOf({ command, frames }: DecodedCommand): PackedGroup[] {
  if (command.kind !== 'apply') return [];
  const items = [...itemsOf({ partition: '', ...frames })];
  return command.groups.map(([partition, to], i) =>
    packItems(partition, items.slice(command.groups[i - 1]?.[1] ?? 0, to)),
  );
}

/**
 * Applies a block store's command to the mirror. Nothing is awaited, because the methods of a MemoryStore take effect
 * before they return.
 */
export function mirrorCommand(
  { contents, flushed }: Mirror,
  decoded: DecodedCommand,
): ApplyResult | undefined {
  const { command } = decoded;
  switch (command.kind) {
    case 'apply': {
      const adopting = new Map(command.groups.map(([partition, , counter]) => [partition, counter]));
      return flushed.applyNow(groupsOf(decoded), command.hints, command.source, adopting);
    }
    case 'trim':
      return void flushed.trim(command.partition, command.counter, command.retried);
    case 'fence':
      return void flushed.fence(
        command.partition,
        command.counter,
        command.purgedTo ?? flushed.purgedTo(command.partition),
      );
    case 'purge':
      return void flushed.purge(command.partition, command.counter);
    case 'remove':
      void flushed.purge(command.partition, 0);
      for (const version of command.versions)
        contents.partitions.get(command.partition)?.records.delete(formatVersion(version));
      return undefined;
    case 'discard':
      return void flushed.handover.discard(command.partition);
    case 'forgetKeys':
      return void flushed.handover.forgetKeys(command.partition, command.upTo);
    case 'putHint':
      return void flushed.putHint(command.hint);
    case 'deleteHints':
      return void flushed.deleteHints(
        contents.hints.filter(({ sequence }) => command.hints.some((one) => one.sequence === sequence)),
      );
    case 'restorePartition':
    case 'restoreCounters':
      throw new TypeError('a simulated store is never migrated');
    case 'clean':
      return undefined;
    case 'renew':
      for (const partition of contents.partitions.values()) partition.fencedTo = partition.purgedTo;
      return undefined;
    case 'documents':
      for (const [name, value] of command.entries) {
        if (command.of === 'votes') contents.voteNote = value as VoteNote;
        if (command.of !== 'jobs' && command.of !== 'catalog') continue;
        const table: Map<string, unknown> = contents[command.of];
        if (value === null) table.delete(name);
        else table.set(name, value);
      }
      return undefined;
  }
}
