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

/** Collects records until they fill a batch. */
class ImportBatch {
  readonly partition: string;
  readonly rules: ImportRules;
  readonly erasures: SourceErasures;
  readonly options: ExportedOptions;
  #frames: Uint8Array[] = [];
  #bytes = 0;
  /** Records added so far, including the current batch. */
  records = 0;
  /** Records in flushed batches. */
  applied = 0;

  constructor(target: ImportTarget, how: RuleOptions, erasures: SourceErasures) {
    this.partition = target.partition;
    this.rules = new ImportRules(target, how);
    this.options = new ExportedOptions(target);
    this.erasures = erasures;
  }

  /** Adds a record, and returns true if the batch is now full. */
  add(frame: Uint8Array): boolean {
    this.#frames.push(frame);
    this.#bytes += frame.length;
    this.records++;
    return this.#frames.length >= LIMITS.batchRecordsMax || this.#bytes >= LIMITS.batchBytesTarget;
  }

  async apply(): Promise<void> {
    const frames = await this.erasures.filter(this.#frames);
    this.options.expectKept(frames);
    await this.rules.store(frames);
    this.applied = this.records;
    this.#frames = [];
    this.#bytes = 0;
  }
}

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
  let batch: ImportBatch | undefined;
  let end: { readonly records: number; readonly number: number } | undefined;
  let last = 0;
  try {
    for await (const line of numberedLines(decodedInput(chunks))) {
      if (line.text.trim() === '') continue;
      last = line.number;
      if (end !== undefined)
        throw malformed(line.number, `unexpected content after the end marker on line ${end.number}`);
      if (batch === undefined) {
        const { partition: exported, head, options } = read(line, readHeader);
        checkPartition(exported, expected);
        const partition = into ?? exported;
        const target = open(partition, head);
        const erasures = new SourceErasures(target, {
          source: exported,
          isSourceUnknown: SALVAGED_BLOCK.test(exported),
          target: partition,
          receipts,
        });
        batch = new ImportBatch(
          target,
          { ...how, allowExpired: how.allowExpired || how.retention },
          erasures,
        );
        await batch.options.begin(options, how);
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
    await batch.options.end();
  } catch (cause) {
    throw batch === undefined ? cause : unfinished(cause, batch.applied);
  }
  onProgress?.(batch.records);
  const warnings = [...batch.options.warnings, ...(batch.erasures.outcome().warnings ?? [])];
  return expectComplete({
    partition: batch.partition,
    records: batch.records,
    ...batch.rules.outcome(),
    ...(warnings.length > 0 && { warnings }),
  });
}

/** Returns the result. Throws BAD_REQUEST, with the result as its details, if the target has refused records. */
export function expectComplete(result: ImportResult): ImportResult {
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

function checkPartition(partition: string, expected: string | undefined): void {
  if (expected === undefined || partition === expected) return;
  throw new MendlogError('BAD_REQUEST', `the export contains partition ${partition}, not ${expected}`);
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
