/** Checks that meta.json, the log and the options all describe the same store. */

import { randomUUID } from 'node:crypto';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MembershipNote } from '@mendlog/core';
import type { KnownLayout } from '@mendlog/core/cluster';
import { flushNames } from '../data-dir/durable-file.ts';
import {
  checkLogIsSame,
  checkLogIsThere,
  checkNode,
  checkSecret,
  ensureMeta,
} from '../data-dir/meta-file.ts';
import { OpenMeta } from '../data-dir/open-meta.ts';
import { makePrivateFolder } from '../data-dir/private-files.ts';
import { copySealedSecret } from '../data-dir/stored-secret.ts';
import type { StoreIdentity } from '../engine/indexes/store-state.ts';
import type { LmdbStoreOptions } from './store-options.ts';

/**
 * Reads meta.json, or creates it in a new directory, and checks the node ID, the secret and that the log exists. Throws
 * FORMAT_UNKNOWN, BAD_CONFIG or LOG_DAMAGED.
 */
export function openMeta(options: LmdbStoreOptions): OpenMeta {
  const { dataDir, nodeId } = options;
  const found = ensureMeta(dataDir, nodeId);
  checkSecret(dataDir, found.secretCheck, options);
  checkLogIsThere(dataDir, found);
  return new OpenMeta(dataDir, found);
}

/**
 * Checks the identity stored in the log against meta.json and the options, and returns the identity to store. Throws
 * BAD_CONFIG or LOG_DAMAGED.
 */
export function confirmIdentity(
  meta: OpenMeta,
  stored: StoreIdentity | undefined,
  options: LmdbStoreOptions,
): StoreIdentity {
  const { dataDir, nodeId } = options;
  checkLogIsSame(dataDir, meta.current, stored?.logId);
  if (meta.current.isRewritten === true)
    meta.update({ nodeId: stored?.nodeId ?? nodeId, isRewritten: undefined });
  checkNode(dataDir, meta.current, nodeId);
  return {
    logId: stored?.logId ?? randomUUID(),
    nodeId,
    secretCheck: checkSecret(dataDir, stored?.secretCheck, options),
  };
}

/** Completes meta.json once the log is durable, and before any acknowledgement. */
export function recordIdentity(
  meta: OpenMeta,
  { logId, secretCheck }: StoreIdentity,
  options: LmdbStoreOptions,
): void {
  const found = meta.current;
  const { dataDir, sealedSecret = found.sealedSecret ?? [], compresses } = options;
  const fields = {
    logId,
    secretCheck,
    sealedSecret: sealedSecret.length === 0 ? undefined : sealedSecret,
    isUncompressed: compresses === false || undefined,
  };
  if (found.logId === undefined) flushNames(join(dataDir, 'log'));
  // Write only if something has changed, so that an unchanged store can open on a full disk.
  if (JSON.stringify({ ...found, ...fields }) !== JSON.stringify(found)) meta.update(fields);
  copySealedSecret(dataDir, meta.current);
  if (options.recover === true) meta.renewStoreId();
}

export function hasPeersIn(membership: MembershipNote | undefined, layout: KnownLayout | undefined): boolean {
  return (membership?.membership?.roster.members ?? layout?.nodes ?? []).length > 1;
}

/** Copies the journal files to `set-aside/` for inspection, if there is enough disk space. */
export function setJournalAside(dataDir: string, names: readonly string[]): void {
  for (const name of names) {
    try {
      makePrivateFolder(join(dataDir, 'set-aside'));
      copyFileSync(join(dataDir, 'log', name), join(dataDir, 'set-aside', name));
    } catch {
      // The file may be missing. Nothing depends on the copy.
    }
  }
}
