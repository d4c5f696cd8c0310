/** The read-only half of the storage port. See Store for each method. */

import {
  type AgreedRow,
  type ArrivalCursor,
  type CompressedRange,
  type EraserPage,
  type IndexRange,
  itemsOf,
  type KeyHoldings,
  type KeyRange,
  type KeyScan,
  type KeyScanPage,
  type KeyState,
  LIMITS,
  type Listing,
  type PackedGroup,
  type Page,
  type PartitionRange,
  type PartitionSummary,
  packIndexedRows,
  packItems,
  packKeyStates,
  type RangeScan,
  type RecordId,
  type RecordKey,
  type RequiredTokens,
  rangeOfCounters,
  type SegmentTotals,
  type StoredHintBatch,
  type StoreTotals,
  type TailPage,
  type TailRange,
  type TimeRanges,
  type TimeWindow,
  type TombstoneTotals,
  unpackKeyStates,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import type { CatalogSlot } from '@mendlog/core/cluster';
import type { Job, VoteNote } from '@mendlog/core/repair';
import { arrivalAt, cursorAt } from '../blocks/block.ts';
import { copyFrame, copyFrames } from '../blocks/frames.ts';
import { digestOf, SUM_BYTES, SUM_RECORDS } from '../indexes/digest-tree.ts';
import { findRecord } from '../indexes/find-records.ts';
import { allValues, rowName } from '../indexes/metadata.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { DocumentKind, StoreCounters } from '../journal/commands.ts';
import { digestRows, oldestSegments, rangesOfTime } from './digest-reads.ts';
import { erasersFrom } from './eraser-reads.ts';
import { ABSENT_KEY, readKey } from './key-reads.ts';
import { listPutKeys, scanPutKeys } from './key-scans.ts';
import { countTombstones, framesOfVersions, framesWithin, listRange } from './range-reads.ts';
import { rangesWithin, SearchReads } from './search-reads.ts';
import { readTail } from './tail-reads.ts';

const EMPTY_LISTING: Listing = { entries: new Uint8Array(0), truncated: false, trimmedTo: 0, head: 0 };
export const VOTE_NOTE = 'vote';

export abstract class StoreReads {
  abstract readonly storeId: string;
  /** The store's state. Accessing it throws while the store is closed or reloading, when its tables cannot be read. */
  protected abstract readonly state: StoreState;
  /** The state even if the store is closed or reloading, for reads of what is held in memory. */
  protected abstract readonly lastState: StoreState;
  #search: { readonly state: StoreState; readonly reads: SearchReads } | undefined;

  head(name: string): number {
    return this.lastState.partitions.get(name)?.row.head ?? 0;
  }

  trimmedTo(name: string): number {
    return this.lastState.partitions.get(name)?.row.trimmedTo ?? 0;
  }

  purgedTo(name: string): number {
    return this.lastState.partitions.get(name)?.row.purgedTo ?? 0;
  }

  retriedAppends(name: string): Uint8Array {
    return this.lastState.partitions.get(name)?.retried ?? new Uint8Array(0);
  }

  partitions(): PartitionSummary[] {
    return Array.from(this.lastState.partitions.values(), (partition) => this.#summaryOf(partition));
  }

  *summaries({ prefix, after, hasRecords }: PartitionRange = {}): Generator<PartitionSummary, undefined> {
    // A reload replaces the state, so the listing continues in the new one.
    for (let [last, state] = [after, undefined as StoreState | undefined]; state !== this.lastState;) {
      state = this.lastState;
      const partitions = hasRecords ? state.held() : state.partitions;
      for (const partition of partitions.within({ prefix, after: last })) {
        if (state !== this.lastState) break;
        last = partition.row.name;
        const summary = this.#summaryOf(partition);
        if (!hasRecords || summary.records > 0) yield summary;
      }
    }
  }

  totals(): StoreTotals {
    return this.lastState.totals();
  }

  largestPartitions(): string[] {
    return this.lastState.largest().map(({ row }) => row.name);
  }

  summary(name: string): PartitionSummary | undefined {
    const partition = this.lastState.partitions.get(name);
    return partition && this.#summaryOf(partition);
  }

  read(name: string, { counter, origin }: RecordId): Uint8Array[] {
    if (origin !== undefined) return this.readVersions(name, [{ counter, origin }], 1);
    return [
      ...this.readRange(name, rangeOfCounters({ from: counter, to: counter }), LIMITS.messageBytesMax).frames,
    ];
  }

  readVersions(name: string, versions: readonly Version[], bytesMax: number): Uint8Array[] {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? [] : framesOfVersions(partition, versions, bytesMax);
  }

  readRange(name: string, range: VersionRange, bytesMax: number): Page {
    const partition = this.state.partitions.get(name);
    const { frames = [], next } = (partition && framesWithin(partition, range, bytesMax)) ?? {};
    return { frames: copyFrames(frames), truncated: next !== undefined };
  }

  scanRange(name: string, range: VersionRange, bytesMax: number): RangeScan | undefined {
    const partition = this.state.partitions.get(name);
    const { frames = [], next, hasCorrupt } = (partition && framesWithin(partition, range, bytesMax)) ?? {};
    return hasCorrupt === true ? undefined : { frames: packItems(name, frames), next };
  }

  compressedRanges(name: string, row: AgreedRow, tokens: RequiredTokens): CompressedRange[] {
    const partition = this.state.partitions.get(name);
    if (this.#search?.state !== this.state)
      this.#search = { state: this.state, reads: new SearchReads(this.state.settings.cacheBytes) };
    return partition === undefined ? [] : this.#search.reads.ranges(partition, row, tokens);
  }

  compressedWithin(name: string, counters: IndexRange, tokens: RequiredTokens): CompressedRange[] {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? [] : rangesWithin(partition, counters, tokens);
  }

  list(name: string, range: VersionRange): Listing {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? EMPTY_LISTING : listRange(partition, range);
  }

  oldestSegments(name: string, limit: number): Iterable<SegmentTotals> {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? [] : oldestSegments(partition, limit);
  }

  erasers(name: string, from: number): EraserPage {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? { groups: [], next: undefined } : erasersFrom(partition, from);
  }

  tombstones(name: string, range: VersionRange): TombstoneTotals {
    const partition = this.state.partitions.get(name);
    return partition === undefined
      ? { records: 0, bytes: 0, next: undefined }
      : countTombstones(partition, range);
  }

  timeRanges(name: string, time: TimeWindow, options: { from: number; limit: number }): TimeRanges {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? { ranges: [], next: undefined } : rangesOfTime(partition, time, options);
  }

  rows(name: string, level: number, ranges: readonly IndexRange[]): Uint8Array {
    const partition = this.state.partitions.get(name);
    return packIndexedRows(partition === undefined ? new Map() : digestRows(partition, level, ranges));
  }

  keyHoldings(groups: readonly PackedGroup[], bytesMax: number): KeyHoldings {
    const states: KeyState[] = [];
    const frames: (Uint8Array | undefined)[] = [];
    let bytes = 0;
    for (const group of groups) {
      const partition = this.state.partitions.get(group.partition);
      for (const key of itemsOf(group)) {
        const { state, frame } =
          partition === undefined ? ABSENT_KEY : readKey(partition, key, bytes < bytesMax);
        states.push(state);
        if (bytesMax > 0) frames.push(frame && bytes < bytesMax ? copyFrame(frame) : undefined);
        bytes += frame?.length ?? 0;
      }
    }
    return { states: packKeyStates(states), frames };
  }

  readKeys(name: string, keys: readonly RecordKey[], bytesMax: number): Uint8Array[] {
    return this.keyHoldings([packItems(name, keys)], bytesMax).frames.filter((frame) => frame !== undefined);
  }

  keyStates(name: string, keys: readonly RecordKey[]): KeyState[] {
    return unpackKeyStates(this.keyHoldings([packItems(name, keys)], 0).states, keys.length);
  }

  listKeys(name: string, range: KeyRange): RecordKey[] {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? [] : listPutKeys(partition, range);
  }

  scanKeys(name: string, scan: KeyScan): KeyScanPage {
    const partition = this.state.partitions.get(name);
    return partition === undefined ? { keys: [], runs: [] } : scanPutKeys(partition, scan);
  }

  tail(range: TailRange): TailPage {
    return readTail(this.state, this.storeId, range);
  }

  arrivalEnd(): ArrivalCursor {
    return cursorAt(this.storeId, this.lastState.row.lastPosition);
  }

  hintTargets(): string[] {
    return this.lastState.hints.targets();
  }

  hints(options: { target?: string; after?: number; limit: number }): StoredHintBatch[] {
    return this.lastState.hints.read(options);
  }

  jobs(): Job[] {
    return allValues(this.lastState.documents.jobs);
  }

  catalog(): CatalogSlot[] {
    return allValues(this.lastState.documents.catalog);
  }

  voteNote(): VoteNote | undefined {
    return this.lastState.documents.votes.get(VOTE_NOTE);
  }

  document<Value>(kind: DocumentKind, name: string): Value | undefined {
    return this.lastState.documents[kind].get(rowName(name)) as Value | undefined;
  }

  get counters(): StoreCounters {
    const { nextPosition, changes, nextHint, partitionChangedMs } = this.lastState.row;
    return { lastArrival: arrivalAt(nextPosition - 1), changes, nextHint, partitionChangedMs };
  }

  /** The last arrival position that was assigned. Every record up to it has been either stored or rejected. */
  get lastTakenPosition(): number {
    return this.lastState.row.nextPosition - 1;
  }

  isPlaceholder(name: string, version: Version): boolean {
    const partition = this.state.partitions.get(name);
    return partition !== undefined && findRecord(partition, version)?.run.placeholder !== undefined;
  }

  get isEmpty(): boolean {
    return this.lastState.partitions.size + this.lastState.partitionsById.size === 0;
  }

  get storedBytes(): Readonly<Record<string, number>> {
    const { compressed, uncompressed } = this.lastState.storage.storedBytes;
    return { compressed, uncompressed: uncompressed + this.indexLagBytes };
  }

  /** The size of the records that are durable only in the journal, because no checkpoint has written them yet. */
  get indexLagBytes(): number {
    return this.lastState.storage.memtable.bytes;
  }

  #summaryOf({ row, sum, retriedTag: retried }: Partition): PartitionSummary {
    const { name: partition, head, trimmedTo, cleanedTo, purgedTo } = row;
    const fencedTo = this.lastState.row.storeId === this.storeId ? row.fencedTo : purgedTo;
    const [records, bytes, root] = [sum[SUM_RECORDS], sum[SUM_BYTES], digestOf(sum)];
    return { partition, records, bytes, head, trimmedTo, cleanedTo, fencedTo, purgedTo, root, retried };
  }
}
