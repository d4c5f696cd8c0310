/** Exports a partition as JSON lines, readable by any program and by importPartition(). */

import { checkNames, MendlogError, namesOf, type Store, withoutErasers } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { endLine, headerLine, recordLine } from './export-format.js';
import { recordPages } from './record-pages.js';

export interface ExportOptions {
  /** Called repeatedly with the number of records so far. */
  readonly onProgress?: ((records: number) => void) | undefined;
}

const OPTION_NAMES = namesOf<ExportOptions>({ onProgress: true });

/**
 * Exports a partition of a store as JSON Lines, in chunks of complete lines. The export is not a snapshot: a
 * partition that is being written to is read page by page. Throws NOT_FOUND. If records are corrupt, it
 * yields all the others and then throws MALFORMED instead of yielding the end marker.
 */
export async function* exportPartition(
  store: Store,
  partition: string,
  options: ExportOptions = {},
): AsyncGenerator<string> {
  checkNames('exportPartition', options, OPTION_NAMES);
  const { onProgress } = options;
  const summary = store.summary(partition);
  if (summary === undefined) throw new MendlogError('NOT_FOUND', `there is no partition ${partition}`);
  yield headerLine(summary);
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
