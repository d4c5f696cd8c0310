/** `partition.scan()` and `partition.entries()`: check the options, fetch the pages and decode their records. */
import {
  checkNames,
  decodeItems,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  parseRecordId,
  type RecordId,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { checkScan, type EntriesOptions, OPTION_NAMES, type ScanOptions } from '../call-options.js';
import type { NodeConnection, NodePool } from '../connections/node-pool.js';
import { entryPages } from './entry-pages.js';
import { flattenPages } from './flatten-pages.js';
import type { ReadRecord, RecordDecoder } from './record-decoder.js';
import { scanPages } from './scan-pages.js';

/** A live key with its record. */
export type Entry<T> = ReadRecord<T> & { readonly key: string };

export interface RecordSource<T> {
  readonly partition: string;
  readonly pool: NodePool;
  /** The client's default consistency level. */
  readonly consistency: Level | undefined;
  readonly reader: RecordDecoder<T>;
}

type Page<Record> = Generator<Record, void, undefined>;

export function scanRecords<T>(
  source: RecordSource<T>,
  options: ScanOptions,
): AsyncGenerator<ReadRecord<T>, void, undefined> {
  return flattenPages(scanned(source, options));
}

export function listEntries<T>(
  source: RecordSource<T>,
  options: EntriesOptions,
): AsyncGenerator<Entry<T>, void, undefined> {
  return flattenPages(listed(source, options));
}

async function* scanned<T>(
  source: RecordSource<T>,
  options: ScanOptions,
): AsyncGenerator<Page<ReadRecord<T>>> {
  checkNames('scan', options, OPTION_NAMES.scan);
  checkScan(options);
  const { partition, pool } = source;
  const { consistency = source.consistency, signal } = options;
  const range = {
    from: options.from === undefined ? VERSION_LOWEST : { origin: ORIGIN_LOWEST, ...idOf(options.from) },
    to: options.to === undefined ? VERSION_HIGHEST : { origin: ORIGIN_HIGHEST, ...idOf(options.to) },
    limit: options.limit ?? Number.POSITIVE_INFINITY,
    descending: options.reverse ?? false,
  };
  const time = { fromMs: options.fromTimeMs, toMs: options.toTimeMs };
  const pages = scanPages(pool.runtime, range, async (pageRange) => {
    const input = { partition, range: pageRange, time, consistency };
    const send = ({ call }: NodeConnection) => call.batches.scan.query(input, { signal });
    const { packed, next } = await untilAborted(signal, () => pool.read(partition, send, signal));
    return { frames: decodeItems(packed), next };
  });
  for await (const frames of pages) yield recordsOf(source, frames, options);
}

async function* listed<T>(source: RecordSource<T>, options: EntriesOptions): AsyncGenerator<Page<Entry<T>>> {
  if (typeof options !== 'object')
    throw new MendlogError('BAD_REQUEST', 'entries takes options, such as { prefix }');
  checkNames('entries', options, OPTION_NAMES.entries);
  const { prefix, after, limit, consistency = source.consistency, signal } = options;
  checkScan({ limit });
  const query = { prefix, after, limit, consistency, signal };
  for await (const frames of entryPages(source.pool, source.partition, query))
    yield recordsOf(source, frames, options) as Page<Entry<T>>;
}

function* recordsOf<T>(
  { reader }: RecordSource<T>,
  frames: readonly Uint8Array[],
  { onUnreadable }: Pick<ScanOptions, 'onUnreadable'>,
): Page<ReadRecord<T>> {
  for (const frame of frames) {
    const record = reader.readOr(frame, onUnreadable);
    if (record !== undefined) yield record;
  }
}

function idOf(id: string | number): RecordId {
  return parseRecordId(String(id));
}
