/** Imports an exported partition into a store. */
import { checkPartitionName, type KnownLayout, MendlogError, type Store } from '@mendlog/core';
import { type Chunks, exportedText } from './decode-export.js';
import { readHeader, readLine } from './export-format.js';
import { ImportBatch } from './import-batch.js';
import { PresentValues } from './import-conflicts.js';
import { malformed, type NumberedLine, numberedLines } from './line-splitter.js';

/** If the store has a layout, the import checks for other nodes, which may hold newer key values. */
export interface ImportingStore extends Store {
  layout?(): KnownLayout | undefined;
}

export interface ImportOptions {
  /** The partition that the export must contain. */
  readonly partition?: string | undefined;
  /** The partition to store them in. Defaults to the one that was exported. */
  readonly into?: string | undefined;
  /** Overwrites keys with their exported values. By default, values unknown to the export are kept. */
  readonly overwrite?: boolean | undefined;
  readonly onProgress?: ((records: number) => void) | undefined;
}

export interface ImportResult {
  readonly partition: string;
  /** Records read. */
  readonly records: number;
  /** Records that did not exist before. */
  readonly added: number;
  /** Keys that kept a current value different from the exported one. */
  readonly kept: number;
  /** Keys whose current value was replaced by the exported one. */
  readonly replaced: number;
  /** The store's trim watermark if records at or below it were skipped; otherwise 0. */
  readonly trimmedTo: number;
  /** The store's fence if records at or below it were skipped; otherwise 0. */
  readonly fencedTo: number;
}

/**
 * Applies the export in batches, flushing each before reading more. Rejects with MALFORMED and a line number
 * for an invalid line, with BAD_REQUEST if the export contains a different partition or another node may have
 * newer values, and with the errors of Store.apply(). Batches applied before an error stay, as the message
 * reports; importing them again adds nothing.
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
        throw malformed(line.number, `unexpected content after the end marker on line ${end.number}`);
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
            `the end marker counts ${content.records} records, but the export has ${batch.records}`,
          );
        end = { records: content.records, number: line.number };
      } else if (batch.add(content.frame)) {
        await batch.apply();
        onProgress?.(batch.records);
      }
    }
    if (batch === undefined) throw malformed(1, 'the export is empty; expected a partition header');
    await batch.apply();
    if (end === undefined)
      throw malformed(
        last + 1,
        `the end marker is missing: the export is truncated after ${batch.records} records`,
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
      : `the first ${applied} records were imported; fix the problem and run the same import again to resume`;
  return new MendlogError(cause.code, `${cause.message}; ${stored}`, {
    details: { ...cause.details, imported: applied },
    cause,
  });
}

function checkPartition(partition: string, expected: string | undefined): void {
  if (expected === undefined || partition === expected) return;
  throw new MendlogError('BAD_REQUEST', `the export contains partition ${partition}, not ${expected}`);
}

/** Adds the line number to parse errors. A record with two keys throws a TypeError. */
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
