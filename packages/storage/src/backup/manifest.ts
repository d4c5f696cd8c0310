/**
 * manifest.json describes a backup and is written last. A directory without it is not a backup, so an
 * interrupted backup is never mistaken for a complete one.
 *
 * It ends with the SHA-256 of its other fields, which detects corruption but not tampering.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { writeDurably } from '../data-dir/durable-file.ts';
import { OLDEST_FORMAT, peekMeta, STORE_FORMAT } from '../data-dir/meta-file.ts';

export const MANIFEST_FILE = 'manifest.json';
const FORMAT = 1;

const Count = z.int().min(0);
const Sha256 = z.string().regex(/^[0-9a-f]{64}$/);

/** Allows only the paths of a backup, so that a manifest cannot point outside its directory. */
const FilePath = z
  .string()
  .regex(
    /^(?:(?:meta|tokens)\.json|(?:log|index\/[0-9a-f-]{36})\/data\.mdb|log\/(?:journal-[01]|\d+\.segment))$/,
  );

const File = z.strictObject({ path: FilePath, bytes: Count, sha256: Sha256 });

const Partition = z.strictObject({
  name: z.string(),
  records: Count,
  /** Total size of the records' frames. */
  bytes: Count,
  head: Count,
  trimmedTo: Count,
  /** The partition's Merkle root in hex: 24 bytes that hold the sum of its record hashes and its record count. */
  root: z.string().regex(/^[0-9a-f]{48}$/),
});

const Manifest = z.strictObject({
  format: z.literal(FORMAT),
  storeFormat: z.int(),
  nodeId: z.string(),
  /** The store that was backed up. */
  storeId: z.string(),
  logId: z.string(),
  /** ISO 8601. */
  madeAt: z.string(),
  /** False if the store was still recovering. Missing in backups from earlier releases. */
  complete: z.boolean().optional(),
  files: z.array(File),
  partitions: z.array(Partition),
});

/** Describes the backup of a node: its origin, files and partitions. */
export type BackupManifest = Readonly<z.infer<typeof Manifest>>;
export type BackedUpFile = Readonly<z.infer<typeof File>>;
export type BackedUpPartition = Readonly<z.infer<typeof Partition>>;

const Versioned = z.looseObject({ format: z.int() });
const Sealed = z.looseObject({ sha256: Sha256 });

export function writeManifest(
  folder: string,
  facts: Omit<BackupManifest, 'format' | 'storeFormat'>,
): BackupManifest {
  const manifest: BackupManifest = { format: FORMAT, storeFormat: peekMeta(folder).format, ...facts };
  const sealed = { ...manifest, sha256: sha256Of(manifest) };
  writeDurably(join(folder, MANIFEST_FILE), `${JSON.stringify(sealed, null, 2)}\n`);
  return manifest;
}

/**
 * Reads and verifies a backup's manifest. Throws BACKUP_INVALID, or FORMAT_UNKNOWN if this version of Mendlog does not
 * support the backup's format.
 */
export function readManifest(folder: string): BackupManifest {
  const path = join(folder, MANIFEST_FILE);
  if (!existsSync(path)) {
    throw new MendlogError(
      'BACKUP_INVALID',
      `${folder} is not a backup, or is incomplete: it has no ${MANIFEST_FILE}`,
    );
  }
  const content = parsed(path);
  const { format } = checked(Versioned, content, path);
  if (format !== FORMAT) throw unknownFormat(folder, { what: 'backup', format, known: FORMAT });
  const { sha256, ...manifest } = checked(Sealed, content, path);
  if (sha256 !== sha256Of(manifest)) throw damaged(path);
  const { storeFormat } = checked(Manifest, manifest, path);
  if (storeFormat < OLDEST_FORMAT || storeFormat > STORE_FORMAT)
    throw unknownFormat(folder, { what: 'store', format: storeFormat, known: STORE_FORMAT });
  return checked(Manifest, manifest, path);
}

function parsed(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (cause) {
    throw damaged(path, cause);
  }
}

function checked<Output>(schema: z.ZodType<Output>, content: unknown, path: string): Output {
  const result = schema.safeParse(content);
  if (!result.success) throw damaged(path, result.error);
  return result.data;
}

function sha256Of(content: object): string {
  return createHash('sha256').update(JSON.stringify(content)).digest('hex');
}

function damaged(path: string, cause?: unknown): MendlogError {
  return new MendlogError('BACKUP_INVALID', `${path} is corrupt; take another backup`, {
    cause,
  });
}

function unknownFormat(
  folder: string,
  { what, format, known }: { what: string; format: number; known: number },
): MendlogError {
  return new MendlogError(
    'FORMAT_UNKNOWN',
    `${folder} has ${what} format ${format}, but this version of Mendlog supports format ${known}`,
  );
}
