/**
 * The store of a node: the one on LMDB in its data folder, or one that the caller has made, and closes.
 *
 * Replication asks a store for the port of core, and for nothing else. What a node asks of the disk below it, an engine of
 * the caller's need not have.
 */

import { type DigestKernel, MendlogError, type SecretReadings, type Store } from '@mendlog/core';
import { connectionKey, longEnough } from './common/cluster-secret.js';
import type { DiskTrouble } from './common/disk-trouble.js';
import type { Log } from './common/log.js';
import type { NodeOptions } from './config/node-options.js';
import { checkStoreTags } from './custom-engine-check.js';
import { NO_NOTES, type NodeNotes } from './replication/ports/node-metadata.js';
import type { StoragePorts } from './replication/ports/ports.js';
import { chooseSecret } from './startup/choose-secret.js';
import { expectSameCluster } from './startup/cluster-probe.js';
import type { BackupOptions } from './storage/backup/create-backup.js';
import type { BackupManifest } from './storage/backup/manifest.js';
import { keepTime, timeInFolder } from './storage/data-folder/clock-file.js';
import { keepTokens, tokensInFolder } from './storage/data-folder/tokens-file.js';
import { openStore } from './storage/open-store.js';

interface StoreDisk {
  readonly isIndexCorrupt: boolean;
  /** Why it refuses writes; undefined while it takes them. */
  readonly diskTrouble: DiskTrouble | undefined;
  /** Bytes that are flushed and not indexed yet. */
  readonly indexLagBytes: number;

  backup(folder: string, options?: BackupOptions): Promise<BackupManifest>;
}

export interface NodeStore extends StoragePorts {
  readonly disk: StoreDisk;
  /** The reading of the cluster secret that its tags are keyed with. */
  readonly secret: Uint8Array;
  /** To be called when nothing of the node uses it any more. */
  close(): Promise<void>;
}

export interface StorageContext {
  readonly kernel: DigestKernel;
  readonly secrets: SecretReadings;
  readonly peerUrls: readonly string[];
  /** Where the node listens, for whoever finds its folder in use. */
  readonly address: string | undefined;
  readonly log: Log;
}

/** Rejects with BAD_CONFIG, and with what opening a data folder throws. */
export async function openNodeStore(options: NodeOptions, found: StorageContext): Promise<NodeStore> {
  const { store, dataDir } = options;
  if (store !== undefined) return givenStore(store, options, found);
  if (dataDir !== undefined) return await storeInFolder(dataDir, options, found);
  throw new MendlogError(
    'BAD_CONFIG',
    'the node has no place for its records: name a dataDir, or give a store',
  );
}

async function storeInFolder(
  dataDir: string,
  { id, recover }: NodeOptions,
  { kernel, secrets, peerUrls, address, log }: StorageContext,
): Promise<NodeStore> {
  const secret = await chooseSecret({ dataDir, peerUrls }, { kernel, secrets });
  await expectSameCluster(dataDir, peerUrls, connectionKey(kernel, secret));
  const onDamage = (what: string): void => log.warn('the disk has damaged the store', { what });
  const store = openStore({
    dataDir,
    nodeId: id,
    kernel,
    secret,
    address,
    recover,
    onDamage,
    onJournalFailure: (error) =>
      log.warn('the journal could not be written or removed', { error, folder: dataDir }),
    onDiskTrouble: (reason) => {
      if (reason === undefined) log.info('the disk takes writes again');
      else log.warn('the disk refuses writes', { reason, folder: dataDir });
    },
  });
  await store.ready();
  const notes: NodeNotes = {
    layout: () => store.layout(),
    putLayout: (layout) => store.putLayout(layout),
    sureMs: () => timeInFolder(dataDir, onDamage),
    putSureMs: (sureMs) => keepTime(dataDir, sureMs),
    tokens: () => tokensInFolder(dataDir, onDamage),
    putTokens: (tokens) => keepTokens(dataDir, tokens),
  };
  const close = async (): Promise<void> => {
    // The index knows a record's key even if its frame becomes corrupt. If this fails, the next start indexes the rest.
    await store.indexed().catch(() => undefined);
    await store.close();
  };
  return { store, disk: store, lineage: store.lineage, notes, place: dataDir, secret, close };
}

/** Which node has a store that was given. */
const owners = new WeakMap<Store, string>();

export const NO_DISK: StoreDisk = {
  diskTrouble: undefined,
  indexLagBytes: 0,
  isIndexCorrupt: false,
  backup: async () => {
    throw new MendlogError(
      'BAD_CONFIG',
      'this node was given its store, and makes backups of a dataDir only',
    );
  },
};

function givenStore(
  store: Store,
  { id, notes = NO_NOTES }: NodeOptions,
  { kernel, secrets, log }: StorageContext,
): NodeStore {
  const owner = owners.get(store);
  if (owner !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `the store is that of ${owner}, which runs: each node needs its own`,
    );
  const secret = longEnough(secrets.meant);
  const unwatch = checkStoreTags(store, { kernel, secret, log });
  owners.set(store, id);
  const close = async () => {
    unwatch();
    owners.delete(store);
  };
  return { store, disk: NO_DISK, notes, place: 'the store that it was given', secret, close };
}
