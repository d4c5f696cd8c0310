/** Identifies a data directory and opens its log: format upgrade, metadata repair and journal replay. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { partitionKey } from '@mendlog/merkle';
import { flushNames } from './data-dir/durable-file.js';
import {
  checkLogIsSame,
  checkLogIsThere,
  checkNode,
  checkSecret,
  ensureMeta,
  rewriteLostMeta,
  upgradeMeta,
} from './data-dir/meta-file.js';
import { OpenMeta } from './data-dir/open-meta.js';
import { copySealedSecret } from './data-dir/stored-secret.js';
import { legacyApplied } from './index/index-tables.js';
import { markForRebuild } from './index/open-index.js';
import { DiskWatch } from './lmdb/disk-watch.js';
import { ArrivalLog } from './log/arrival-log.js';
import { Partitions } from './partitions.js';
import type { LmdbStoreOptions } from './store-options.js';

export interface OpenedLog {
  readonly meta: OpenMeta;
  readonly log: ArrivalLog;
  readonly partitions: Partitions;
  readonly watch: DiskWatch;
  /** Gives the store a new ID, since it may have lost acknowledged data, and reports why. */
  readonly onLoss: (what: string) => void;
}

/** `onOpened` receives the log before anything else can fail: the caller closes it. */
export function openLog(options: LmdbStoreOptions, onOpened: (log: ArrivalLog) => void): OpenedLog {
  const { dataDir, nodeId, kernel, secret, onDamage = () => {} } = options;
  const isMetaLost = options.recover === true && rewriteLostMeta(dataDir, nodeId);
  const found = ensureMeta(dataDir, nodeId);
  const secretCheck = checkSecret(dataDir, found.secretCheck, options);
  checkLogIsThere(dataDir, found);
  const meta = new OpenMeta(dataDir, upgradeMeta(dataDir, found));
  const onLoss = (what: string): void => {
    meta.renewStoreId();
    onDamage(what);
  };
  const watch = new DiskWatch(options.onDiskTrouble);
  const log = new ArrivalLog(join(dataDir, 'log'), kernel, {
    watch,
    tagKeyOf: (id) => partitions.byId(id)?.tagKey,
    onJournalFailure: options.onJournalFailure,
    noteJournal: (hasJournal) => meta.update({ hasJournal, hasData: true }),
    corruption: { onRepair: onDamage, onLoss },
    upgrade: {
      isOwnStore: (storeId) => storeId === found.storeId || storeId === found.restoredFrom?.storeId,
      retireIndex(logId) {
        const folder = join(dataDir, 'index', logId);
        if (!existsSync(folder)) return 0;
        markForRebuild(folder);
        return legacyApplied(folder);
      },
    },
  });
  onOpened(log);
  checkLogIsSame(dataDir, found, log.id);
  const { owner } = log;
  if (isMetaLost && owner.nodeId !== undefined) meta.update({ nodeId: owner.nodeId });
  checkNode(dataDir, meta.current, nodeId);
  checkSecret(dataDir, owner.secretCheck, options);
  const { sealedSecret = found.sealedSecret ?? [] } = options;
  if (`${sealedSecret}` !== `${found.sealedSecret ?? []}`)
    meta.update({ sealedSecret: sealedSecret.length === 0 ? undefined : sealedSecret });
  if (found.logId === undefined || found.secretCheck === undefined) {
    // Record the log in meta.json once its directories are durable, and before any acknowledgement.
    flushNames(join(dataDir, 'log'));
    meta.update({ logId: log.id, secretCheck });
  }
  copySealedSecret(dataDir, meta.current);
  if (options.recover === true) meta.renewStoreId();
  log.recover({
    setAside: join(dataDir, 'set-aside'),
    isExpected: meta.current.hasJournal === true,
    hasPeers:
      (log.side.membership()?.membership?.roster.members ?? log.side.layout()?.nodes ?? []).length > 1,
    onLoss: () => onLoss('the journal is damaged or missing: some of the last records may be lost'),
  });
  const partitions: Partitions = new Partitions(log.partitions(), (name) =>
    partitionKey(kernel, secret, name),
  );
  return { meta, log, partitions, watch, onLoss };
}
