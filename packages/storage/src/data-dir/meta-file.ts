/**
 * meta.json identifies a data directory. It is written first, so that a directory with another format or of
 * another node is rejected before anything is modified.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { ClusterIdentityShape } from '../formats/cluster-identity-schema.ts';
import { secretCheckText } from '../formats/hash-secret.ts';
import { checkedJson, parseCheckedJson } from './checked-json.ts';
import { writeDurably, writeInBackground } from './durable-file.ts';

export const STORE_FORMAT = 15;
/** The first format of the block store. This and the later ones open as they are. */
export const BLOCK_FORMAT = 11;
/**
 * The oldest supported format. Formats below BLOCK_FORMAT are migrated before they are opened: see old-formats/.
 */
export const OLDEST_FORMAT = 8;
/** The first format with checksums on all metadata. */
export const CHECKED_FORMAT = 10;
const FILE = 'meta.json';
const REMEDY = 'start the node once with --recover (createNode: recover) to rewrite that file';

const Meta = z.object({
  format: z.int(),
  nodeId: z.string(),
  storeId: z.string(),
  /** The log that the store ID refers to. Missing until the log exists. */
  logId: z.string().optional(),
  /** Identifies the cluster secret that keys the record hashes, without revealing it. */
  secretCheck: z.string().optional(),
  /**
   * The secret that keys the record hashes, encrypted under each cluster secret that the node accepts. Set only if
   * those differ from it.
   */
  sealedSecret: z.array(z.string()).readonly().optional(),
  /** Why no store may open the directory: it is a backup, or incomplete. */
  refusal: z.string().optional(),
  /**
   * Set during a format conversion: the format of the complete log in `log/next`, which is to replace the current log.
   */
  switchingTo: z.int().optional(),
  /**
   * Whether the node has peers. Journal recovery needs this before the cluster's members can be read from the store.
   */
  hasPeers: z.boolean().optional(),
  /** Whether the node runs with `compression: 'none'`. Offline commands use the same setting. */
  isUncompressed: z.boolean().optional(),
  /** Whether the store has a journal file. Used only in format 10. */
  hasJournal: z.boolean().optional(),
  /** Whether the cluster has data that it must not lose. Set some time after the first write to any node. */
  hasData: z.boolean().optional(),
  cluster: ClusterIdentityShape.optional(),
  /** Whether the store holds the cluster's membership, which then replaces the configured peer list. */
  hasEpochs: z.boolean().optional(),
  /** Set if meta.json was lost and recreated, until the log has confirmed the node ID. */
  isRewritten: z.boolean().optional(),
  /** Whether the store has kept its data but changed its ID, after a loss or a rollback. */
  isRenewed: z.boolean().optional(),
  /**
   * The origins (the random part of a version) that this node has used since it began to refill this store from its
   * peers. Records with such an origin are new, so the recovery keeps them even if a peer lacks them.
   */
  recoveryOrigins: z.array(z.string()).optional(),
  /** The partitions that have received an offline import. See Lineage. */
  importedInto: z.array(z.string()).optional(),
  /** The backup that this store was restored from. */
  restoredFrom: z.object({ storeId: z.string(), madeAtMs: z.number() }).optional(),
});
const UncheckedMeta = Meta.refine(({ format }) => format < CHECKED_FORMAT || format > STORE_FORMAT);

export type StoreMeta = z.infer<typeof Meta>;

/** Reads meta.json, or creates it with a new store ID. Throws FORMAT_UNKNOWN or BAD_CONFIG. */
export function ensureMeta(dataDir: string, nodeId: string): StoreMeta {
  if (!existsSync(join(dataDir, FILE))) {
    // meta.json is written before the log is created, so this log's format is unknown.
    if (existsSync(join(dataDir, 'log', 'data.mdb'))) {
      throw new MendlogError(
        'FORMAT_UNKNOWN',
        `${dataDir} has a log and no meta.json, which identifies it: if this is the right directory, ${REMEDY}`,
      );
    }
    const meta: StoreMeta = { format: STORE_FORMAT, nodeId, storeId: randomUUID() };
    writeMeta(dataDir, meta);
    return meta;
  }
  const meta = readMeta(dataDir);
  checkNode(dataDir, meta, nodeId);
  return meta;
}

/** Throws BAD_CONFIG if the directory belongs to another node. */
export function checkNode(dataDir: string, meta: StoreMeta, nodeId: string): void {
  if (meta.nodeId !== nodeId)
    throw new MendlogError('BAD_CONFIG', `${dataDir} belongs to node ${meta.nodeId}, not to ${nodeId}`);
}

/** Replaces a missing or corrupt meta.json. The remaining fields are restored from the log when the store opens. */
export function rewriteLostMeta(dataDir: string, nodeId: string, formatOfLog: () => number): void {
  if (metaOf(dataDir) !== undefined) return;
  writeMeta(dataDir, {
    format: formatOfLog(),
    nodeId,
    storeId: randomUUID(),
    isRewritten: true,
    isRenewed: true,
  });
}

/** Reads meta.json to open a store. Throws FORMAT_UNKNOWN, or BAD_CONFIG if the file is missing or has a `refusal`. */
export function readMeta(dataDir: string): StoreMeta {
  const path = join(dataDir, FILE);
  if (!existsSync(path))
    throw new MendlogError('BAD_CONFIG', `${dataDir} is not a data directory: it has no meta.json`);
  const meta = parse(path);
  if (meta.format < OLDEST_FORMAT || meta.format > STORE_FORMAT) {
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `${dataDir} has store format ${meta.format}, but this version of Mendlog supports formats ${OLDEST_FORMAT} to ${STORE_FORMAT}`,
    );
  }
  if (meta.refusal !== undefined) throw new MendlogError('BAD_CONFIG', `${dataDir} ${meta.refusal}`);
  return meta;
}

/**
 * Returns the check value of the secret. Throws BAD_CONFIG if the directory was written with another one:
 * every stored record would look corrupt, and new records would look corrupt to all other nodes.
 */
export function checkSecret(
  dataDir: string,
  known: string | undefined,
  { kernel, secret }: { kernel: DigestKernel; secret: Uint8Array },
): string {
  const secretCheck = secretCheckText(kernel, secret);
  if (known !== undefined && known !== secretCheck)
    throw new MendlogError('BAD_CONFIG', `${dataDir} was written under another cluster secret: use that one`);
  return secretCheck;
}

/** Throws LOG_DAMAGED if the directory had a log that is now missing. */
export function checkLogIsThere(dataDir: string, { logId }: StoreMeta): void {
  const folder = join(dataDir, 'log');
  const path = join(folder, 'data.mdb');
  if (logId === undefined || (existsSync(path) && statSync(path).size > 0)) return;
  // If `log` is not a directory, the problem is a different one, and opening the log reports it.
  if (existsSync(folder) && !statSync(folder).isDirectory()) return;
  throw new MendlogError('LOG_DAMAGED', `the log in ${dataDir} is gone: ${path} is missing or empty`);
}

/** Throws LOG_DAMAGED if the log is not the one recorded in meta.json. */
export function checkLogIsSame(dataDir: string, meta: StoreMeta, logId: string | undefined): void {
  if (meta.logId === undefined || meta.logId === logId) return;
  throw new MendlogError('LOG_DAMAGED', `the log in ${dataDir} belongs to a different store`);
}

/** Reads the meta.json of any directory, including a backup. Throws FORMAT_UNKNOWN. */
export function peekMeta(folder: string): StoreMeta {
  return parse(join(folder, FILE));
}

/** Like peekMeta(), but returns undefined if the file is missing or corrupt, which opening the store reports. */
export function metaOf(folder: string): StoreMeta | undefined {
  try {
    return peekMeta(folder);
  } catch {
    return undefined;
  }
}

export function writeMeta(dataDir: string, meta: StoreMeta): void {
  writeDurably(join(dataDir, FILE), checkedJson(FILE, meta));
}

export function writeMetaInBackground(
  dataDir: string,
  meta: StoreMeta,
  isOvertaken: () => boolean,
): Promise<void> {
  return writeInBackground(join(dataDir, FILE), checkedJson(FILE, meta), isOvertaken);
}

function parse(path: string): StoreMeta {
  try {
    return Meta.parse(parseCheckedJson(FILE, readFileSync(path, 'utf8'), UncheckedMeta));
  } catch (cause) {
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `${path} is corrupt or does not describe a Mendlog data directory: if this is the right directory, ${REMEDY}`,
      {
        cause,
      },
    );
  }
}
