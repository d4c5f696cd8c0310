/** Loads the files that a mirror has written to S3 back into a cluster. */
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import type { Client } from '@mendlog/client';
import { checkPartitionName, MendlogError, messageOf } from '@mendlog/core';
import type { ImportOptions, ImportResult } from '@mendlog/node/formats';
import { ClusterTarget } from '../cluster/cluster-target.js';
import { OBJECT_BYTES_MAX, type ObjectStore } from '../stores/object-store.js';
import { openStore } from '../stores/open-store.js';
import type { S3Options } from '../stores/s3-store.js';
import { ARCHIVE_SUFFIX, frameOfLine, partitionOfPath } from './archive-format.js';

export interface ArchiveImportOptions extends ImportOptions {
  /** One partition or one day of it, such as `s3://bucket/prefix/partition=api/date=2026-11-24`, or a copy on disk. */
  readonly from: string;
  readonly s3?: S3Options | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Records keep their versions and times, so repeats in the archive are stored once, and the import is safe to repeat.
 * Rejects with NOT_FOUND, MALFORMED, or BAD_REQUEST if the files belong to several partitions.
 */
export async function importArchive(client: Client, options: ArchiveImportOptions): Promise<ImportResult> {
  const { from, into, s3, signal, onProgress } = options;
  if (into !== undefined) checkPartitionName(into);
  using store = await openStore(from, s3);
  const names = [...(await store.list('', signal)).keys()]
    .filter((name) => name.endsWith(ARCHIVE_SUFFIX))
    .sort();
  const [source, ...others] = new Set(names.map((name) => partitionOfPath(`${from}/${name}`)));
  if (source === undefined)
    throw new MendlogError(
      'NOT_FOUND',
      `${from} has no files that a mirror wrote (a backup is loaded with restore)`,
    );
  if (others.length > 0 || source !== (options.partition ?? source))
    throw new MendlogError(
      'BAD_REQUEST',
      `name the folder of one partition or day, which ends in partition=${options.partition ?? source} or date=YYYY-MM-DD: ${from} has files of ${[source, ...others].slice(0, 3).join(', ')}`,
    );
  const target = new ClusterTarget(client, into ?? source, options);
  let records = 0;
  for (const name of names) {
    const frames = await framesIn(store, name, signal);
    await target.store(frames);
    records += frames.length;
    onProgress?.(records);
  }
  return { partition: into ?? source, records, ...target.outcome() };
}

async function framesIn(
  store: ObjectStore,
  name: string,
  signal: AbortSignal | undefined,
): Promise<Uint8Array[]> {
  const bytes = (await store.get(name, signal)) ?? new Uint8Array(0);
  const frames: Uint8Array[] = [];
  try {
    const text = await promisify(gunzip)(bytes, { maxOutputLength: OBJECT_BYTES_MAX });
    for (const line of text.toString().split('\n')) if (line.trim() !== '') frames.push(frameOfLine(line));
  } catch (cause) {
    const where = `${name} in ${store.location}, at record ${frames.length + 1}`;
    throw new MendlogError('MALFORMED', `cannot read ${where}: ${messageOf(cause)}`, { cause });
  }
  return frames;
}
