/** Runs the backups of a store, and aborts them when the store closes. */

import { join } from 'node:path';
import type { Store } from '@mendlog/core';
import type { OpenMeta } from '../data-dir/open-meta.js';
import type { IndexFollower } from '../index/index-follower.js';
import { isMarkedForRebuild, markForRebuild } from '../index/open-index.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import { type BackupOptions, backUpStore } from './create-backup.js';
import type { BackupManifest } from './manifest.js';

interface BackupsOptions {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly meta: OpenMeta;
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  /** Opens a copy as a store, and reports any corruption to `onDamage`. */
  readonly open: (dataDir: string, onDamage: (what: string) => void) => Store;
  /** Aborts when the store is closed. */
  readonly closing: AbortSignal;
}

export class Backups {
  readonly #options: BackupsOptions;
  readonly #inFlight = new Set<Promise<unknown>>();

  constructor(options: BackupsOptions) {
    this.#options = options;
  }

  async make(folder: string, options: BackupOptions): Promise<BackupManifest> {
    const { dataDir, nodeId, meta, log, index, follower, open, closing } = this.#options;
    const { storeId, secretCheck, sealedSecret, cluster } = meta.current;
    const signal = options.signal === undefined ? closing : AbortSignal.any([closing, options.signal]);
    const source = {
      dataDir,
      nodeId,
      storeId,
      logId: log.id,
      secretCheck,
      sealedSecret,
      cluster,
      complete: log.side.voteNote()?.storeId === storeId,
      holdEntries: () => follower.holdEntries(),
      copyIndex: (to: string) => index.copyTo(to, signal),
      copyLog: (to: string) => log.copyTo(to, signal),
      openCopy: (onDamage: (what: string) => void) => {
        // An index that is known to be corrupt is rebuilt in the copy too.
        if (isMarkedForRebuild(index.path)) markForRebuild(join(folder, 'index', log.id));
        return open(folder, onDamage);
      },
    };
    const backup = backUpStore(source, folder, { ...options, signal });
    this.#inFlight.add(backup);
    return await backup.finally(() => this.#inFlight.delete(backup));
  }

  /** Resolves when the backups in progress have finished. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.#inFlight);
  }
}
