/**
 * The manifest of a cluster backup: `backups/ID`, gzipped, with a line of JSON followed by a line with its SHA-256. It
 * is written last, so a backup exists only once it has ended. IDs sort in the order of the backups. The ID of a backup
 * that lacks lost records ends in `-incomplete`, so earlier releases do not see it.
 */
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { MendlogError } from '@mendlog/core';
import type { PartitionOptions, TokenEntry } from '@mendlog/core/cluster';
import type { RetentionRule } from '@mendlog/core/extensions';
import { OBJECT_BYTES_MAX, type ObjectStore } from '../stores/object-store.ts';
import type { S3Options } from '../stores/s3-store.ts';
import { bytesOf, type Chunk, sha256Of } from './chunks.ts';

export interface ClusterBackupLocation {
  /** A directory or `s3://bucket/prefix`. */
  readonly from: string;
  /** Which of its backups to use: an ID, or the number that a complete one begins with. Defaults to the latest complete one. */
  readonly id?: string | undefined;
  /** How to connect to S3. */
  readonly s3?: S3Options | undefined;
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
  /** Called repeatedly with the progress so far. */
  readonly onProgress?: ((progress: TransferProgress) => void) | undefined;
}

export interface TransferProgress {
  readonly records: number;
  /** The total number of records. While a backup is being made, this is an estimate. */
  readonly recordsInAll: number;
}

export interface BackupSummary {
  readonly id: string;
  /** When the backup began, as an ISO 8601 timestamp. */
  readonly madeAt: string;
  readonly partitions: number;
  readonly records: number;
  /** The size of the backup's chunks, including those that it shares with other backups. */
  readonly bytes: number;
  /** Set if the backup lacks records that had no intact copy. The warnings name them. */
  readonly isIncomplete?: true;
  readonly warnings: readonly string[];
}

export interface BackedUpRange {
  /** The first counter of the range. Both `from` and `to` are inclusive. */
  readonly from: number;
  readonly to: number;
  /** The SHA-256 of the segments' digests. Absent if the replicas differed or the range changed during the read. */
  readonly digest?: string | undefined;
  readonly chunks: readonly Chunk[];
}

export interface BackedUpPartition {
  readonly name: string;
  readonly options?: PartitionOptions | undefined;
  readonly trimmedTo: number;
  /** The purge watermark after the records were read. */
  readonly purgedTo?: number | undefined;
  readonly ranges: readonly BackedUpRange[];
  /** The digest of all records, if they are a slice of a shared chunk. */
  readonly digest?: string | undefined;
  /** The chunks with the keys that were written during the backup. Of a serial partition, all such records. */
  readonly rewritten: readonly Chunk[];
  /** The head of a serial partition. The backup has all writes up to it, and no others. */
  readonly head?: number | undefined;
}

export interface InternalChunk extends Chunk {
  readonly hasIdempotencyKeys?: true;
}

export interface Manifest {
  readonly format: number;
  readonly id: string;
  readonly madeAt: string;
  readonly warnings: readonly string[];
  readonly partitions: readonly BackedUpPartition[];
  /**
   * The chunks with the consumers' state. Those with idempotency keys are listed here too, so that a prune by an
   * earlier release keeps them.
   */
  readonly consumers: readonly InternalChunk[];
  readonly tokens: readonly TokenEntry[];
  /**
   * The founder IDs that identify the cluster, and the clusters that it was restored from. Missing in the backups of
   * earlier releases.
   */
  readonly founders?: readonly string[];
  /** The retention rules. Missing in the backups of earlier releases. */
  readonly rules?: readonly RetentionRule[];
}

/**
 * Formats 1 to 3 have the same layout. In the latest manifest, the number keeps out the releases whose backups reuse
 * chunks of any generation, which a prune may delete. Format 4 has slices of chunks.
 */
const FORMATS = [1, 2, 3, 4];

/** Returns the lowest format that can describe a new backup of these partitions. */
export function formatOf(partitions: readonly BackedUpPartition[]): number {
  return partitions.some(({ digest }) => digest !== undefined) ? 4 : 3;
}

export const INCOMPLETE = '-incomplete';
export const BACKUPS = 'backups/';
/**
 * The folder of claims. A claim is a copy of a manifest, written before the manifest itself so that a prune keeps its
 * chunks (see publish-backup.ts). Earlier releases write none.
 */
export const CLAIMS = 'claims/';
const ID = /^\d{6}-\d{8}T\d{6}Z-[0-9a-f]{4}(-incomplete)?$/;

/** The IDs of the backups, oldest first. */
export async function backupIds(store: ObjectStore): Promise<string[]> {
  const ids = await idsIn(store, BACKUPS);
  if (new Set(ids.map(numberOf)).size === ids.length) return ids;
  // Among backups with the same number, which ran at the same time, sort those with a claim last: only they are sure to
  // have been seen by a prune.
  const claimed = new Set(await idsIn(store, CLAIMS));
  return ids.sort((a, b) => numberOf(a) - numberOf(b) || Number(claimed.has(a)) - Number(claimed.has(b)));
}

export async function idsIn(store: ObjectStore, folder: string): Promise<string[]> {
  const names = [...(await store.list(folder)).keys()];
  return names
    .map((name) => name.slice(folder.length))
    .filter(isBackupId)
    .sort();
}

export function isBackupId(text: string): boolean {
  return ID.test(text);
}

/** Returns the sequence number with which a backup's ID begins, or 0 for undefined. */
export function numberOf(id: string | undefined): number {
  return Number.parseInt(id ?? '0', 10);
}

/** Returns the ID for the backup after `lastId`. The suffix keeps two backups that begin in the same second apart. */
export function nextId(lastId: string | undefined, madeAt: string, suffix: string): string {
  const number = String(numberOf(lastId) + 1).padStart(6, '0');
  return `${number}-${madeAt.replace(/[-:]|\.\d+/g, '')}-${suffix}`;
}

/** Rejects with TOO_LARGE if the manifest is too large to be read back. */
export async function packManifest(manifest: Manifest): Promise<Uint8Array> {
  const text = JSON.stringify(manifest);
  if (Buffer.byteLength(text) > OBJECT_BYTES_MAX - 100)
    throw new MendlogError('TOO_LARGE', `the manifest would have more than ${OBJECT_BYTES_MAX} bytes`);
  return await promisify(gzip)(`${text}\n${sha256Of(text)}\n`);
}

/**
 * Reads the manifest of the given backup, or of the latest complete one. Rejects with BACKUP_INVALID, or FORMAT_UNKNOWN
 * for a newer format.
 */
export async function readManifest(store: ObjectStore, given?: string): Promise<Manifest> {
  const ids = await backupIds(store);
  const id =
    given === undefined
      ? ids.findLast((one) => !one.endsWith(INCOMPLETE))
      : (ids.findLast((one) => numberOf(one) === Number(given)) ?? given);
  if (id !== given && id?.endsWith(INCOMPLETE))
    throw new MendlogError(
      'BACKUP_INVALID',
      `the backup ${given} lacks records: to use it anyway, give its full ID ${id}`,
    );
  const manifest = id !== undefined && ids.includes(id) ? await manifestAt(store, BACKUPS + id) : undefined;
  if (manifest === undefined) {
    const what = id === undefined || ids.length === 0 ? 'no complete backup of a cluster' : `no backup ${id}`;
    const latest = ids.length === 0 ? '' : `; its latest is ${ids.at(-1)}`;
    throw new MendlogError('BACKUP_INVALID', `${store.location} has ${what}${latest}`);
  }
  const later =
    given === undefined && id !== ids.at(-1)
      ? [`the later backup ${ids.at(-1)} is used only if you name it`]
      : [];
  return { ...manifest, warnings: [...manifest.warnings, ...later] };
}

/**
 * Reads and verifies the manifest in a file, or resolves to undefined if it is missing. Rejects like `readManifest`.
 */
export async function manifestAt(store: ObjectStore, name: string): Promise<Manifest | undefined> {
  const packed = await store.get(name);
  if (packed === undefined) return undefined;
  const plain = await promisify(gunzip)(packed, { maxOutputLength: OBJECT_BYTES_MAX }).catch(() => '');
  const [text = '', checksum] = plain.toString().split('\n');
  if (checksum !== sha256Of(text))
    throw new MendlogError('BACKUP_INVALID', `${name} in ${store.location} is corrupt`);
  const manifest: Manifest = JSON.parse(text);
  if (FORMATS.includes(manifest.format)) return manifest;
  throw new MendlogError(
    'FORMAT_UNKNOWN',
    `the backup has format ${manifest.format}, but this version of Mendlog supports formats 1 to ${FORMATS.at(-1)}`,
  );
}

export function chunksOf({ ranges, rewritten }: BackedUpPartition): Chunk[] {
  return [...ranges.flatMap(({ chunks }) => chunks), ...rewritten];
}

export function allChunksOf({ consumers, partitions }: Manifest): Chunk[] {
  return [...consumers, ...partitions.flatMap(chunksOf)];
}

export function summaryOf({ id, madeAt, warnings, partitions }: Manifest): BackupSummary {
  const chunks = partitions.flatMap(chunksOf);
  const records = chunks.reduce((sum, chunk) => sum + chunk.records, 0);
  const bytes = Math.round(chunks.reduce((sum, chunk) => sum + bytesOf(chunk), 0));
  return {
    id,
    madeAt,
    partitions: partitions.length,
    records,
    bytes,
    warnings,
    ...(id.endsWith(INCOMPLETE) && { isIncomplete: true }),
  };
}
