/**
 * A backup's side of the protocol that makes pruning safe without locks or clocks.
 *
 *   list --> chunks --> claim --> list again --> manifest --> is the claim still there?
 *
 * 1. Backup N uses only the chunks of the manifest N - 1 and chunks of its own generation, N.
 * 2. It writes its manifest only if no other backup N had ended by the time that its claim was stored.
 *
 * A prune that sees a manifest N therefore sees the claim of every backup up to N that may yet end, and later ones use
 * only those chunks and later generations. No backup will ever use the other chunks, however late they are deleted.
 */
import { randomBytes } from 'node:crypto';
import { MendlogError } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.ts';
import { CHUNKS, ChunkWriter } from './chunks.ts';
import {
  allChunksOf,
  BACKUPS,
  backupIds,
  CLAIMS,
  formatOf,
  INCOMPLETE,
  type Manifest,
  nextId,
  numberOf,
  packManifest,
  readManifest,
} from './manifest.ts';

export interface BackupAttempt {
  readonly store: ObjectStore;
  readonly writer: ChunkWriter;
  /** The latest manifest that can be read. */
  readonly last: Manifest | undefined;
  /** Whether the chunks of `last` may be reused, which requires it to be the latest backup. */
  readonly isInherited: boolean;
  /** The warnings that go into the manifest. `save` may add to them. */
  readonly warnings: string[];
}

export interface BackupContents extends Omit<Manifest, 'format' | 'id' | 'madeAt' | 'warnings'> {
  readonly isIncomplete: boolean;
}

const ATTEMPTS_MAX = 5;

/**
 * Runs `save` to write the chunks, and then publishes the manifest. Calls `save` again if another backup ends first,
 * and rejects with OVERLOADED if that keeps happening.
 */
export async function publishBackup(
  store: ObjectStore,
  save: (attempt: BackupAttempt) => Promise<BackupContents>,
): Promise<{ readonly manifest: Manifest; readonly sentBytes: number }> {
  let sentBytes = 0;
  // Ignore a failed delete: a backup may lack that permission, and later prunes remove these files too.
  const discard = (name: string): Promise<void> => store.delete(name).catch(() => undefined);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const madeAt = new Date().toISOString();
    const ids = await backupIds(store);
    const lastId = ids.at(-1);
    const warnings: string[] = [];
    const last = await previousManifest(store, ids, warnings);
    const isInherited = last !== undefined && last.id === lastId;
    const writer = new ChunkWriter(store, {
      stored: await store.list(CHUNKS),
      generation: numberOf(lastId) + 1,
      inherited: isInherited ? allChunksOf(last) : [],
    });
    const { isIncomplete, ...contents } = await save({ store, writer, last, isInherited, warnings });
    const id = nextId(lastId, madeAt, randomBytes(2).toString('hex')) + (isIncomplete ? INCOMPLETE : '');
    const manifest = { ...contents, format: formatOf(contents.partitions), id, madeAt, warnings };
    const packed = await packManifest(manifest);
    await store.put(CLAIMS + id, packed);
    sentBytes += writer.sentBytes + packed.length;
    if (numberOf((await backupIds(store)).at(-1)) !== numberOf(lastId)) {
      await discard(CLAIMS + id);
      continue;
    }
    await store.put(BACKUPS + id, packed);
    sentBytes += packed.length;
    if ((await store.getStart(CLAIMS + id, 1)) !== undefined) return { manifest, sentBytes };
    // This process was paused for so long that its backup has been pruned already.
    await discard(BACKUPS + id);
  }
  throw new MendlogError(
    'OVERLOADED',
    `other backups to ${store.location} ended before this one ${ATTEMPTS_MAX} times: start them less often`,
  );
}

/** The latest manifest that can be read: a corrupt one must not prevent the next backup. */
async function previousManifest(
  store: ObjectStore,
  ids: readonly string[],
  warnings: string[],
): Promise<Manifest | undefined> {
  for (const id of ids.toReversed()) {
    try {
      return await readManifest(store, id);
    } catch (thrown) {
      if (!(thrown instanceof MendlogError) || thrown.code !== 'BACKUP_INVALID') throw thrown;
      warnings.push(`the previous backup was not used: ${thrown.message}`);
    }
  }
  return undefined;
}
