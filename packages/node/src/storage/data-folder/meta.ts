/**
 * meta.json: what a data folder is. It is written before anything else and refuses a folder of
 * another format or another node before anything is touched.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { ClusterIdentityShape } from '../../common/cluster-identity-schema.js';
import { checkedJson, parseCheckedJson } from './checked-json.js';
import { writeDurably } from './durable-file.js';

export const STORE_FORMAT = 10;
/** Earlier releases left this format after a clean stop and in backups. It is converted when the store opens. */
export const LEGACY_FORMAT = 8;
/** The same with a journal. */
const LEGACY_JOURNAL_FORMAT = 9;
const FILE = 'meta.json';
const REMEDY = 'start the node once with --recover (createNode: recover) to rewrite that file';

const Meta = z.object({
  format: z.int(),
  nodeId: z.string(),
  storeId: z.string(),
  /** The arrival log that the store id stands for; not there until the log is. */
  logId: z.string().optional(),
  /** Tells the cluster secret that tags are made with from others, and nothing more of it. */
  secretCheck: z.string().optional(),
  /** Why no store opens the folder as it is: it is a backup, or not whole. */
  refusal: z.string().optional(),
  hasJournal: z.boolean().optional(),
  /** Set some time after the first write to any node: the cluster has a history that it must not lose. */
  hasData: z.boolean().optional(),
  cluster: ClusterIdentityShape.optional(),
  /** The store has taken a new id in place, after a loss or a rollback. */
  isRenewed: z.boolean().optional(),
  /** The processes that have run since the store began to recover, as origins of versions. */
  recoveryOrigins: z.array(z.string()).optional(),
  /** The backup that this store began with. */
  restoredFrom: z.object({ storeId: z.string(), madeAtMs: z.number() }).optional(),
});
const UncheckedMeta = Meta.refine(({ format }) => format !== STORE_FORMAT);

export type StoreMeta = z.infer<typeof Meta>;

/** Reads the folder's meta, or makes it with a fresh store id. Throws FORMAT_UNKNOWN or BAD_CONFIG. */
export function ensureMeta(dataDir: string, nodeId: string): StoreMeta {
  if (!existsSync(join(dataDir, FILE))) {
    // Meta is written before a log is made: this one is of a format that nobody knows any more.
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

/** Throws BAD_CONFIG for the folder of another node. */
export function checkNode(dataDir: string, meta: StoreMeta, nodeId: string): void {
  if (meta.nodeId !== nodeId)
    throw new MendlogError('BAD_CONFIG', `${dataDir} belongs to node ${meta.nodeId}, not to ${nodeId}`);
}

/** Replaces a meta.json that is missing or corrupt, and returns whether it was. The log holds what is needed to complete it. */
export function rewriteLostMeta(dataDir: string, nodeId: string): boolean {
  try {
    peekMeta(dataDir);
    return false;
  } catch {
    writeMeta(dataDir, { format: STORE_FORMAT, nodeId, storeId: randomUUID(), isRenewed: true });
    return true;
  }
}

/** Keeps earlier releases out, before the log is converted. */
export function upgradeMeta(dataDir: string, meta: StoreMeta): StoreMeta {
  if (meta.format === STORE_FORMAT) return meta;
  const upgraded = { ...meta, format: STORE_FORMAT, hasJournal: meta.format === LEGACY_JOURNAL_FORMAT };
  writeMeta(dataDir, upgraded);
  return upgraded;
}

/** The meta of a folder that a store may open. Throws FORMAT_UNKNOWN, or BAD_CONFIG where there is none. */
export function readMeta(dataDir: string): StoreMeta {
  const path = join(dataDir, FILE);
  if (!existsSync(path))
    throw new MendlogError('BAD_CONFIG', `${dataDir} is no data folder of a node: it has no meta.json`);
  const meta = parse(path);
  if (meta.format < LEGACY_FORMAT || meta.format > STORE_FORMAT) {
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `${dataDir} has store format ${meta.format}, and this version of Mendlog knows formats ${LEGACY_FORMAT} to ${STORE_FORMAT}`,
    );
  }
  if (meta.refusal !== undefined) throw new MendlogError('BAD_CONFIG', `${dataDir} ${meta.refusal}`);
  return meta;
}

/**
 * Throws BAD_CONFIG where a folder was written under another secret: every record would look as if the disk
 * had changed it, and what is written would look so to all other nodes. Returns what tells this one from others.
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

/** Tells a secret from others, and nothing more of it. */
export function secretCheckText(kernel: DigestKernel, secret: Uint8Array): string {
  const key = kernel.deriveKey('mendlog 2026-11 secret check v1', secret);
  return Buffer.from(key.subarray(0, 16)).toString('hex');
}

/** Throws LOG_DAMAGED where the folder had a log, and has none any more. */
export function checkLogIsThere(dataDir: string, { logId }: StoreMeta): void {
  const folder = join(dataDir, 'log');
  const path = join(folder, 'data.mdb');
  if (logId === undefined || (existsSync(path) && statSync(path).size > 0)) return;
  // Something else of that name says that it is another folder that is wrong: opening it tells.
  if (existsSync(folder) && !statSync(folder).isDirectory()) return;
  throw new MendlogError('LOG_DAMAGED', `the log in ${dataDir} is gone: there is nothing in ${path}`);
}

/** Throws LOG_DAMAGED where the log is not the one that the folder had. */
export function checkLogIsSame(dataDir: string, meta: StoreMeta, logId: string): void {
  if (meta.logId === undefined || meta.logId === logId) return;
  throw new MendlogError('LOG_DAMAGED', `the log in ${dataDir} is another one than the store was made with`);
}

/** The meta of any folder, a backup included. Throws FORMAT_UNKNOWN. */
export function peekMeta(folder: string): StoreMeta {
  return parse(join(folder, FILE));
}

/** What tells the secret of a folder from others; also of one that no store may open. */
export function secretCheckOf(dataDir: string): string | undefined {
  return peekMeta(dataDir).secretCheck;
}

export function writeMeta(dataDir: string, meta: StoreMeta): void {
  writeDurably(join(dataDir, FILE), checkedJson(FILE, meta));
}

function parse(path: string): StoreMeta {
  try {
    return Meta.parse(parseCheckedJson(FILE, readFileSync(path, 'utf8'), UncheckedMeta));
  } catch (cause) {
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `${path} is not the description of a Mendlog data folder, or is corrupt: if this is the right directory, ${REMEDY}`,
      {
        cause,
      },
    );
  }
}
