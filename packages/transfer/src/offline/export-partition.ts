/** Exports a partition as JSON lines, readable by any program and by importPartition(). */

import { checkNames, MendlogError, namesOf, withoutErasers } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { endLine, headerLine, recordLine } from './export-format.ts';
import { hasOtherNodes, type MemberStore, nodesOf } from './other-nodes.ts';
import { recordPages } from './record-pages.ts';

export interface ExportOptions {
  /** Exports the store's copy although it belongs to a cluster, whose other nodes may have later writes and deletes. */
  readonly allowIncomplete?: boolean | undefined;
  /** Called repeatedly with the number of records so far. */
  readonly onProgress?: ((records: number) => void) | undefined;
}

const OPTION_NAMES = namesOf<ExportOptions>({ allowIncomplete: true, onProgress: true });

/**
 * Exports a partition of a store as JSON Lines, in chunks of complete lines. The export is not a snapshot: a
 * partition that is being written to is read page by page. Throws NOT_FOUND, or BAD_CONFIG if
 * `allowIncomplete` is needed. If records are corrupt, it
 * yields all the others and then throws MALFORMED instead of yielding the end marker.
 */
export async function* exportPartition(
  store: MemberStore,
  partition: string,
  options: ExportOptions = {},
): AsyncGenerator<string> {
  checkNames('exportPartition', options, OPTION_NAMES);
  const { onProgress } = options;
  // A store that was restored from a backup is exempt, because the export is meant to be that backup's contents.
  if (hasOtherNodes(store) && store.lineage?.backupMs === undefined && options.allowIncomplete !== true)
    throw new MendlogError(
      'BAD_CONFIG',
      `this data is from one node of a cluster (${nodesOf(store).join(', ')}), so it may lack records of ${partition} and have deleted ones: export with --cluster (exportFromCluster), or take this node's copy with --allow-incomplete (allowIncomplete)`,
    );
  const summary = store.summary(partition);
  if (summary === undefined) throw new MendlogError('NOT_FOUND', `there is no partition ${partition}`);
  yield headerLine({
    ...summary,
    options: store.catalog().find((entry) => entry.partition === partition)?.options,
  });
  let records = 0;
  let damaged = 0;
  for (const page of recordPages(store, partition)) {
    const frames = withoutErasers(page.frames);
    records += frames.length;
    damaged += page.damaged;
    if (frames.length > 0) yield frames.map(recordLine).join('');
    onProgress?.(records);
    await systemRuntime.nextIteration();
  }
  if (damaged > 0) throw unreadable(partition, { damaged, records });
  yield endLine(records);
}

function unreadable(partition: string, counts: { damaged: number; records: number }): MendlogError {
  const { damaged, records } = counts;
  const of = `${damaged} of ${damaged + records} records of ${partition}`;
  return new MendlogError(
    'MALFORMED',
    `${of} do not match their digests; repair the corrupt records from another replica first`,
    { details: { damaged, records } },
  );
}
