/** Loads the files that a mirror has written to S3 back into a cluster. */

import { resolve } from 'node:path';
import type { Client } from '@mendlog/client';
import {
  checkNames,
  checkPartitionName,
  isForeignFile,
  MendlogError,
  messageOf,
  namesOf,
  readFrame,
} from '@mendlog/core';
import { decodedInput } from '@mendlog/node/decoded-input';
import { ClusterTarget } from '../import/cluster-target.ts';
import {
  expectComplete,
  IMPORT_OPTIONS,
  type ImportOptions,
  type ImportResult,
} from '../import/import-lines.ts';
import { ImportRules } from '../import/import-rules.ts';
import { SourceErasures } from '../import/source-erasures.ts';
import { DirectoryStore } from '../stores/directory-store.ts';
import { OBJECT_BYTES_MAX, type ObjectStore } from '../stores/object-store.ts';
import { openStore } from '../stores/open-store.ts';
import type { S3Options } from '../stores/s3-store.ts';
import { frameOfLine, isArchiveFile, partitionOfPath } from './archive-format.ts';
import { ArchivedKeys } from './archived-keys.ts';

export interface ArchiveImportOptions extends ImportOptions {
  /** One partition or one day of it, such as `s3://bucket/prefix/partition=api/date=2026-11-24`, or a copy on disk. */
  readonly from: string;
  /** How to connect to S3. */
  readonly s3?: S3Options | undefined;
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
}

const OPTION_NAMES = namesOf<ArchiveImportOptions>({ ...IMPORT_OPTIONS, from: true, s3: true, signal: true });

/**
 * Imports the files that a mirror has written to S3. Records keep their versions and times, so repeats in the
 * archive are stored once, and the import is safe to repeat. Rejects with NOT_FOUND, MALFORMED, or
 * BAD_REQUEST if the files belong to several partitions, and like `importPartition()`.
 */
export async function importArchive(client: Client, options: ArchiveImportOptions): Promise<ImportResult> {
  checkNames('importArchive', options, OPTION_NAMES);
  const { from, into, receipts, onProgress } = options;
  if (into !== undefined) checkPartitionName(into);
  using store = await openStore(from, options);
  // A relative path such as `.` does not show the partition's folder.
  const folder = store instanceof DirectoryStore ? resolve(from) : from;
  const names = [...(await store.list('')).keys()]
    .filter((name) => !isForeignFile(name) && isArchiveFile(`${folder}/${name}`))
    .sort();
  if (names.length === 0)
    throw new MendlogError(
      'NOT_FOUND',
      `${from} has no files that a mirror wrote: name the folder of a partition or a day (a backup is loaded with restore)`,
    );
  const origins = names.map((name) => partitionOfPath(`${folder}/${name}`) ?? options.partition);
  const [source, ...others] = new Set(origins.map((origin) => origin ?? into));
  if (source === undefined || others.includes(undefined))
    throw new MendlogError(
      'BAD_REQUEST',
      `${from} has files outside partition=NAME/date=YYYY-MM-DD/: name their partition with --into`,
    );
  if (others.length > 0 || source !== (options.partition ?? source))
    throw new MendlogError(
      'BAD_REQUEST',
      `name the folder of one partition or day, which ends in partition=${options.partition ?? source} or date=YYYY-MM-DD: ${from} has files of ${[source, ...others].slice(0, 3).join(', ')}`,
    );
  const target = new ClusterTarget(client, into ?? source, options);
  const rules = new ImportRules(target, options);
  const erasures = new SourceErasures(target, {
    source,
    isSourceUnknown: origins.includes(undefined),
    target: into ?? source,
    receipts,
  });
  async function* allRecords() {
    for (const name of names) yield (await framesIn(store, name)).map(readFrame);
  }
  let keys: ArchivedKeys | undefined;
  let records = 0;
  for (const name of names) {
    const frames = await framesIn(store, name);
    // Only an archive with keys is read twice.
    if (keys === undefined && frames.some((frame) => readFrame(frame).key !== undefined))
      keys = await ArchivedKeys.of(allRecords());
    await rules.store(await erasures.filter(frames), keys);
    records += frames.length;
    onProgress?.(records);
  }
  return expectComplete({ partition: into ?? source, records, ...rules.outcome() }, [...erasures.warnings()]);
}

async function framesIn(store: ObjectStore, name: string): Promise<Uint8Array[]> {
  const bytes = (await store.get(name)) ?? new Uint8Array(0);
  const frames: Uint8Array[] = [];
  try {
    for (const [line] of (await textOf(bytes)).matchAll(/\S[^\r\n]*/g)) frames.push(frameOfLine(line));
  } catch (cause) {
    const where = `${name} in ${store.location}, at record ${frames.length + 1}`;
    throw new MendlogError('MALFORMED', `cannot read ${where}: ${messageOf(cause)}`, { cause });
  }
  return frames;
}

/** Decodes a file to text. Accepts the same compression and encodings as the import of an export. */
async function textOf(bytes: Uint8Array): Promise<string> {
  if (bytes.length === 0) throw new MendlogError('MALFORMED', 'the file is empty');
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  for await (const chunk of decodedInput([bytes])) {
    text += decoder.decode(chunk, { stream: true });
    if (text.length > OBJECT_BYTES_MAX)
      throw new MendlogError('TOO_LARGE', `it has more than ${OBJECT_BYTES_MAX} characters`);
  }
  return text + decoder.decode();
}
