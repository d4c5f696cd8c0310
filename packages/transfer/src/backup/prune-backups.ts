/** Deletes old backups: plan, verify the newest, delete claims and manifests, and only then chunks. */
import { checkNames, forEachConcurrently, MendlogError, namesOf } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.ts';
import { openStore } from '../stores/open-store.ts';
import { CHUNKS } from './chunks.ts';
import { BACKUPS, backupIds, CLAIMS, type ClusterBackupLocation } from './manifest.ts';
import { type PrunePlan, planPrune } from './prune-plan.ts';
import { verifyChunks } from './verify-cluster-backup.ts';

export interface PruneOptions extends Omit<ClusterBackupLocation, 'id'> {
  /** How many complete backups to keep: at least 1. Other backups stay if they are newer than one of those. */
  readonly keep: number;
  /** Reports what would be deleted, and changes nothing. */
  readonly dryRun?: boolean | undefined;
  /** Called after the verification, before anything is deleted. If it rejects, so does the prune. */
  readonly onPlan?: ((plan: PruneSummary) => Promise<void> | void) | undefined;
}

export interface PruneSummary {
  /** The ID of the newest complete backup, which was found intact. */
  readonly verified: string;
  /** The IDs of the kept backups, oldest first. */
  readonly kept: readonly string[];
  readonly deleted: readonly string[];
  readonly deletedChunks: number;
  readonly deletedBytes: number;
  readonly warnings: readonly string[];
}

const ATTEMPTS_MAX = 10;
const NAMED_MAX = 10;
const PARALLEL_DELETES = 16;

const OPTION_NAMES = namesOf<PruneOptions>({
  from: true,
  s3: true,
  signal: true,
  onProgress: true,
  keep: true,
  dryRun: true,
  onPlan: true,
});

/**
 * Deletes old backups, and the chunks of data that no remaining backup uses. It is safe to interrupt, and to
 * run during backups and other prunes. Rejects with BACKUP_INVALID or FORMAT_UNKNOWN, and deletes nothing, if
 * a manifest is unreadable or the newest complete backup is not intact.
 */
export async function pruneBackups(options: PruneOptions): Promise<PruneSummary> {
  checkNames('pruneBackups', options, OPTION_NAMES);
  if (!Number.isInteger(options.keep) || options.keep < 1)
    throw new TypeError(`keep must be an integer of at least 1, not ${options.keep}`);
  using store = await openStore(options.from, options);
  return await pruneStore(store, options);
}

export async function pruneStore(
  store: ObjectStore,
  options: Omit<PruneOptions, 'from'>,
): Promise<PruneSummary> {
  const plan = await verifiedPlan(store, options).catch((cause: unknown) => {
    if (!(cause instanceof MendlogError)) throw cause;
    throw new MendlogError(cause.code, `nothing was pruned: ${cause.message}`, { cause });
  });
  const summary = summaryOf(plan);
  await options.onPlan?.(summary);
  if (options.dryRun) return summary;
  for (const id of [...plan.abandoned, ...plan.deleted]) {
    // Delete the claim first. A backup that ends meanwhile then either loses its manifest too, or notices that its
    // claim is gone.
    await store.delete(CLAIMS + id);
    await store.delete(BACKUPS + id);
  }
  await forEachConcurrently(plan.chunks, PARALLEL_DELETES, ({ name }) => store.delete(name));
  for (const folder of [CHUNKS, CLAIMS, BACKUPS])
    await store.deletePartial?.(folder, BACKUPS + plan.newest.id);
  return summary;
}

async function verifiedPlan(store: ObjectStore, options: Omit<PruneOptions, 'from'>): Promise<PrunePlan> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const plan = await planPrune(store, options.keep);
    if (plan === undefined) continue;
    try {
      await verifyChunks(store, plan.newest, options);
      return plan;
    } catch (thrown) {
      // Plan again if another prune has deleted the backup being verified, in favour of a later one.
      if ((await backupIds(store)).includes(plan.newest.id)) throw thrown;
    }
  }
  throw new MendlogError('OVERLOADED', `the backups in ${store.location} keep changing: try again`);
}

function summaryOf({ newest, kept, deleted, chunks, lastCopies }: PrunePlan): PruneSummary {
  return {
    verified: newest.id,
    kept,
    deleted,
    deletedChunks: chunks.length,
    deletedBytes: chunks.reduce((sum, { bytes }) => sum + bytes, 0),
    warnings: lastCopies.length > 0 ? [lastCopiesWarning(lastCopies)] : [],
  };
}

function lastCopiesWarning(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '';
  return `no kept backup has these partitions: ${names.slice(0, NAMED_MAX).join(', ')}${more}`;
}
