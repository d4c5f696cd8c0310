/** Converts the data directory of a stopped node to a store format that earlier releases open. */

import { join } from 'node:path';
import { frameIsTombstone, keyRangeOf, keyText, LIMITS, MendlogError } from '@mendlog/core';
import { CONSUMERS_PARTITION, RESTRICTION_PREFIX } from '@mendlog/core/logs';
import { lockDataDir } from '../data-dir/data-dir-lock.js';
import { dataDirError } from '../data-dir/make-data-dir.js';
import {
  CHECKED_FORMAT,
  ERASER_FORMAT,
  OLDEST_FORMAT,
  readMeta,
  SERIAL_FORMAT,
  type StoreMeta,
} from '../data-dir/meta-file.js';
import { discardNextLog, finishSwitch, nextLogOf, switchLog } from '../data-dir/next-log.js';
import { loadTokens, saveLegacyTokens } from '../data-dir/tokens-file.js';
import { LmdbStore } from '../store/lmdb-store.js';
import { diskError, freeBytes } from '../system/store-error.js';
import { type MigrationOptions, migrateLocked } from './migrate-store.js';
import { writeLegacyLog } from './write-legacy-log.js';

export interface DowngradeOptions extends MigrationOptions {
  /** The store format to convert to. Defaults to the oldest that can represent the directory's data. */
  readonly format?: typeof OLDEST_FORMAT | typeof CHECKED_FORMAT | undefined;
}

/** Estimates of the disk space that the old format's log and index take: per byte of a frame, and per record. */
const EXPANSION = 1.3;
const RECORD_BYTES = 90;

/** Downgrades a data directory, and resolves to its new store format. It is safe to interrupt and repeat. */
export async function downgradeStore(options: DowngradeOptions): Promise<number> {
  const { dataDir, nodeId, onDamage = () => {} } = options;
  const lock = lockDataDir(dataDir, { node: nodeId });
  try {
    finishSwitch(dataDir);
    const { format: found } = readMeta(dataDir);
    if (found <= (options.format ?? OLDEST_FORMAT)) return found;
    await migrateLocked(options);
    // The directory stays locked after the store has closed.
    const store = LmdbStore.openLocked(options, { ...lock, release: () => {} });
    const format = await writeDowngraded(store, options).finally(() => store.close());
    if (format === OLDEST_FORMAT) saveLegacyTokens(dataDir, loadTokens(dataDir, onDamage).tokens);
    switchLog(dataDir, { ...readMeta(dataDir), format, hasPeers: undefined, isUncompressed: undefined });
    return format;
  } catch (cause) {
    throw dataDirError(dataDir, cause);
  } finally {
    lock.release();
  }
}

async function writeDowngraded(store: LmdbStore, options: DowngradeOptions): Promise<number> {
  const { dataDir, kernel } = options;
  await store.ready();
  await store.cleaned();
  expectNoRestriction(store);
  expectNoOption(store, 'timeZone', '--no-time-zone');
  expectNoOption(store, 'logFormat', '--no-log-format');
  expectNoRules(store);
  const meta = readMeta(dataDir);
  if (meta.format === SERIAL_FORMAT)
    throw new MendlogError(
      'BAD_CONFIG',
      `serial partitions were used in ${dataDir}, and earlier releases reject their names; export and import instead`,
    );
  if (meta.format === ERASER_FORMAT)
    throw new MendlogError(
      'BAD_CONFIG',
      `records were erased in ${dataDir}, and earlier releases could bring them back; export and import instead`,
    );
  const obstacle = obstacleToOldest(store, meta);
  const { format = obstacle === undefined ? OLDEST_FORMAT : CHECKED_FORMAT } = options;
  if (format === OLDEST_FORMAT && obstacle !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `${dataDir} cannot have store format ${format}: ${obstacle}; use --format ${CHECKED_FORMAT}, or export and import`,
    );
  const needed = store
    .partitions()
    .reduce((sum, { bytes, records }) => sum + EXPANSION * bytes + RECORD_BYTES * records, 0);
  if (needed > freeBytes(join(dataDir, 'log')))
    throw new MendlogError(
      'DISK_FULL',
      `decompressing ${dataDir} needs about ${Math.ceil(needed / 1e6)} MB of free disk`,
    );
  try {
    const corrupt = await writeLegacyLog(store, nextLogOf(dataDir), { meta: { ...meta, format }, kernel });
    if (corrupt > 0)
      options.onDamage?.(
        `corrupt records in ${dataDir}: ${corrupt}; they stay unreadable until another replica repairs them`,
      );
    return format;
  } catch (cause) {
    // Classify the error before freeing space: LMDB reports a full disk as an I/O error, so diskError() checks the free
    // space.
    const error = diskError(cause, join(dataDir, 'log'));
    discardNextLog(dataDir);
    throw error;
  }
}

function obstacleToOldest(store: LmdbStore, { sealedSecret }: StoreMeta): string | undefined {
  if (store.membership()?.membership !== undefined) return 'the members of its cluster were changed online';
  if (sealedSecret !== undefined) return 'its secret was added or rotated';
  const waiting = store
    .catalog()
    .find(({ options, accepted }) => options.waitFor ?? accepted?.options.waitFor);
  return waiting && `the partition ${waiting.partition} waits for a consumer (waitFor)`;
}

/**
 * Throws BAD_CONFIG if any partition has this option. Nodes of earlier releases would reject such a catalog entry from
 * each other.
 */
function expectNoOption(store: LmdbStore, name: 'timeZone' | 'logFormat', flag: string): void {
  const { partition } =
    store.catalog().find(({ options, accepted }) => options[name] ?? accepted?.options[name]) ?? {};
  if (partition !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `the partition ${partition} has a ${name}, which earlier releases do not know; run "mendlog partitions update ${partition} ${flag}" first`,
    );
}

/** Throws BAD_CONFIG if the cluster has retention rules, which earlier releases do not support. */
function expectNoRules(store: LmdbStore): void {
  if (store.catalog().some(({ options, accepted }) => options.rules ?? accepted?.options.rules))
    throw new MendlogError(
      'BAD_CONFIG',
      'the cluster has retention rules, which earlier releases do not know; remove them first with "mendlog retention remove", beginning with the broadest',
    );
}

/** Throws BAD_CONFIG if a consumer is restricted to certain tokens. */
function expectNoRestriction(store: LmdbStore): void {
  let after: string | undefined;
  do {
    const keys = store.listKeys(
      CONSUMERS_PARTITION,
      keyRangeOf({ prefix: RESTRICTION_PREFIX, after, limit: LIMITS.rangesMax }),
    );
    const names = keys.map((key) => keyText(key.subarray(1)));
    const live = keys.findIndex(
      (key) => !store.readKeys(CONSUMERS_PARTITION, [key], 1).every((frame) => frameIsTombstone(frame)),
    );
    const [, partition, name] = names[live]?.split('/') ?? [];
    if (name !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `the consumer ${name} of ${partition} is restricted to certain tokens, which earlier releases ignore; run "mendlog consumers unrestrict" first`,
      );
    after = names.at(-1);
  } while (after !== undefined);
}
