/** Writes a legacy store to a new log, or continues one that an interrupted migration has left. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { discardNextLog, nextLogOf } from '../data-dir/next-log.ts';
import { isCorruptionError } from '../disk/disk-errors.ts';
import { BlockStore } from '../engine/block-store.ts';
import type { StoreIdentity } from '../engine/indexes/store-state.ts';
import type { LmdbStoreOptions } from '../store/store-options.ts';
import { withSystemPorts } from '../store/system-ports.ts';
import { copyMetadata } from './copy-metadata.ts';
import { type CopyContext, copyRecords } from './copy-records.ts';
import type { LegacyStore } from './legacy-store.ts';
import { Survey } from './survey.ts';

interface MigrationProgress {
  readonly step: 'checking' | 'copying' | 'verifying';
  /** How much of the step is done, from 0 to 1. It stays 0 while checking. */
  readonly share: number;
}

export interface NextLogOptions extends LmdbStoreOptions {
  /** Aborts the migration. A later migration continues where this one has stopped. */
  readonly signal?: AbortSignal | undefined;
  /** Called many times a second. */
  readonly onProgress?: (progress: MigrationProgress) => void;
}

interface NextLog {
  /** The data directory to write the new log to. */
  readonly folder: string;
  readonly storeId: string;
  readonly identity: StoreIdentity;
}

/** How long the migration works before yielding to the event loop. */
const TURN_MS = 20;

export async function writeNextLog(
  source: LegacyStore,
  next: NextLog,
  options: NextLogOptions,
): Promise<void> {
  const survey = new Survey(source);
  const paceChecks = pacerOf('checking', options);
  for (const _ of survey.run()) await paceChecks();
  if (survey.lostParts > 0) {
    source.losses.push(`${survey.lostParts} parts of the log are lost, and their records are unknown`);
    source.resetPurges(() => true);
  }
  const revision = [next.storeId, next.identity.logId, source.log.revision, source.index?.applied].join();
  const target = await resumeOrStart(next, revision, options);
  try {
    const context = {
      source,
      survey,
      target,
      pace: pacerOf('copying', options),
      onMismatch: (name: string) => reportMismatch(source, name, options),
    };
    if (target.document('history', 'copied') === undefined) await copyRecords(context);
    await target.putDocuments('history', [['copied', true]]);
    await copyMetadata(context);
    await target.checkpoint();
    await readBack(target, pacerOf('verifying', options));
    await target.integrity.rememberDamaged();
    await target.checkpoint();
  } finally {
    await target.close();
  }
}

async function resumeOrStart(
  { folder, storeId, identity }: NextLog,
  revision: string,
  options: NextLogOptions,
): Promise<BlockStore> {
  const fail = (what: string): never => {
    throw new MendlogError('LOG_DAMAGED', what);
  };
  const open = (): BlockStore =>
    withSystemPorts(
      nextLogOf(folder),
      { ...options, onDamage: fail },
      (ports) =>
        new BlockStore({
          ...ports,
          storeId: () => storeId,
          identify: () => identity,
          hasPeers: false,
          onLoss: fail,
          onRepair: fail,
        }),
    );
  try {
    const begun = existsSync(nextLogOf(folder)) ? open() : undefined;
    if (begun?.document('history', 'source') === revision) return begun as BlockStore;
    await begun?.close();
  } catch (cause) {
    if (!isCorruptionError(cause)) throw cause;
  }
  discardNextLog(folder);
  const store = open();
  await store.putDocuments('history', [['source', revision]]).catch(async (cause: unknown) => {
    await store.close();
    throw cause;
  });
  return store;
}

/** Reads every block from its file, and recomputes the digests. Only placeholders may be unreadable. */
async function readBack(target: BlockStore, pace: CopyContext['pace']): Promise<void> {
  const all = target.totals().records;
  let done = 0;
  for (const { records, findings } of target.checkSteps()) {
    if (
      findings.some(
        (found) => found.kind !== 'record' || !target.isPlaceholder(found.partition, found.version),
      )
    )
      throw new MendlogError('LOG_DAMAGED', 'its records do not match their digests');
    done += records;
    await pace(done / Math.max(1, all));
  }
}

function reportMismatch(source: LegacyStore, partition: string, { dataDir, onDamage }: NextLogOptions): void {
  const what = `the records of ${partition} differ from the digests in the old index`;
  // If the old index has no checksums, it is more likely to be wrong than the log, so only warn.
  if (source.index?.hasChecksums !== true) onDamage?.(`${what}; they are taken from the log`);
  else
    throw new MendlogError(
      'INTERNAL',
      `${what}; to take them from the log alone, remove ${join(dataDir, 'index')}`,
    );
}

function pacerOf(
  step: MigrationProgress['step'],
  { signal, onProgress }: NextLogOptions,
): CopyContext['pace'] {
  let [untilMs, last] = [Number.NEGATIVE_INFINITY, 0];
  return async (share = last) => {
    last = share;
    if (systemRuntime.now() < untilMs) return;
    onProgress?.({ step, share });
    await systemRuntime.nextIteration();
    signal?.throwIfAborted();
    untilMs = systemRuntime.now() + TURN_MS;
  };
}
