/**
 * Opens the real block store for a simulated node. Each of its commands is repeated on the disk's MemoryStore, which
 * the checks read.
 */

import { frameVersion, itemsOf } from '@mendlog/core';
import type { BlockStore, DecodedCommand } from '@mendlog/storage/engine';
import type { BlockVolume } from '../storage/block-volume.ts';
import { groupsOf, mirrorCommand } from '../storage/mirror-command.ts';
import type { SimProcess } from '../world/process.ts';
import type { World } from '../world/world.ts';
import { type Disk, recordName } from './disk.ts';
import type { StoreObserver } from './store.ts';

interface NodeContext {
  readonly world: World;
  readonly disk: Disk;
  readonly process: SimProcess;
  readonly observer: StoreObserver;
}

export function openMirrored(volume: BlockVolume, context: NodeContext): BlockStore {
  const { world, disk, process } = context;
  return volume.open({
    process,
    condition: disk,
    store: disk.storeOptions,
    // Cluster simulations never corrupt the journal, so an invalid last commit is a torn write and not a loss.
    hasPeers: false,
    onLoss: (what) => world.violated('I22', `${process.host}: ${what}`),
    onCommand: (command) => follow(context, command),
  });
}

function follow({ disk, process, observer }: NodeContext, decoded: DecodedCommand): void {
  const { command } = decoded;
  const wasInSync = disk.isInSync;
  disk.meta.changes++;
  if ('partition' in command) disk.meta.partitionChangedMs = process.wallMs();
  if (command.kind === 'discard') observer.discarded(disk, command.partition);
  const onRemoved =
    command.kind === 'purge' || command.kind === 'remove'
      ? observer.removing(disk, command.partition)
      : undefined;
  mirrorCommand(disk, decoded);
  onRemoved?.();
  if (command.kind === 'apply') {
    const groups = groupsOf(decoded);
    for (const group of groups)
      for (const frame of itemsOf(group))
        disk.corrupt.delete(recordName({ partition: group.partition, version: frameVersion(frame) }));
    observer.stored(disk, groups);
  }
  if (command.kind === 'documents' && command.of === 'catalog') observer.catalogStored(disk);
  if (!wasInSync && disk.isInSync) observer.inSyncStored(disk);
  disk.announceWrite();
}
