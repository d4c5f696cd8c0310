/** Exports from and imports into a running cluster, in the same format as for a stopped node. */
import type { Client } from '@mendlog/client';
import {
  checkNames,
  checkPartitionName,
  frameIsTombstone,
  framePutKey,
  isSerialPartition,
  MendlogError,
  namesOf,
  withoutErasers,
  YieldedKeys,
} from '@mendlog/core';
import type { Chunks } from '@mendlog/node/decoded-input';
import { ClusterTarget } from '../import/cluster-target.ts';
import {
  IMPORT_OPTIONS,
  type ImportOptions,
  type ImportResult,
  importLines,
} from '../import/import-lines.ts';
import { endLine, headerLine, recordLine } from '../offline/export-format.ts';
import { ClusterCalls } from './cluster-calls.ts';
import { PartitionSource } from './partition-source.ts';

interface Cancellable {
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
}

export interface ClusterExportOptions extends Cancellable, Pick<ImportOptions, 'onProgress'> {
  /** Called if a trim may have removed records, or a key may appear twice. By default, Node.js prints a warning. */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

const EXPORT_NAMES = namesOf<ClusterExportOptions>({ signal: true, onProgress: true, onWarning: true });

/**
 * Exports a partition of a running cluster as JSON Lines. Yields chunks of complete lines, with everything
 * that was acknowledged before the call. A key that exists throughout appears once, unless the partition is
 * serial or `onWarning` says otherwise; then its higher version is the current one. Throws NOT_FOUND. If records have
 * no intact copy, it yields all the others, and then throws READ_TIMEOUT instead of yielding the end marker. In a serial
 * partition, it throws CONFLICT if a trim, a drop or a purge of deleted keys overtakes it.
 *
 * After a header, each line is an object with a record's `version`, `timeMs` and base64 `value`. Puts and deletes
 * also have `key` and `tombstone`. Appends have `append`, with a hexadecimal `id` and an `attempt`. The header has
 * any time zone and log format in `options`. The last line gives the number of records, so that an import notices a
 * truncated file.
 */
export async function* exportFromCluster(
  client: Client,
  partition: string,
  options: ClusterExportOptions = {},
): AsyncGenerator<string> {
  checkNames('exportFromCluster', options, EXPORT_NAMES);
  const { signal, onProgress, onWarning = (warning) => process.emitWarning(warning) } = options;
  checkPartitionName(partition);
  const source = new PartitionSource(new ClusterCalls(client, signal), partition, { skipsLost: true });
  const start = await source.begin();
  const { head, trimmedTo } = start;
  if (start.options === undefined && head <= trimmedTo)
    throw new MendlogError('NOT_FOUND', `there is no partition ${partition}`);
  yield headerLine({ partition, head, trimmedTo, options: start.options });
  let records = 0;
  let mayRepeat = false;
  const keys = new YieldedKeys();
  // The later records of a serial partition complete its snapshot.
  const isWanted = (frame: Uint8Array) =>
    isSerialPartition(partition) || frameIsTombstone(frame) || keys.add(framePutKey(frame));
  const rewritten = source.rewrittenKeys(start);
  const parts = [source.pages({ from: trimmedTo + 1, to: head }, { withErasers: true }), rewritten];
  for (const pages of source.withoutHoles(parts, start))
    for await (const page of pages) {
      const frames = withoutErasers(page).filter(isWanted);
      mayRepeat ||= pages === rewritten && keys.isFull && frames.length > 0;
      records += frames.length;
      if (frames.length > 0) yield frames.map(recordLine).join('');
      onProgress?.(records);
    }
  if (mayRepeat)
    onWarning(
      `${partition} has over 64 MiB of keys, so the export may list twice those that were written meanwhile`,
    );
  const end = await source.describe();
  const purge = source.purgeAfter(head, end);
  if (purge !== undefined) throw purge;
  if (end.trimmedTo > trimmedTo)
    onWarning(`${partition} was trimmed during the export, which may lack records up to ${end.trimmedTo}`);
  if (source.lostRecords > 0)
    throw new MendlogError(
      'READ_TIMEOUT',
      `${source.loss}: the export has all other records, and no end marker`,
      {
        details: { damaged: source.lostRecords, records },
      },
    );
  yield endLine(records);
}

const IMPORT_NAMES = namesOf<ImportOptions & Cancellable>({ ...IMPORT_OPTIONS, signal: true });

/**
 * Imports an exported partition into a running cluster. Records keep their versions, so it is safe to repeat.
 * A token is refused. Rejects like `importPartition()`.
 *
 * The input may be gzipped. The import fails if the target has a different record with the same version, or has
 * trimmed, dropped or purged the range of some records.
 */
export async function importIntoCluster(
  client: Client,
  chunks: Chunks,
  options: ImportOptions & Cancellable = {},
): Promise<ImportResult> {
  checkNames('importIntoCluster', options, IMPORT_NAMES);
  return await importLines(chunks, (partition) => new ClusterTarget(client, partition, options), options);
}
