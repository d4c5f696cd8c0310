/** Decides what a prune deletes. publish-backup.ts explains why a plan stays valid whatever happens afterwards. */
import { forEachConcurrently, isForeignFile, MendlogError } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.ts';
import { CHUNKS, readGeneration } from './chunks.ts';
import { stateOf } from './list-backups.ts';
import {
  allChunksOf,
  BACKUPS,
  backupIds,
  CLAIMS,
  INCOMPLETE,
  idsIn,
  isBackupId,
  type Manifest,
  manifestAt,
  numberOf,
} from './manifest.ts';

interface StoredChunk {
  readonly name: string;
  readonly bytes: number;
}

export interface PrunePlan {
  /** The backup that a restore uses by default. */
  readonly newest: Manifest;
  readonly kept: readonly string[];
  readonly deleted: readonly string[];
  /** The IDs of claims without a manifest that are older than all kept backups. */
  readonly abandoned: readonly string[];
  /** The partitions that only deleted backups have. */
  readonly lastCopies: readonly string[];
  readonly chunks: readonly StoredChunk[];
}

const CHUNK_NAME = /^chunks\/[0-9a-f]{64}$/;
const PARALLEL_READS = 16;

/**
 * Plans a prune, without changing anything. Resolves to undefined if a backup ended or was deleted while the manifests
 * were being read.
 */
export async function planPrune(store: ObjectStore, keep: number): Promise<PrunePlan | undefined> {
  await expectKnownNames(store);
  const ids = await backupIds(store);
  const claims = await idsIn(store, CLAIMS);
  // A claim may have become a manifest, and been pruned, between the two listings.
  if (String(await backupIds(store)) !== String(ids)) return undefined;
  const stored = await store.list(CHUNKS);
  const unused = new Map([...stored].filter(([name]) => CHUNK_NAME.test(name)));
  const keepChunks = (manifest: Manifest): void => {
    for (const { sha256 } of allChunksOf(manifest)) unused.delete(CHUNKS + sha256);
  };

  const isSaved = new Map<string, boolean>();
  let newest: Manifest | undefined;
  let [complete, oldestNumber] = [0, 0];
  const isKept = (id: string): boolean => numberOf(id) >= oldestNumber;
  for (const id of ids.toReversed()) {
    const manifest = await readable(store, BACKUPS + id);
    for (const { name } of manifest?.partitions ?? []) isSaved.set(name, isSaved.get(name) ?? isKept(id));
    if (!isKept(id)) continue;
    if (manifest === undefined) return undefined;
    keepChunks(manifest);
    if (!id.endsWith(INCOMPLETE)) newest ??= manifest;
    if (stateOf(manifest, stored) === 'complete' && ++complete === keep) oldestNumber = numberOf(id);
  }
  if (newest === undefined)
    throw new MendlogError('BACKUP_INVALID', `${store.location} has no complete backup of a cluster`);
  const ended = new Set(ids);
  const unfinished = claims.filter((id) => !ended.has(id));
  for (const id of unfinished.filter(isKept)) {
    const claim = await readable(store, CLAIMS + id);
    if (claim === undefined) return undefined;
    keepChunks(claim);
  }

  const kept = ids.filter(isKept);
  const chunks: StoredChunk[] = [];
  await forEachConcurrently([...unused], PARALLEL_READS, async ([name, bytes]) => {
    const generation = await readGeneration(store, { name, bytes });
    if (generation !== undefined && generation <= numberOf(ids.at(-1))) chunks.push({ name, bytes });
  });
  const isOld = (id: string): boolean => !isKept(id);
  const lastCopies = [...isSaved].flatMap(([name, isInKept]) => (isInKept ? [] : name));
  return {
    newest,
    kept,
    lastCopies,
    deleted: ids.filter(isOld),
    abandoned: unfinished.filter(isOld),
    chunks,
  };
}

/**
 * Rejects with BACKUP_INVALID if a file looks like a manifest but is not named by a backup ID. It may have been
 * renamed, or written by a later release, and a prune must not delete its chunks.
 */
async function expectKnownNames(store: ObjectStore): Promise<void> {
  for (const name of (await store.list(BACKUPS)).keys())
    if (!isForeignFile(name) && /\d{6}-/.test(name) && !isBackupId(name.slice(BACKUPS.length)))
      throw new MendlogError(
        'BACKUP_INVALID',
        `${name} in ${store.location} may be a manifest, but its name is not an ID: rename it to its ID, or remove it to give up that backup`,
      );
}

function readable(store: ObjectStore, name: string): Promise<Manifest | undefined> {
  return manifestAt(store, name).catch((cause: unknown) => {
    if (!(cause instanceof MendlogError) || cause.code !== 'BACKUP_INVALID') throw cause;
    const copy = name.startsWith(BACKUPS) ? `replace it with its copy in ${CLAIMS}, or ` : '';
    throw new MendlogError(cause.code, `${cause.message}: ${copy}delete it to give up that backup`, {
      cause,
    });
  });
}
