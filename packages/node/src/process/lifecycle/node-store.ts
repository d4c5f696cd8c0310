/** Opens a node's store: the built-in one in its data directory, or a custom store that the caller creates and closes. */

import {
  type DecodedSecret,
  type DigestKernel,
  type DiskTrouble,
  type EngineStore,
  MendlogError,
  messageOf,
  type NodeNotes,
} from '@mendlog/core';
import { adaptEngine, checkStoreTags } from '@mendlog/engine/adapter';
import { isUnused, openStore, setAsideUnused } from '@mendlog/storage';
import type { BackupManifest, BackupOptions } from '@mendlog/storage/backup';
import { loadTokens, loadTrustedTime, saveTokens, saveTrustedTime } from '@mendlog/storage/data-dir';
import type { Runtime } from '@mendlog/transport/runtime';
import { credentialsOf } from '../../api/access/peer-credentials.ts';
import { connectionKey, longEnough } from '../../common/cluster-secret.ts';
import type { Log } from '../../common/log.ts';
import type { StoragePorts } from '../../ports/ports.ts';
import type { NodeOptions } from '../config/node-options.ts';
import { type ChosenSecrets, chooseSecrets, correctGuess } from '../startup/choose-secret.ts';
import { expectSameCluster, membersAt } from '../startup/cluster-probe.ts';
import { StartupWait } from '../startup/startup-wait.ts';
import { migrationNotices } from './migration-notices.ts';

interface StoreDisk {
  readonly isIndexCorrupt: boolean;
  /** How often the store has repaired its index since it opened. */
  readonly indexRepairs: number;
  /** Why the disk rejects writes, or undefined while it is writable. */
  readonly diskTrouble: DiskTrouble | undefined;
  /** Bytes that are in the journal, and not in blocks yet. */
  readonly indexLagBytes: number;
  /** The disk space that records take, by form: compressed or uncompressed. */
  readonly storedBytes: Readonly<Record<string, number>>;

  backup(folder: string, options?: BackupOptions): Promise<BackupManifest>;
}

export interface NodeStore extends StoragePorts {
  readonly disk: StoreDisk;
  readonly secrets: ChosenSecrets;
  /** Releases the store. Call only after the rest of the node has stopped using the store. */
  close(): Promise<void>;
}

export interface StorageContext {
  readonly runtime: Runtime;
  readonly kernel: DigestKernel;
  readonly secrets: DecodedSecret;
  readonly previous: DecodedSecret | undefined;
  readonly peerUrls: readonly string[];
  /** The URLs of the `join` option, if the node needs it. */
  readonly seeds: readonly string[];
  /** The node's listen address, reported to any process that finds the data directory locked. */
  readonly address: string | undefined;
  readonly log: Log;
}

/**
 * Opens the store in `dataDir`, or adopts the custom `store`, and waits for the port if `startup.waitMs` is set. Rejects
 * with BAD_CONFIG, or with any error from opening the data directory.
 */
export async function openNodeStore(options: NodeOptions, context: StorageContext): Promise<NodeStore> {
  const { store, dataDir } = options;
  const wait = new StartupWait(options, context.log);
  let opened: NodeStore;
  if (store !== undefined) opened = customStore(store, options, context);
  else if (dataDir !== undefined) opened = await storeInFolder(dataDir, options, { ...context, wait });
  else throw new MendlogError('BAD_CONFIG', 'no storage is configured: set dataDir or store');
  // Wait before replication starts, so that peers do not hear from a node that they cannot reach.
  await wait.forPort();
  const seeds = opened.notes.membership()?.membership === undefined ? context.seeds : [];
  const key = connectionKey(context.kernel, opened.secrets.accepted[0]);
  return { ...opened, seedMembers: await membersAt(seeds, key, options.id) };
}

async function storeInFolder(
  dataDir: string,
  options: NodeOptions,
  context: StorageContext & { readonly wait: StartupWait },
): Promise<NodeStore> {
  const { runtime, kernel, peerUrls, seeds, address, log, wait } = context;
  const { id, recover, compression } = options;
  let secrets = await chooseSecrets({ dataDir, peerUrls, seeds }, context);
  await expectSameCluster(dataDir, peerUrls, connectionKey(kernel, secrets.accepted[0]));
  const onDamage = (what: string): void => log.warn('detected corruption in the store', { what });
  const open = ({ hashSecret, sealed, accepted }: ChosenSecrets) =>
    openStore({
      runtime,
      dataDir,
      nodeId: id,
      kernel,
      secret: hashSecret,
      sealedSecret: sealed,
      address,
      recover,
      compresses: compression !== 'none',
      onDamage,
      ...migrationNotices(options, credentialsOf(kernel, accepted).server.psk, log),
      onFailure: (error) =>
        log.warn('storage maintenance failed; it will be tried again', {
          error: messageOf(error),
          folder: dataDir,
        }),
      onDiskTrouble: (reason) => {
        if (reason === undefined) log.info('the disk accepts writes again');
        else log.warn('the disk refuses writes', { reason, folder: dataDir });
      },
    });
  let store = await wait.forDirectory(() => open(secrets));
  if (isUnused(store)) {
    const corrected = await correctGuess(secrets, [...peerUrls, ...seeds], context).catch(() => undefined);
    if (corrected !== undefined) {
      await store.close();
      const place = setAsideUnused(dataDir, id);
      log.warn('the empty store was keyed differently from those of its peers, and is replaced', { place });
      [store, secrets] = [await open(corrected), corrected];
    }
  }
  await store.ready();
  const storedTokens = () => loadTokens(dataDir, onDamage);
  const notes: Required<NodeNotes> = {
    layout: () => store.layout(),
    putLayout: (layout) => store.putLayout(layout),
    membership: () => store.membership(),
    putMembership: (note) => store.putMembership(note),
    sureMs: () => loadTrustedTime(dataDir, onDamage),
    putSureMs: (trustedMs) => saveTrustedTime(dataDir, trustedMs),
    tokens: () => storedTokens().tokens,
    areTokensPartial: () => storedTokens().isPartial,
    putTokens: (tokens, isPartial = false) => saveTokens(dataDir, { tokens, isPartial }),
  };
  return {
    store,
    disk: store,
    lossStorage: store.losses,
    lineage: store.lineage,
    notes,
    place: dataDir,
    secrets,
    close: () => store.close(),
  };
}

/** The ID of the node that is using each custom store. */
const owners = new WeakMap<EngineStore, string>();

function customStore(
  store: EngineStore,
  { id, notes }: NodeOptions,
  { runtime, kernel, secrets, log }: StorageContext,
): NodeStore {
  const owner = owners.get(store);
  if (owner !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `store is already in use by node ${owner}; each node needs its own store`,
    );
  const secret = longEnough(secrets.meant);
  const adapted = adaptEngine(store, notes);
  const close = async () => {
    owners.delete(store);
    await adapted.store.close();
  };
  try {
    checkStoreTags(adapted.store, { runtime, kernel, secret, log });
  } catch (cause) {
    void close();
    throw cause;
  }
  owners.set(store, id);
  return {
    ...adapted,
    place: 'the custom store',
    secrets: { hashSecret: secret, accepted: [secret], sealed: [] },
    close,
  };
}
