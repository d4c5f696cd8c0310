/** Brings the lines of an exported partition into a store. */
import { checkPartitionName, type KnownLayout, MendlogError, type Store } from '@mendlog/core';
import { type Chunks, exportedText } from './exported-text.js';
import { ImportBatch } from './import-batch.js';
import { malformed, type NumberedLine, numberedLines } from './line-splitter.js';
import { readHeader, readLine } from './partition-lines.js';
import { PresentValues } from './present-values.js';

/** A store that knows of the nodes of its cluster is asked: they may hold values of keys that it does not. */
export interface ImportingStore extends Store {
  layout?(): KnownLayout | undefined;
}

export interface ImportOptions {
  /** The partition that the lines have to be of. */
  readonly partition?: string | undefined;
  /** The partition to store them in. Defaults to the one that was exported. */
  readonly into?: string | undefined;
  /** Keys get the values that they have in the export; else a value stays that the export does not know of. */
  readonly overwrite?: boolean | undefined;
  readonly onProgress?: ((records: number) => void) | undefined;
}

export interface ImportResult {
  readonly partition: string;
  /** Records that were read. */
  readonly records: number;
  /** Those that were not there before. */
  readonly added: number;
  /** Keys whose present values differ from those of the export, and were kept. */
  readonly kept: number;
  /** Keys whose present values gave way to those of the export. */
  readonly replaced: number;
  /** The store's trim watermark, where some records lay at or below it and were left out; else 0. */
  readonly trimmedTo: number;
  /** The same of its fence: such records come too late. */
  readonly fencedTo: number;
}

/**
 * Applies batch after batch, each flushed before more is read. Rejects with MALFORMED and the number of a line that
 * cannot be used, with BAD_REQUEST where the lines are of another partition or another node may have newer values, and as
 * Store.apply() does. What was applied until then stays, as the message says; to import it again adds nothing.
 */
export async function importPartition(
  store: ImportingStore,
  chunks: Chunks,
  { partition: expected, into, overwrite = false, onProgress }: ImportOptions = {},
): Promise<ImportResult> {
  if (into !== undefined) checkPartitionName(into);
  let batch: ImportBatch | undefined;
  let end: { readonly records: number; readonly number: number } | undefined;
  let last = 0;
  try {
    for await (const line of numberedLines(exportedText(chunks))) {
      if (line.text.trim() === '') continue;
      last = line.number;
      if (end !== undefined)
        throw malformed(line.number, `nothing follows the last line, which is ${end.number}`);
      if (batch === undefined) {
        const { partition: exported, head } = read(line, readHeader);
        checkPartition(exported, expected);
        const partition = into ?? exported;
        const nodes = store.layout?.()?.nodes ?? [];
        batch = new ImportBatch(
          store,
          partition,
          new PresentValues(store, partition, { overwrite, head, nodes }),
        );
        continue;
      }
      const content = read(line, readLine);
      if ('records' in content) {
        if (content.records !== batch.records)
          throw malformed(
            line.number,
            `it counts ${content.records} records, and there are ${batch.records}`,
          );
        end = { records: content.records, number: line.number };
      } else if (batch.add(content.frame)) {
        await batch.apply();
        onProgress?.(batch.records);
      }
    }
    if (batch === undefined) throw malformed(1, 'there is none: the first line names the partition');
    await batch.apply();
    if (end === undefined)
      throw malformed(
        last + 1,
        `the last line is missing: the export was cut after ${batch.records} records`,
      );
  } catch (cause) {
    throw batch === undefined ? cause : unfinished(cause, batch.applied);
  }
  onProgress?.(batch.records);
  return { partition: batch.partition, records: batch.records, ...batch.outcome() };
}

function unfinished(cause: unknown, applied: number): unknown {
  if (!(cause instanceof MendlogError)) return cause;
  const stored =
    applied === 0
      ? 'nothing was imported'
      : `the first ${applied} records are imported: once this is mended, the same import goes on from there`;
  return new MendlogError(cause.code, `${cause.message}; ${stored}`, {
    details: { ...cause.details, imported: applied },
    cause,
  });
}

function checkPartition(partition: string, expected: string | undefined): void {
  if (expected === undefined || partition === expected) return;
  throw new MendlogError('BAD_REQUEST', `the export is of partition ${partition}, not of ${expected}`);
}

/** Whatever is wrong with a line, its number is named. A TypeError is what a record with two keys is. */
function read<Content>({ number, text }: NumberedLine, of: (text: string) => Content): Content {
  try {
    return of(text);
  } catch (cause) {
    if (cause instanceof MendlogError && cause.code === 'FORMAT_UNKNOWN') throw cause;
    if (cause instanceof MendlogError || cause instanceof TypeError)
      throw malformed(number, cause.message, cause);
    throw cause;
  }
}
