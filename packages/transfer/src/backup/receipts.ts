/**
 * The receipts of erasures, beside the backups of a cluster. A restore of any backup there leaves their records out.
 *
 *   erased/HASH OF THE PARTITION'S NAME/SHA-256 OF THE CONTENT    {"format":1,"partition":"app","records":[...]}
 */
import { bytesCodec, type Client, type EraseReceipt } from '@mendlog/client';
import {
  checkNames,
  decodeFrame,
  type ErasedRecord,
  type Eraser,
  encodeFrame,
  eraserOf,
  frameIsEraser,
  LIMITS,
  MendlogError,
  namesOf,
  parseRecordId,
  readFrame,
  toMendlogError,
  type Version,
  versionAfter,
  victimOf,
} from '@mendlog/core';
import { CONSUMERS_PARTITION, RECEIPT_PREFIX } from '@mendlog/core/extensions';
import type { PartitionSource } from '../cluster/partition-source.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { openStore } from '../stores/open-store.ts';
import type { S3Options } from '../stores/s3-store.ts';
import { sha256Of } from './chunks.ts';
import { backupIds } from './manifest.ts';
import type { RestoreParts } from './partition-loader.ts';

/** Where receipts are kept. */
export interface ReceiptLocation {
  /** The directory or `s3://bucket/prefix` that has the cluster's backups. */
  readonly backups: string;
  /** Settings for S3. */
  readonly s3?: S3Options | undefined;
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
}

const RECEIPTS = 'erased/';
const FORMAT = 1;
const RECEIPT_NAME = /\/([0-9a-f]{64})$/;

const OPTION_NAMES = namesOf<ReceiptLocation>({ backups: true, s3: true, signal: true });

/**
 * Saves the receipt of an erasure, so that no restore from these backups has its records. The receipt must have the
 * partition's full name, including any prefix that a token hides.
 */
export async function saveReceipt(receipt: EraseReceipt, options: ReceiptLocation): Promise<void> {
  checkNames('saveReceipt', options, OPTION_NAMES);
  using store = await openStore(options.backups, options);
  await putReceipt(store, receipt);
}

/**
 * Returns a reader of the saved receipts, for the `receipts` option of an import. The import then rejects with NOT_FOUND
 * if the location has neither backups nor receipts, and with BACKUP_INVALID if a receipt is corrupt.
 */
export function savedReceipts(options: ReceiptLocation): (partition: string) => AsyncIterable<ErasedRecord> {
  checkNames('savedReceipts', options, OPTION_NAMES);
  const { backups, s3, signal } = options;
  return async function* (partition) {
    using store = await openStore(backups, { s3, signal });
    if ((await backupIds(store)).length === 0 && (await store.list(RECEIPTS)).size === 0)
      throw new MendlogError('NOT_FOUND', `${store.location} has no backups of a cluster, and no receipts`);
    for await (const { records } of receiptsIn(store, folderOf(partition))) yield* records;
  };
}

/**
 * Erases the records of all saved receipts again, as is needed after all nodes were restored from node backups or
 * snapshots. Rejects with NOT_FOUND if there is no receipt. After applying the others, it rejects with BACKUP_INVALID if
 * one is corrupt, and like `partition.erase()` if copies are left.
 */
export async function reapplyReceipts(
  client: Client,
  options: ReceiptLocation,
): Promise<{ erased: number; isComplete: boolean }> {
  checkNames('reapplyReceipts', options, OPTION_NAMES);
  using store = await openStore(options.backups, options);
  const { signal } = options;
  let [receipts, erased, isComplete] = [0, 0, true];
  let conflict: unknown;
  for await (const { partition, records } of receiptsIn(store, RECEIPTS)) {
    receipts++;
    if ((await client.partition(partition).details({ signal })) === undefined) continue;
    const versions = records.map(({ version }) => version);
    try {
      const result = await client.partition(partition).erase(versions, { signal });
      erased += result.erased.length;
      isComplete &&= result.isComplete;
    } catch (thrown) {
      if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
      conflict ??= thrown;
    }
  }
  if (conflict !== undefined) throw conflict;
  if (receipts === 0) throw new MendlogError('NOT_FOUND', `${store.location} has no receipts`);
  return { erased, isComplete };
}

/**
 * Saves receipts for the erasers (the records that replace erased ones) among the frames being backed up, so that the
 * erasures apply to the older backups too.
 */
export async function saveReceiptsOf(
  store: ObjectStore,
  partition: string,
  frames: readonly Uint8Array[],
): Promise<void> {
  const records = frames.filter((frame) => frameIsEraser(frame)).map((frame) => victimOf(decodeFrame(frame)));
  while (records.length > 0)
    await putReceipt(store, { partition, records: records.splice(0, LIMITS.erasedVersionsMax) });
}

/** Copies the receipts that the cluster keeps to its backups. `internal` reads the consumers' partition. */
export async function backUpReceipts(internal: PartitionSource, store: ObjectStore): Promise<void> {
  const saved = await store.list(RECEIPTS);
  for await (const frames of internal.keys({ prefix: RECEIPT_PREFIX }))
    for (const { key = '', value } of frames.map(readFrame)) {
      const [, partition = '', checksum] = key.split('/');
      const name = folderOf(partition) + checksum;
      if (!saved.has(name)) await store.put(name, value);
    }
}

/** Copies all saved receipts into the cluster, so that they apply to later imports too. */
export async function restoreReceipts({ client, calls, store }: RestoreParts): Promise<void> {
  const internal = client.partition(CONSUMERS_PARTITION, { codec: bytesCodec });
  for await (const receipt of receiptsIn(store, RECEIPTS)) {
    const content = contentOf(receipt);
    const key = `${RECEIPT_PREFIX}${receipt.partition}/${sha256Of(content)}`;
    await calls.retried(() => internal.put(key, content, { consistency: 'QUORUM' }));
  }
}

/** The erased records of one partition, during its restore. */
export class ErasedRecords {
  /** The number of erasers among the frames returned by replaceIn(), including those that the backup already had. */
  count = 0;
  /** The versions of the erased records, by their hexadecimal append keys. */
  readonly #versions = new Map<string, string>();

  /** Reads the partition's receipts. Rejects with BACKUP_INVALID if one is corrupt or from a later release. */
  static async read(store: ObjectStore, partition: string): Promise<ErasedRecords> {
    const erased = new ErasedRecords();
    for await (const { records } of receiptsIn(store, folderOf(partition)))
      for (const { appendKey, version } of records) erased.#versions.set(appendKey, version);
    return erased;
  }

  get isEmpty(): boolean {
    return this.#versions.size === 0;
  }

  /** Whether a receipt names this append key. */
  has(appendKey: Buffer): boolean {
    return this.#versions.has(appendKey.toString('hex'));
  }

  /**
   * Builds an eraser for a record that the backup may lack, or returns undefined if no receipt names its append key.
   * The version skips the one that replaceIn() uses, since two different frames must not share a version.
   */
  eraserFor(id: Buffer, timeMs: number): Uint8Array | undefined {
    const text = this.#versions.get(id.toString('hex'));
    if (text === undefined) return undefined;
    const version = parseRecordId(text) as Version;
    const victim = encodeFrame({ version, timeMs, value: new Uint8Array(0), append: { id, attempt: 0 } });
    return eraserFrameOf(victim, versionAfter(version) ?? version);
  }

  /**
   * Replaces each erased record with its eraser, under the next version with the same counter. Leaving it out instead
   * could leave the partition's head behind a consumer's position, and would let an import bring the record back.
   */
  replaceIn(frames: readonly Uint8Array[], isErased?: (frame: Uint8Array) => boolean): Uint8Array[] {
    const replaced = frames.map((frame) => {
      if (isErased?.(frame)) return eraserFrameOf(frame, readFrame(frame).version);
      const eraser = this.isEmpty ? undefined : eraserOf(frame);
      if (eraser === undefined || !this.#versions.has(victimOf(eraser).appendKey)) return frame;
      return eraserFrameOf(frame, readFrame(frame).version);
    });
    this.count += replaced.filter((frame) => frameIsEraser(frame)).length;
    return replaced;
  }

  warningsFor(partition: string): string[] {
    const warning = `erased records of ${partition} that are counted, but were not restored: ${this.count}`;
    return this.count > 0 ? [warning] : [];
  }
}

/** Encodes the eraser of an appended record, under the version that follows `after`. */
function eraserFrameOf(victim: Uint8Array, after: Version): Uint8Array {
  const { timeMs } = readFrame(victim);
  return encodeFrame({ ...(eraserOf(victim) as Eraser), version: versionAfter(after) ?? after, timeMs });
}

/**
 * Returns the folder of a partition's receipts. It is named by a hash, because some file systems ignore case and
 * reserve certain names.
 */
function folderOf(partition: string): string {
  return `${RECEIPTS}${sha256Of(partition).slice(0, 32)}/`;
}

function contentOf({ partition, records }: EraseReceipt): Buffer {
  return Buffer.from(JSON.stringify({ format: FORMAT, partition, records }));
}

async function putReceipt(store: ObjectStore, receipt: EraseReceipt): Promise<void> {
  const content = contentOf(receipt);
  await store.put(folderOf(receipt.partition) + sha256Of(content), content);
}

/** Yields the intact receipts in a folder. Then throws BACKUP_INVALID if there was any other. */
async function* receiptsIn(store: ObjectStore, folder: string): AsyncGenerator<EraseReceipt> {
  let corrupt: string | undefined;
  for (const name of (await store.list(folder)).keys()) {
    const checksum = RECEIPT_NAME.exec(name)?.[1];
    if (checksum === undefined) continue;
    const content = await store.get(name);
    const receipt =
      content && sha256Of(content) === checksum ? JSON.parse(Buffer.from(content).toString()) : undefined;
    if (receipt?.format === FORMAT) yield receipt;
    else corrupt ??= name;
  }
  if (corrupt !== undefined)
    throw new MendlogError(
      'BACKUP_INVALID',
      `the receipt ${corrupt} in ${store.location} is corrupt or from a later release: without it, erased records would be restored; replace it with an intact copy, or delete it and repeat your erasures after a restore`,
    );
}
