/** The read-only half of the storage port: reads flushed data by partition name. */
import {
  type AgreedRow,
  type CompressedRange,
  type DigestKernel,
  type IndexRange,
  type KeyHoldings,
  type KeyRange,
  type KeyState,
  LIMITS,
  type Listing,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  type PackedGroup,
  type Page,
  type PartitionSummary,
  packItems,
  type RangeScan,
  type RecordArrivals,
  type RecordId,
  type RecordKey,
  type RequiredTokens,
  rowCount,
  type Store,
  type TimeRanges,
  type TimeWindow,
  type TombstoneTotals,
  unpackKeyStates,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { EMPTY_ROW } from '../index/row-changes.js';
import type { PartitionState } from '../partition-state.js';
import { isDiscarded, type Partitions } from '../partitions.js';
import type { RecordReader } from './record-reader.js';

const NO_SUMS = { root: EMPTY_ROW, bytes: 0 };
const NO_RANGES: TimeRanges = { ranges: [], next: undefined };
const NO_TOMBSTONES: TombstoneTotals = { records: 0, bytes: 0, next: undefined };
const EMPTY_PAGE: Page = { frames: [], truncated: false };
const EMPTY_LISTING: Listing = { entries: new Uint8Array(0), truncated: false, trimmedTo: 0, head: 0 };

type Reads = Pick<
  Store,
  | 'retriedAppends'
  | 'head'
  | 'trimmedTo'
  | 'purgedTo'
  | 'partitions'
  | 'summary'
  | 'read'
  | 'readVersions'
  | 'readKeys'
  | 'keyHoldings'
  | 'keyStates'
  | 'listKeys'
  | 'readRange'
  | 'scanRange'
  | 'compressedRanges'
  | 'list'
  | 'arrivalsOf'
  | 'tombstones'
  | 'timeRanges'
  | 'rows'
>;

export class StoreReads implements Reads {
  readonly #states: Partitions;
  readonly #reader: RecordReader;
  readonly #kernel: DigestKernel;

  constructor(states: Partitions, reader: RecordReader, kernel: DigestKernel) {
    this.#states = states;
    this.#reader = reader;
    this.#kernel = kernel;
  }

  retriedAppends(partition: string): Uint8Array {
    return this.#states.getLogged(partition)?.retried ?? new Uint8Array(0);
  }

  head(partition: string): number {
    return this.#states.get(partition)?.head ?? 0;
  }

  trimmedTo(partition: string): number {
    return this.#states.getLogged(partition)?.trimmedTo ?? 0;
  }

  purgedTo(partition: string): number {
    const state = this.#states.getLogged(partition);
    return state === undefined ? 0 : this.#reader.purgedTo(state);
  }

  partitions(): PartitionSummary[] {
    return this.#states
      .logged()
      .filter(({ name }) => !isDiscarded(name))
      .map((state) => this.#summaryOf(state));
  }

  summary(partition: string): PartitionSummary | undefined {
    const state = this.#states.getLogged(partition);
    return state === undefined ? undefined : this.#summaryOf(state);
  }

  read(partition: string, { counter, origin }: RecordId): Uint8Array[] {
    const from = { counter, origin: origin ?? ORIGIN_LOWEST };
    const to = { counter, origin: origin ?? ORIGIN_HIGHEST };
    return [
      ...this.readRange(partition, { from, to, limit: LIMITS.batchRecordsMax }, LIMITS.messageBytesMax)
        .frames,
    ];
  }

  readVersions(partition: string, versions: readonly Version[], bytesMax: number): Uint8Array[] {
    const state = this.#states.getLogged(partition);
    return state === undefined ? [] : this.#reader.points.versions(state, versions, bytesMax);
  }

  keyHoldings(groups: readonly PackedGroup[], bytesMax: number): KeyHoldings {
    const requested = groups.map((keys) => ({ state: this.#states.getLogged(keys.partition), keys }));
    return this.#reader.points.holders(requested, bytesMax);
  }

  readKeys(partition: string, keys: readonly RecordKey[], bytesMax: number): Uint8Array[] {
    const { frames } = this.keyHoldings([packItems(partition, keys)], bytesMax);
    return frames.filter((frame) => frame !== undefined);
  }

  keyStates(partition: string, keys: readonly RecordKey[]): KeyState[] {
    return unpackKeyStates(this.keyHoldings([packItems(partition, keys)], 0).states, keys.length);
  }

  listKeys(partition: string, range: KeyRange): RecordKey[] {
    const state = this.#states.getLogged(partition);
    return state === undefined ? [] : this.#reader.keys(state, range);
  }

  readRange(partition: string, range: VersionRange, bytesMax: number): Page {
    const state = this.#states.getLogged(partition);
    return state === undefined ? EMPTY_PAGE : this.#reader.page(state, range, bytesMax);
  }

  scanRange(partition: string, range: VersionRange, bytesMax: number): RangeScan | undefined {
    const state = this.#states.getLogged(partition);
    return state && this.#reader.scan(state, range, bytesMax);
  }

  compressedRanges(partition: string, row: AgreedRow, tokens: RequiredTokens): CompressedRange[] {
    const state = this.#states.getLogged(partition);
    return state === undefined ? [] : this.#reader.compressed.ranges(state, row, tokens);
  }

  list(partition: string, range: VersionRange): Listing {
    const state = this.#states.getLogged(partition);
    return state === undefined ? EMPTY_LISTING : this.#reader.listing(state, range);
  }

  arrivalsOf(partition: string, range: VersionRange): RecordArrivals {
    const state = this.#states.getLogged(partition);
    return state === undefined ? { arrivals: [], next: undefined } : this.#reader.arrivals(state, range);
  }

  tombstones(partition: string, range: VersionRange): TombstoneTotals {
    const state = this.#states.getLogged(partition);
    return state === undefined ? NO_TOMBSTONES : this.#reader.tombstones(state, range);
  }

  timeRanges(partition: string, time: TimeWindow, options: { from: number; limit: number }): TimeRanges {
    const state = this.#states.getLogged(partition);
    return state === undefined ? NO_RANGES : this.#reader.timeRanges(state, time, options);
  }

  rows(partition: string, level: number, ranges: readonly IndexRange[]): Uint8Array {
    const state = this.#states.getLogged(partition);
    return state === undefined ? new Uint8Array(0) : this.#reader.rows(state, level, ranges);
  }

  #summaryOf(state: PartitionState): PartitionSummary {
    const purgedTo = this.#reader.purgedTo(state);
    const { name: partition, cleanedTo, head, trimmedTo, fencedTo } = state;
    // A fully trimmed partition is empty, even if its records are not removed yet.
    const { root, bytes } = trimmedTo >= head ? NO_SUMS : state.sums(this.#reader.flushed, this.#kernel);
    const [records, retried] = [rowCount(root), state.retriedTag];
    return { partition, records, bytes, head, trimmedTo, cleanedTo, fencedTo, purgedTo, retried, root };
  }
}
