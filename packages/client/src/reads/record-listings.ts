/** `partition.scan()` and `partition.entries()`: check the options, fetch the pages and decode their records. */
import {
  checkNames,
  eachKeyOnce,
  framePutKey,
  isSerialPartition,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  parseRecordId,
  type RecordId,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import {
  type CallOptions,
  checkScan,
  type EntriesOptions,
  OPTION_NAMES,
  type ScanOptions,
} from '../call-options.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { PartitionReads } from './partition-reads.ts';
import type { ReadRecord, RecordDecoder } from './record-decoder.ts';
import { Snapshot } from './snapshot.ts';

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

export async function* scannedPages<T>(
  source: RecordSource<T>,
  options: ScanOptions,
): AsyncGenerator<Page<ReadRecord<T>>> {
  checkNames('scan', options, OPTION_NAMES.scan);
  checkScan(options);
  const { from, to, fromTimeMs, toTimeMs, consistency = source.consistency, signal } = options;
  const range = {
    from: from === undefined ? VERSION_LOWEST : { origin: ORIGIN_LOWEST, ...idOf(from) },
    to: to === undefined ? VERSION_HIGHEST : { origin: ORIGIN_HIGHEST, ...idOf(to) },
    limit: options.limit ?? Number.POSITIVE_INFINITY,
    descending: options.reverse ?? false,
  };
  const isFromStart =
    (from ?? fromTimeMs ?? toTimeMs) === undefined && range.limit === Number.POSITIVE_INFINITY;
  const snapshot = isFromStart ? snapshotOf(source, { consistency, signal }) : undefined;
  const reads = new PartitionReads(source, { consistency, signal });
  let pages = reads.scan(range, { fromMs: fromTimeMs, toMs: toTimeMs });
  if (snapshot !== undefined) pages = to === undefined ? snapshot.scan(range) : snapshot.scanTo(range);
  else if (isFromStart && to === undefined)
    pages = eachKeyOnce(pages, {
      isReverse: range.descending,
      keyOf: framePutKey,
      listKeys: () => reads.entries({}),
    });
  for await (const frames of pages) yield recordsOf(source, frames, options);
}

export async function* listedPages<T>(
  source: RecordSource<T>,
  options: EntriesOptions,
): AsyncGenerator<Page<Entry<T>>> {
  if (typeof options !== 'object')
    throw new MendlogError('BAD_REQUEST', 'entries takes options, such as { prefix }');
  checkNames('entries', options, OPTION_NAMES.entries);
  const { prefix, after, limit, consistency = source.consistency, signal } = options;
  checkScan({ limit });
  const reads =
    snapshotOf(source, { consistency, signal }) ?? new PartitionReads(source, { consistency, signal });
  for await (const frames of reads.entries({ prefix, after, limit }))
    yield recordsOf(source, frames, options) as Page<Entry<T>>;
}

/** Undefined for an ordinary partition, and for a read from one replica, which must work without a quorum. */
function snapshotOf<T>(
  source: RecordSource<T>,
  { consistency = 'QUORUM', signal }: CallOptions,
): Snapshot | undefined {
  const isFromOne = typeof consistency === 'object' ? consistency?.r === 1 : consistency === 'ONE';
  if (isFromOne || !isSerialPartition(source.partition)) return undefined;
  return new Snapshot(new PartitionReads(source, { consistency, signal }));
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
