/**
 * Restores one partition of a backup into a cluster that is in use.
 *
 *   create with a marker and without limits --> trim --> records --> consumers --> options, which replace the marker
 */

import type { Client } from '@mendlog/client';
import {
  checkNames,
  checkPartitionName,
  frameCounter,
  LIMITS,
  MendlogError,
  namesOf,
  readFrame,
} from '@mendlog/core';
import { backupBeingRestored, type PartitionOptions, restoreMarker } from '@mendlog/core/cluster';
import { type Retention, ruleFor } from '@mendlog/core/extensions';
import type { Described } from '@mendlog/node';
import { ClusterCalls } from '../cluster/cluster-calls.ts';
import { batchesOf } from '../cluster/load-frames.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import { ClusterTarget } from '../import/cluster-target.ts';
import { SourceErasures } from '../import/source-erasures.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { openStore } from '../stores/open-store.ts';
import { readChunk, sha256Of } from './chunks.ts';
import {
  BACKUPS,
  type BackedUpPartition,
  type BackupSummary,
  backupIds,
  chunksOf,
  type Manifest,
  manifestAt,
  readManifest,
  summaryOf,
} from './manifest.ts';
import { fittedOptions, PartitionLoader } from './partition-loader.ts';
import { ErasedRecords } from './receipts.ts';
import type { ClusterRestoreOptions } from './restore-cluster.ts';
import { restoreConsumers } from './restore-consumers.ts';
import { rulesOf } from './retention-rules.ts';

export interface PartitionRestoreOptions extends Omit<ClusterRestoreOptions, 'tokens'> {
  /** The name of the partition in the backup. */
  readonly partition: string;
  /** A name that the cluster has never used. Defaults to `partition`. */
  readonly into?: string | undefined;
}

/** A retention without effect. It exempts a partition from retention rules, which skip any that has its own. */
const UNLIMITED: Retention = { maxRecords: Number.MAX_SAFE_INTEGER };
const SEARCHED_BACKUPS_MAX = 100;
const ANOTHER_NAME =
  'restore under another name with --into (into), which ends in @serial if the original does';

const OPTION_NAMES = namesOf<PartitionRestoreOptions>({
  from: true,
  id: true,
  s3: true,
  signal: true,
  onProgress: true,
  retention: true,
  partition: true,
  into: true,
});

/**
 * Restores one partition of a backup into a cluster that may be in use. Loads the partition's records,
 * options and consumers. Needs the cluster secret if tokens are required. Rejects with PARTITION_EXISTS if
 * the name is or was in use, with NOT_FOUND if the backup lacks the partition, with BAD_CONFIG if `retention` or
 * `id` is needed, and with BACKUP_INVALID. After
 * any other error, calling it again resumes, from the same backup.
 */
export async function restorePartition(
  client: Client,
  options: PartitionRestoreOptions,
): Promise<BackupSummary> {
  checkNames('restorePartition', options, OPTION_NAMES);
  const { partition, into = partition, signal, retention } = options;
  if (typeof partition !== 'string') throw new TypeError('partition must be the name of a partition');
  checkPartitionName(into);
  if (into.startsWith('__mendlog.'))
    throw new MendlogError('BAD_REQUEST', `the name ${into} is reserved: ${ANOTHER_NAME}`);
  using store = await openStore(options.from, options);
  const calls = new ClusterCalls(client, signal);
  const parts = { client, calls, store };
  const [loader, target] = [new PartitionLoader(parts), new PartitionSource(calls, into)];
  await calls.expectSecret();
  const before = await target.describe();
  const manifest = await manifestFor(before.options, store, { id: options.id, into });
  const { found, warnings } = await findPartition(manifest, partition, store);
  if (backupBeingRestored(found.options) !== undefined)
    throw new MendlogError(
      'BACKUP_INVALID',
      `the backup ${manifest.id} has only part of ${partition}, which was being restored from the backup ${backupBeingRestored(found.options)}: select another with --backup (id)`,
    );
  const isChosen = (options.id ?? backupBeingRestored(before.options)) !== undefined;
  // An earlier backup always has older records of a partition under retention.
  const isRoutine =
    chunksOf(found).length > 0 &&
    (found.options?.retention ?? ruleFor(manifest.rules ?? [], partition)) !== undefined;
  const backedUp = { ...found, name: into };
  const marker = restoreMarker(manifest.id, sha256Of(partition).slice(0, 16));
  const expectOwn = (current: Described): Described => {
    if (current.options?.waitFor === marker && current.trimmedTo <= backedUp.trimmedTo) return current;
    throw usedName(into, current);
  };
  if (before.options !== undefined || Math.max(before.head, before.trimmedTo) > 0) expectOwn(before);
  if (warnings.length > 0 && !isChosen && !isRoutine)
    throw new MendlogError('BAD_CONFIG', `${warnings[0]}, or this one with --backup ${manifest.id} (id)`);
  await loader.expectChunks([...manifest.consumers, ...chunksOf(backedUp)]);
  if (retention === undefined) await loader.expectNoneExpired([found], []);

  const erased = await ErasedRecords.read(store, partition);
  const erasures = new SourceErasures(new ClusterTarget(client, into, { signal }), {
    source: partition,
    target: into,
  });
  const { replicationFactor, ...settings } =
    fittedOptions(backedUp, { ...(await calls.clusterSize()), retention, warnings }) ?? {};
  await loader.create(into, { replicationFactor, waitFor: marker, retention: UNLIMITED });
  const created = expectOwn(await target.describe());
  if (created.head > created.trimmedTo && created.trimmedTo < backedUp.trimmedTo)
    throw writtenMeanwhile(into);
  await loader.trim(backedUp);
  const summary = summaryOf({ ...manifest, partitions: [backedUp] });
  let records = 0;
  for (const chunk of chunksOf(backedUp)) {
    const saved = await readChunk(store, chunk);
    const kept = new Set(await erasures.filter(saved));
    const frames = erased.replaceIn(saved, (frame) => !kept.has(frame));
    const { head } = expectOwn(await target.describe());
    if (
      await hasOtherRecords(
        target,
        frames.filter((frame) => frameCounter(frame) <= head),
      )
    )
      throw writtenMeanwhile(into);
    await loader.load(backedUp, chunk, frames);
    records += chunk.records;
    options.onProgress?.({ records, recordsInAll: summary.records });
  }
  expectOwn(await target.describe());
  warnings.push(
    ...erased.warningsFor(into),
    ...(await restoreConsumers(manifest, parts, { partition, into })),
  );

  const rule =
    settings.retention === undefined && retention !== true ? ruleFor(await rulesOf(calls), into) : undefined;
  if (rule !== undefined)
    warnings.push(
      `${into} is exempt from the retention rule ${rule.pattern}, so that its records stay: to apply the rule, run mendlog partitions update ${into} --no-max-records`,
    );
  const restored = { partitionId: into, ...settings, ...(rule && { retention: UNLIMITED }) };
  await calls.call(into, (call) => call.partitions.configure.mutate(restored));
  return { ...summary, warnings: [...summary.warnings, ...warnings] };
}

/** Reads the manifest of the chosen backup, or else of the partition's unfinished restore, or else the latest one. */
async function manifestFor(
  current: PartitionOptions | undefined,
  store: ObjectStore,
  { id, into }: { readonly id: string | undefined; readonly into: string },
): Promise<Manifest> {
  const unfinished = backupBeingRestored(current);
  if (unfinished !== undefined && !(await backupIds(store)).includes(unfinished))
    throw new MendlogError(
      'BACKUP_INVALID',
      `${into} is partly restored from the backup ${unfinished}, which is not in ${store.location}: ${ANOTHER_NAME}`,
    );
  return await readManifest(store, id ?? unfinished);
}

/**
 * Finds the partition in a backup. The backup may have been made after an accidental drop or trim, so if it lacks the
 * partition or its oldest records, the error or a warning names an earlier backup that has more.
 */
async function findPartition(
  manifest: Manifest,
  partition: string,
  store: ObjectStore,
): Promise<{ readonly found: BackedUpPartition; readonly warnings: string[] }> {
  const within = (one: Manifest | undefined) => one?.partitions.find(({ name }) => name === partition);
  const found = within(manifest);
  if (found?.trimmedTo === 0) return { found, warnings: [] };
  const lacks = `the backup ${manifest.id} has no ${found ? `records of ${partition} up to ${found.trimmedTo}` : `partition ${partition}`}`;
  const earlier = (await backupIds(store)).filter((id) => id < manifest.id);
  for (const id of earlier.slice(-SEARCHED_BACKUPS_MAX).reverse()) {
    const older = within(await manifestAt(store, BACKUPS + id).catch(() => undefined));
    if (older === undefined || (found !== undefined && older.trimmedTo >= found.trimmedTo)) continue;
    const advice = `${lacks}, but an earlier one has: select it with --backup ${id}`;
    if (found === undefined) throw new MendlogError('NOT_FOUND', advice);
    return { found, warnings: [advice] };
  }
  if (found === undefined) throw new MendlogError('NOT_FOUND', lacks);
  return { found, warnings: [] };
}

/**
 * Whether the target holds a different record under any of the frames' versions. A node that had not heard of the marker
 * may have given a write the version of a record that is yet to be restored.
 */
async function hasOtherRecords(target: PartitionSource, frames: readonly Uint8Array[]): Promise<boolean> {
  for (const batch of batchesOf(frames, LIMITS.rangesMax)) {
    const held = await target.frames(batch.map((frame) => readFrame(frame).version));
    if (batch.some((frame, i) => Buffer.compare(frame, held[i] ?? frame) !== 0)) return true;
  }
  return false;
}

function writtenMeanwhile(name: string): MendlogError {
  return new MendlogError(
    'PARTITION_EXISTS',
    `${name} was written to before its restore had ended: ${ANOTHER_NAME}`,
  );
}

function usedName(name: string, { options, head, trimmedTo }: Described): MendlogError {
  const unfinished = backupBeingRestored(options);
  let why = `the partition ${name} exists`;
  if (unfinished !== undefined)
    why = `${name} holds an unfinished restore from the backup ${unfinished}, which this one cannot continue`;
  else if (options === undefined && head <= trimmedTo)
    why = `${name} was dropped, and dropped records cannot return under the same name`;
  return new MendlogError('PARTITION_EXISTS', `${why}: ${ANOTHER_NAME}`);
}
