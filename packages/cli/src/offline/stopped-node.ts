/** Opens the store of a stopped node, for offline commands. */

import { join } from 'node:path';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { dataDirOf } from '@mendlog/node/config';
import {
  damagedPlaces,
  isWholeStore,
  type LmdbStore,
  type MigrationOptions,
  needsMigration,
  openMigrated,
  readMeta,
  secretOfFolder,
} from '@mendlog/storage';
import { readConfig } from '../common/config.ts';
import { readSecretsOfData } from '../common/secret.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';

export interface FolderOptions {
  readonly data?: string;
  readonly secretFile?: string;
  readonly config?: string;
  /** Interrupts a migration. */
  readonly signal?: AbortSignal;
}

export interface StoppedNode extends AsyncDisposable {
  readonly nodeId: string;
  readonly dataDir: string;
  readonly store: LmdbStore;
}

/**
 * Opens a stopped node's store, and migrates it if its format is older. Throws BAD_CONFIG for a missing data directory
 * or a wrong secret, and DATA_DIR_LOCKED if the directory is in use.
 */
export async function openStoppedNode(options: FolderOptions, onDamage = warn): Promise<StoppedNode> {
  const storeOptions = storeOptionsOf(options, onDamage);
  const isOld = needsMigration(storeOptions.dataDir);
  const store = await openMigrated(storeOptions).catch((thrown: unknown) => {
    throw withSalvageHint(thrown, storeOptions.dataDir);
  });
  if (isOld) warn(`${storeOptions.dataDir} was migrated; the release that wrote it can no longer open it`);
  const { nodeId, dataDir } = storeOptions;
  return { nodeId, dataDir, store, [Symbol.asyncDispose]: () => store.close() };
}

/**
 * Warns about each damaged store, or part of one, that the node has set aside. Without this warning, the empty store
 * that replaced it would look complete.
 */
export function warnOfSetAsideStores({ dataDir }: StoppedNode): void {
  for (const place of damagedPlaces(dataDir))
    warn(
      `the damaged ${isWholeStore(place) ? 'store' : 'part of the store'} in ${join(dataDir, place)} is left out; unless other replicas have its records, run mendlog salvage on it`,
    );
}

/**
 * Calls openStoppedNode() for a command that could use a running cluster instead. If no data directory is set, the
 * error also suggests `--cluster`.
 */
export function openInsteadOfCluster(options: FolderOptions): Promise<StoppedNode> {
  if (readConfig({ dataDir: options.data }, options.config).dataDir !== undefined)
    return openStoppedNode(options);
  throw new MendlogError(
    'BAD_CONFIG',
    'dataDir is not set: give --data, MENDLOG_DATA_DIR, or dataDir in mendlog.json; for a running cluster, give --cluster <url>',
  );
}

export function storeOptionsOf(options: FolderOptions, onDamage = warn): MigrationOptions {
  const config = readConfig({ dataDir: options.data, secretFile: options.secretFile }, options.config);
  const dataDir = dataDirOf(config);
  const secrets = readSecretsOfData(config);
  const { nodeId } = readMeta(dataDir);
  const kernel = loadKernel();
  const secret = secretOfFolder(dataDir, { kernel, secrets }) ?? secrets.meant;
  const printer = new MessagePrinter(process.stderr);
  return {
    dataDir,
    nodeId,
    kernel,
    secret,
    ...(config.compression === 'none' && { compresses: false }),
    onDamage,
    signal: options.signal,
    onFailure: (cause) => warn(`storage maintenance failed: ${messageOf(cause)}`),
    onMigration: async () => ({ [Symbol.asyncDispose]: async () => printer.clear() }),
    onProgress: ({ step, share }) => printer.progress(`migrating: ${step}, ${Math.floor(100 * share)}%`),
  };
}

function withSalvageHint(thrown: unknown, dataDir: string): unknown {
  if (codeOf(thrown) !== 'LOG_DAMAGED') return thrown;
  const hint = `to export the intact records, run mendlog salvage --data ${dataDir} --to DIR`;
  return new MendlogError('LOG_DAMAGED', `${messageOf(thrown)}; ${hint}`, { cause: thrown });
}

export function warn(what: string): void {
  process.stderr.write(`mendlog: ${what}\n`);
}
