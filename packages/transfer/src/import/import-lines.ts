/** Reads an exported partition, and hands its records to a target in batches. */
import { checkPartitionName, type ErasedRecord, LIMITS, MendlogError } from '@mendlog/core';
import { type Chunks, decodedInput } from '@mendlog/node/decoded-input';
import { readHeader, readLine } from '../offline/export-format.ts';
import { malformed, type NumberedLine, numberedLines } from '../offline/line-splitter.ts';
import { ExportedOptions, type OptionChoices } from './exported-options.ts';
import { ImportRules, type ImportTarget, type RuleOptions } from './import-rules.ts';
import { SourceErasures } from './source-erasures.ts';

export interface ImportOptions extends RuleOptions, OptionChoices {
  /** The partition that the export must contain. */
  readonly partition?: string | undefined;
  /** The partition to store the records in. Defaults to the one that was exported. */
  readonly into?: string | undefined;
  /**
   * Yields further erased records of the exported partition, which are left out. Pass the result of `savedReceipts()`
   * from `mendlog/transfer`.
   */
  readonly receipts?: ((partition: string) => AsyncIterable<ErasedRecord>) | undefined;
  /** Called repeatedly with the number of records so far. */
  readonly onProgress?: ((records: number) => void) | undefined;
}

export const IMPORT_OPTIONS = {
  partition: true,
  into: true,
  overwrite: true,
  allowExpired: true,
  keepOptions: true,
  retention: true,
  receipts: true,
  onProgress: true,
} as const;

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
  /** Always 0, except in the `details` of an error: the trim watermark up to which records were left out. */
  readonly trimmedTo: number;
  /** Always 0, except in the `details` of an error: the fence up to which new records were left out. */
  readonly fencedTo: number;
  /** Set if the import left out erased records, could not check for them, or changed one of the source's options. */
  readonly warnings?: readonly string[];
}

/** The name under which a salvage exports a block of an unknown partition. */
const SALVAGED_BLOCK = /^unassigned-.+-\d+$/;

/**
 * Imports an export into the target that `open` returns. `open` receives the name of the target partition and the
 * export's head (highest counter). Rejects like importPartition().
 */
export async function importLines(
  chunks: Chunks,
  open: (partition: string, head: number) => ImportTarget,
  { partition: expected, into, receipts, onProgress, ...how }: ImportOptions,
): Promise<ImportResult> {
  if (into !== undefined) checkPartitionName(into);
  await using lines = numberedLines(decodedInput(chunks));
  const { value: first } = await lines.next();
  if (first === undefined) throw malformed(1, 'the export is empty; expected a partition header');
  const { partition: source, head, options } = read(first, readHeader);
  if (expected !== undefined && source !== expected)
    throw new MendlogError('BAD_REQUEST', `the export contains partition ${source}, not ${expected}`);
  const partition = into ?? source;
  const target = open(partition, head);
  const isSourceUnknown = SALVAGED_BLOCK.test(source);
  const erasures = new SourceErasures(target, { source, isSourceUnknown, target: partition, receipts });
  const rules = new ImportRules(target, { ...how, allowExpired: how.allowExpired || how.retention });
  const exported = new ExportedOptions(target);

  let batch = { frames: [] as Uint8Array[], bytes: 0 };
  let applied = 0;
  async function applyBatch(): Promise<void> {
    const frames = await erasures.filter(batch.frames);
    exported.expectKept(frames);
    await rules.store(frames);
    applied += batch.frames.length;
    batch = { frames: [], bytes: 0 };
  }

  let last = first.number;
  let hasEnded = false;
  try {
    await exported.begin(options, how);
    for await (const line of lines) {
      if (hasEnded) throw malformed(line.number, `unexpected content after the end marker on line ${last}`);
      last = line.number;
      const content = read(line, readLine);
      if ('records' in content) {
        const records = applied + batch.frames.length;
        if (content.records !== records)
          throw malformed(
            last,
            `the end marker counts ${content.records} records, but the export has ${records}`,
          );
        hasEnded = true;
        continue;
      }
      batch.frames.push(content.frame);
      batch.bytes += content.frame.length;
      if (batch.frames.length < LIMITS.batchRecordsMax && batch.bytes < LIMITS.batchBytesTarget) continue;
      await applyBatch();
      onProgress?.(applied);
    }
    await applyBatch();
    if (!hasEnded)
      throw malformed(
        last + 1,
        `the end marker is missing: the export is truncated after ${applied} records`,
      );
    await exported.end();
  } catch (cause) {
    throw unfinished(cause, applied);
  }
  onProgress?.(applied);
  const warnings = [...exported.warnings, ...erasures.warnings()];
  return expectComplete({ partition, records: applied, ...rules.outcome() }, warnings);
}

/** Returns the result. Throws BAD_REQUEST, with the result as its details, if the target has refused records. */
export function expectComplete(counts: ImportResult, warnings: readonly string[]): ImportResult {
  const result = { ...counts, ...(warnings.length > 0 && { warnings }) };
  const { partition, records, added, trimmedTo, fencedTo } = result;
  if (trimmedTo === 0 && fencedTo === 0) return result;
  throw new MendlogError(
    'BAD_REQUEST',
    `records were left out, because ${partition} no longer accepts counters up to ${Math.max(trimmedTo, fencedTo)} (${records} read, ${added} new): import into a new partition, with --into (into)`,
    { details: { ...result } },
  );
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

/**
 * Parses a line with `of`, and adds the line number to parse errors. These include the TypeError for a record that has
 * both a key and an append ID.
 */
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
