/**
 * An in-memory implementation of the storage port, written for clarity rather than speed. It is the reference
 * for the disk engine, which passes the same tests, and suits callers that need no persistence.
 *
 * Digests are recomputed from the records on every request. Writes and trims take effect immediately.
 */

import {
  APPEND_NAMESPACE,
  type ApplyResult,
  type ArrivalCursor,
  ArrivalListeners,
  type Arrived,
  appendKey,
  checkCounterJump,
  checkCursor,
  compareBytes,
  compareClaims,
  compareTags,
  compareVersions,
  type DigestKernel,
  type DiscardRecords,
  decodeFrame,
  ERASER_ATTEMPT,
  formatVersion,
  frameKey,
  frameVersion,
  type HintBatch,
  type IndexRange,
  isInKeyRange,
  itemsOf,
  joinedRanges,
  type KeyHoldings,
  type KeyRange,
  type KeyScan,
  type KeyScanPage,
  type KeyState,
  keylessVictimOf,
  type Listing,
  MendlogError,
  type PackedGroup,
  type Page,
  type PartitionHandover,
  type PartitionSummary,
  packAppendClaims,
  packIndexedRows,
  packKeyStates,
  packListingEntries,
  type RecordId,
  type RecordKey,
  type RecordSource,
  ROW_BYTES,
  rowIndexOf,
  type EngineStore as Store,
  type StoredHintBatch,
  segmentCounters,
  TAG_BYTES,
  type TailPage,
  type TailRange,
  type TailRecord,
  type TimeRanges,
  type TimeWindow,
  type TombstoneTotals,
  unpackAppendClaims,
  type Version,
  type VersionRange,
  versionKey,
} from '@mendlog/core';
import type { CatalogSlot } from '@mendlog/core/cluster';
import type { Job, VoteNote } from '@mendlog/core/repair';
import { scanKeyedRecords } from './scan-keyed-records.ts';
import { TrimmedAppends } from './trimmed-appends.ts';

export interface MemoryStoreOptions {
  readonly storeId: string;
  /** The result of `loadKernel()`. */
  readonly kernel: DigestKernel;
  /** Returns the key for a partition's record hashes. */
  readonly tagKeyOf: (partition: string) => Uint8Array;
}

interface MemoryRecord {
  readonly version: Version;
  /** The version as text. */
  readonly name: string;
  readonly tag: Uint8Array;
  readonly frame: Uint8Array;
  /** The key's bytes as a string. */
  readonly key: string | undefined;
  readonly attempt: number;
  readonly isTombstone: boolean;
}

interface MemoryPartition {
  readonly records: Map<string, MemoryRecord>;
  readonly trimmedAppends: TrimmedAppends;
  head: number;
  trimmedTo: number;
  fencedTo: number;
  purgedTo: number;
  /** The highest counter of an erased record that had no key. */
  erasedTo?: number;
}

/** The hash reported for a trimmed record. */
const NO_TAG = new Uint8Array(TAG_BYTES);

/** The state that survives closing a store, like a disk. */
export class MemoryDisk {
  readonly partitions = new Map<string, MemoryPartition>();
  readonly jobs = new Map<string, Job>();
  readonly catalog = new Map<string, CatalogSlot>();
  voteNote: VoteNote | undefined;
  hints: StoredHintBatch[] = [];
  nextHint = 1;
  /** Every record in arrival order, including those removed since. */
  readonly arrivals: { readonly partition: string; readonly record: MemoryRecord }[] = [];

  /** A snapshot, which later changes do not affect. */
  copy(): MemoryDisk {
    const partitions = [...this.partitions].map(([name, known]): [string, MemoryPartition] => [
      name,
      { ...known, records: new Map(known.records), trimmedAppends: known.trimmedAppends.copy() },
    ]);
    return Object.assign(new MemoryDisk(), this, {
      partitions: new Map(partitions),
      jobs: new Map(this.jobs),
      catalog: new Map(this.catalog),
      hints: [...this.hints],
      arrivals: [...this.arrivals],
    });
  }
}

/** A complete store that keeps its data in memory. */
export class MemoryStore implements Store {
  readonly #options: MemoryStoreOptions;
  readonly #disk: MemoryDisk;
  readonly #listeners = new ArrivalListeners();
  /** Purge watermarks that are being adopted, by partition. */
  readonly #adopting = new Map<string, number>();
  /** The last root of each partition, and the records that it was summed from. */
  readonly #roots = new Map<string, { records: readonly MemoryRecord[]; root: Uint8Array }>();
  #closed = false;

  constructor(options: MemoryStoreOptions, disk = new MemoryDisk()) {
    this.#options = options;
    this.#disk = disk;
  }

  get storeId(): string {
    return this.#options.storeId;
  }

  readonly storesErasers: boolean = true;

  readonly handover: PartitionHandover = {
    discard: async (partition) => {
      this.#checkOpen();
      this.#disk.partitions.delete(partition);
    },
    highestTrimmedKey: (partition) => {
      const key = this.#disk.partitions.get(partition)?.trimmedAppends.highest;
      return key ? Uint8Array.from(key, (character) => character.charCodeAt(0)) : undefined;
    },
    forgetKeys: async (partition, upTo) => {
      this.#checkOpen();
      this.#made(partition).trimmedAppends.forgetTo(keyOf(upTo));
    },
  };

  /** Opens a new store on the same data. */
  reopened(): MemoryStore {
    return new MemoryStore(this.#options, this.#disk);
  }

  async apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    source?: RecordSource,
  ): Promise<ApplyResult> {
    return this.applyNow(groups, hints, source);
  }

  /** A synchronous apply(), for callers with their own clock, such as a simulator. */
  applyNow(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    source: RecordSource = 'write',
    adopting: ReadonlyMap<string, number> = this.#adopting,
  ): ApplyResult {
    const checked = groups.filter(({ ends }) => ends.length > 0).map((group) => this.#checked(group, source));
    this.#checkOpen();
    const trimmed = new Map<string, number>();
    const fenced = new Map<string, number>();
    const purged = new Map<string, number>();
    const arrived = new Set<string>();
    let added = 0;
    for (const { partition, records } of checked) {
      const known = this.#made(partition);
      const purgedTo = Math.max(known.purgedTo, adopting.get(partition) ?? 0);
      const fencedTo = Math.max(known.fencedTo, purgedTo);
      for (const record of records) {
        const { counter } = record.version;
        if (counter <= known.trimmedTo) {
          trimmed.set(partition, known.trimmedTo);
          continue;
        }
        const holder = holderOf(record.key, known);
        const last =
          holder ?? (record.key === undefined ? undefined : known.trimmedAppends.holder(record.key));
        // @mutation lower-claim-wins
        if (last !== undefined && compareClaims(last, record) > 0) continue;
        const present = known.records.get(record.name);
        // @mutation keyless-victim-taken-back
        if (present === undefined && isErased(record, known)) continue;
        if (present !== undefined && compareTags(present.tag, record.tag) >= 0) continue;
        // @mutation fence-open
        if (present === undefined && counter <= fencedTo && source === 'write') {
          fenced.set(partition, fencedTo);
          continue;
        }
        // @mutation purged-taken-back
        if (present === undefined && counter <= purgedTo && !isBrought(record, purgedTo, source)) {
          purged.set(partition, purgedTo);
          continue;
        }
        if (present === undefined) added++;
        if (holder !== undefined) known.records.delete(holder.name);
        known.records.set(record.name, record);
        if (record.attempt === ERASER_ATTEMPT) removeKeylessVictim(record, known);
        this.#disk.arrivals.push({ partition, record });
        arrived.add(partition);
      }
    }
    // A record superseded within the same batch does not raise the head.
    for (const { partition, records } of checked) {
      const known = this.#made(partition);
      for (const { version, name } of records)
        if (known.records.has(name)) known.head = Math.max(known.head, version.counter);
    }
    for (const hint of hints) this.#disk.hints.push({ ...hint, sequence: this.#disk.nextHint++ });
    if (arrived.size > 0) this.#listeners.tell({ partitions: arrived, end: this.arrivalEnd() });
    return {
      added,
      trimmed: [...trimmed].map(([partition, trimmedTo]) => ({ partition, trimmedTo })),
      fenced: [...fenced].map(([partition, fencedTo]) => ({ partition, fencedTo })),
      purged: [...purged].map(([partition, purgedTo]) => ({ partition, purgedTo })),
    };
  }

  async trim(partition: string, counter: number, retried?: Uint8Array): Promise<void> {
    this.#checkOpen();
    checkCounterJump(this.head(partition), counter);
    if (counter > (this.#disk.partitions.get(partition)?.trimmedTo ?? 0)) this.#trimTo(partition, counter);
    if (retried !== undefined && retried.length > 0) takeOverRetried(this.#made(partition), retried);
  }

  retriedAppends(partition: string): Uint8Array {
    return this.#disk.partitions.get(partition)?.trimmedAppends.retried ?? new Uint8Array(0);
  }

  #trimTo(partition: string, counter: number): void {
    const known = this.#made(partition);
    known.trimmedTo = counter;
    known.head = Math.max(known.head, counter);
    for (const [name, record] of known.records) {
      if (record.version.counter > counter) continue;
      known.records.delete(name);
      if (record.key?.charCodeAt(0) === APPEND_NAMESPACE) known.trimmedAppends.add(record.key, record);
    }
  }

  async cleaned(): Promise<void> {}

  async fence(partition: string, counter: number, purgedTo: number): Promise<boolean> {
    this.#checkOpen();
    checkCounterJump(this.head(partition), counter);
    if (purgedTo !== (this.#disk.partitions.get(partition)?.purgedTo ?? 0)) return false;
    raiseFence(this.#made(partition), counter);
    return true;
  }

  async purge(partition: string, counter: number): Promise<void> {
    this.#checkOpen();
    checkCounterJump(this.head(partition), counter);
    const known = this.#made(partition);
    if (counter <= known.purgedTo) return;
    const knowsAll = known.fencedTo >= counter;
    raiseFence(known, counter);
    known.purgedTo = counter;
    for (const [version, record] of known.records) {
      const isGone = record.version.counter <= counter && (record.isTombstone || !knowsAll);
      if (isGone) known.records.delete(version);
    }
  }

  async adoptPurge(
    partition: string,
    counter: number,
    reconcile: (discard: DiscardRecords) => Promise<void>,
  ): Promise<void> {
    this.#checkOpen();
    if (counter <= this.purgedTo(partition)) return;
    this.#adopting.set(partition, counter);
    try {
      await reconcile(async (versions) => {
        for (const version of versions) this.#made(partition).records.delete(formatVersion(version));
      });
      raiseFence(this.#made(partition), counter);
      await this.purge(partition, counter);
    } finally {
      this.#adopting.delete(partition);
    }
  }

  head(partition: string): number {
    return this.#disk.partitions.get(partition)?.head ?? 0;
  }

  trimmedTo(partition: string): number {
    return this.#disk.partitions.get(partition)?.trimmedTo ?? 0;
  }

  purgedTo(partition: string): number {
    return this.#disk.partitions.get(partition)?.purgedTo ?? 0;
  }

  partitions(): PartitionSummary[] {
    return [...this.#disk.partitions.keys()].flatMap((partition) => this.summary(partition) ?? []);
  }

  summary(partition: string): PartitionSummary | undefined {
    const known = this.#disk.partitions.get(partition);
    if (known === undefined) return undefined;
    const { head, trimmedTo, fencedTo, purgedTo } = known;
    const records = [...known.records.values()];
    const bytes = records.reduce((sum, { frame }) => sum + frame.length, 0);
    const root = this.#rootOf(partition, records);
    const retried = this.#tagOf(partition, known.trimmedAppends.retried);
    const cleanedTo = trimmedTo;
    return {
      partition,
      records: records.length,
      bytes,
      head,
      trimmedTo,
      cleanedTo,
      fencedTo,
      purgedTo,
      root,
      retried,
    };
  }

  read(partition: string, { counter, origin }: RecordId): Uint8Array[] {
    return this.#sorted(partition)
      .filter(
        ({ version }) => version.counter === counter && (origin === undefined || version.origin === origin),
      )
      .map(({ frame }) => frame.slice());
  }

  readVersions(partition: string, versions: readonly Version[], bytesMax: number): Uint8Array[] {
    const frames: Uint8Array[] = [];
    let bytes = 0;
    for (const version of versions) {
      const record = this.#disk.partitions.get(partition)?.records.get(formatVersion(version));
      if (bytes >= bytesMax) break;
      if (record === undefined) continue;
      frames.push(record.frame.slice());
      bytes += record.frame.length;
    }
    return frames;
  }

  readKeys(partition: string, keys: readonly RecordKey[], bytesMax: number): Uint8Array[] {
    const records = this.#sorted(partition);
    const versions = keys.flatMap((key) => {
      const holder = records.find((record) => record.key === keyOf(key));
      return holder === undefined ? [] : [holder.version];
    });
    return this.readVersions(partition, versions, bytesMax);
  }

  keyHoldings(groups: readonly PackedGroup[], bytesMax: number): KeyHoldings {
    const states: KeyState[] = [];
    const frames: (Uint8Array | undefined)[] = [];
    let bytes = 0;
    for (const group of groups) {
      for (const state of this.keyStates(group.partition, [...itemsOf(group)])) {
        states.push(state);
        if (bytesMax === 0) continue;
        const isRead = typeof state !== 'string' && bytes < bytesMax;
        const [frame] = isRead ? this.readVersions(group.partition, [state.version], bytesMax) : [];
        frames.push(frame);
        bytes += frame?.length ?? 0;
      }
    }
    return { states: packKeyStates(states), frames };
  }

  keyStates(partition: string, keys: readonly RecordKey[]): KeyState[] {
    const known = this.#disk.partitions.get(partition);
    return keys.map((key) => {
      const held = known && holderOf(keyOf(key), known);
      const trimmed = held === undefined ? known?.trimmedAppends.holder(keyOf(key)) : undefined;
      return held ?? (trimmed && { ...trimmed, tag: NO_TAG }) ?? 'absent';
    });
  }

  listKeys(partition: string, range: KeyRange): RecordKey[] {
    return [...(this.#disk.partitions.get(partition)?.records.values() ?? [])]
      .flatMap(({ frame }) => frameKey(frame)?.key ?? [])
      .filter((key) => isInKeyRange(key, range))
      .sort(compareBytes)
      .slice(0, range.limit);
  }

  scanKeys(partition: string, scan: KeyScan): KeyScanPage {
    return scanKeyedRecords([...(this.#disk.partitions.get(partition)?.records.values() ?? [])], scan);
  }

  readRange(partition: string, range: VersionRange, bytesMax: number): Page {
    const frames: Uint8Array[] = [];
    let bytes = 0;
    for (const { frame } of this.#within(partition, range)) {
      if (frames.length >= range.limit || (frames.length > 0 && bytes >= bytesMax))
        return { frames, truncated: true };
      frames.push(frame.slice());
      bytes += frame.length;
    }
    return { frames, truncated: false };
  }

  list(partition: string, range: VersionRange): Listing {
    const { head = 0, trimmedTo = 0 } = this.#disk.partitions.get(partition) ?? {};
    const within = this.#within(partition, range);
    const entries = packListingEntries(within.slice(0, range.limit));
    return { entries, truncated: within.length > range.limit, trimmedTo, head };
  }

  tombstones(partition: string, range: VersionRange): TombstoneTotals {
    const within = this.#within(partition, range);
    const found = within.slice(0, range.limit).filter(({ isTombstone }) => isTombstone);
    const bytes = found.reduce((sum, { frame }) => sum + frame.length, 0);
    return { records: found.length, bytes, next: within[range.limit]?.version };
  }

  rows(partition: string, level: number, ranges: readonly IndexRange[]): Uint8Array {
    const byIndex = new Map<number, MemoryRecord[]>();
    for (const record of this.#sorted(partition)) {
      const index = rowIndexOf(record.version.counter, level);
      if (!ranges.some(({ from, to }) => index >= from && index <= to)) continue;
      byIndex.getOrInsert(index, []).push(record);
    }
    return packIndexedRows(new Map([...byIndex].map(([index, records]) => [index, this.#sumOf(records)])));
  }

  timeRanges(
    partition: string,
    { fromMs, toMs }: TimeWindow,
    { from, limit }: { from: number; limit: number },
  ): TimeRanges {
    const segments = this.#sorted(partition)
      .filter(({ version }) => version.counter >= from)
      .filter(({ frame }) => {
        const { timeMs } = decodeFrame(frame);
        return timeMs >= fromMs && timeMs <= toMs;
      })
      .map(({ version }) => rowIndexOf(version.counter, 0));
    const ranges = joinedRanges(segments, segmentCounters);
    return { ranges: ranges.slice(0, limit), next: ranges[limit]?.from };
  }

  tail({ after, partitions, recordsMax, bytesMax }: TailRange): TailPage {
    const { storeId } = this;
    checkCursor(storeId, after);
    const records: TailRecord[] = [];
    let arrival = after?.arrival ?? 0;
    let bytes = 0;
    for (const { partition, record } of this.#disk.arrivals.slice(arrival)) {
      if (records.length >= recordsMax || (records.length > 0 && bytes >= bytesMax))
        return { records, cursor: { storeId, arrival, ordinal: 0 }, atEnd: false };
      arrival++;
      const isThere = this.#disk.partitions.get(partition)?.records.get(record.name) === record;
      if (!isThere || partitions?.has(partition) === false) continue;
      records.push({ partition, frame: record.frame.slice(), arrival, ordinal: 0 });
      bytes += record.frame.length;
    }
    return { records, cursor: { storeId, arrival, ordinal: 0 }, atEnd: true };
  }

  arrivalEnd(): ArrivalCursor {
    return { storeId: this.storeId, arrival: this.#disk.arrivals.length, ordinal: 0 };
  }

  onArrival(listener: (arrived: Arrived) => void): () => void {
    return this.#listeners.add(listener);
  }

  hintTargets(): string[] {
    return [...new Set(this.#disk.hints.map(({ target }) => target))];
  }

  hints({ target, after = 0, limit }: { target?: string; after?: number; limit: number }): StoredHintBatch[] {
    return this.#disk.hints
      .filter((hint) => target === undefined || (hint.target === target && hint.sequence > after))
      .sort((a, b) => (a.target === b.target ? a.sequence - b.sequence : a.target < b.target ? -1 : 1))
      .slice(0, limit);
  }

  async putHint(hint: StoredHintBatch): Promise<void> {
    this.#checkOpen();
    this.#withoutHints([hint]);
    this.#disk.hints.push(hint);
  }

  async deleteHints(hints: readonly StoredHintBatch[]): Promise<void> {
    this.#checkOpen();
    this.#withoutHints(hints);
  }

  jobs(): Job[] {
    return [...this.#disk.jobs.values()];
  }

  async putJob(job: Job): Promise<void> {
    this.#checkOpen();
    this.#disk.jobs.set(job.id, job);
  }

  async deleteJobs(ids: readonly string[]): Promise<void> {
    this.#checkOpen();
    for (const id of ids) this.#disk.jobs.delete(id);
  }

  voteNote(): VoteNote | undefined {
    return this.#disk.voteNote;
  }

  async putVoteNote(note: VoteNote): Promise<void> {
    this.#checkOpen();
    this.#disk.voteNote = note;
  }

  catalog(): CatalogSlot[] {
    return [...this.#disk.catalog.values()];
  }

  async putCatalogEntries(entries: readonly CatalogSlot[]): Promise<void> {
    this.#checkOpen();
    for (const entry of entries) this.#disk.catalog.set(entry.partition, entry);
  }

  async deleteCatalogEntries(partitions: readonly string[]): Promise<void> {
    this.#checkOpen();
    for (const partition of partitions) this.#disk.catalog.delete(partition);
  }

  async close(): Promise<void> {
    this.#closed = true;
  }

  #checkOpen(): void {
    if (this.#closed) throw new MendlogError('CLOSED', 'the store is closed');
  }

  /** Validates and copies a group's records. */
  #checked(group: PackedGroup, source: RecordSource): { partition: string; records: MemoryRecord[] } {
    const { partition } = group;
    const head = this.head(partition);
    const records = [...itemsOf(group)].map((item) => {
      const version = frameVersion(item);
      if (source === 'write') checkCounterJump(head, version.counter);
      const frame = item.slice();
      const tag = this.#tagOf(partition, frame);
      const { key, attempt = 0, isTombstone = false } = frameKey(frame) ?? {};
      return {
        version,
        name: formatVersion(version),
        tag,
        frame,
        key: key && keyOf(key),
        attempt,
        isTombstone,
      };
    });
    return { partition, records };
  }

  #tagOf(partition: string, bytes: Uint8Array): Uint8Array {
    const { kernel, tagKeyOf } = this.#options;
    const tag = new Uint8Array(bytes.length === 0 ? 0 : TAG_BYTES);
    if (tag.length > 0) kernel.tags(tagKeyOf(partition), bytes, Uint32Array.of(bytes.length), tag);
    return tag;
  }

  #made(partition: string): MemoryPartition {
    return this.#disk.partitions.getOrInsertComputed(partition, () => ({
      records: new Map(),
      trimmedAppends: new TrimmedAppends(),
      head: 0,
      trimmedTo: 0,
      fencedTo: 0,
      purgedTo: 0,
    }));
  }

  #sorted(partition: string): MemoryRecord[] {
    const records = this.#disk.partitions.get(partition)?.records.values() ?? [];
    return [...records].sort((a, b) => compareVersions(a.version, b.version));
  }

  #within(partition: string, { from, to, descending }: VersionRange): MemoryRecord[] {
    const within = [...(this.#disk.partitions.get(partition)?.records.values() ?? [])]
      .filter(({ version }) => compareVersions(version, from) >= 0 && compareVersions(version, to) <= 0)
      .sort((a, b) => compareVersions(a.version, b.version));
    return descending === true ? within.reverse() : within;
  }

  #rootOf(partition: string, records: readonly MemoryRecord[]): Uint8Array {
    let last = this.#roots.get(partition);
    if (last?.records.length !== records.length || last.records.some((record, i) => record !== records[i])) {
      last = { records, root: this.#sumOf(records) };
      this.#roots.set(partition, last);
    }
    return last.root.slice();
  }

  #sumOf(records: readonly MemoryRecord[]): Uint8Array {
    const row = new Uint8Array(ROW_BYTES);
    const tags = new Uint8Array(records.length * TAG_BYTES);
    for (const [i, { tag }] of records.entries()) tags.set(tag, i * TAG_BYTES);
    this.#options.kernel.addTags(row, new Uint32Array(records.length), tags, 1);
    return row;
  }

  #withoutHints(gone: readonly StoredHintBatch[]): void {
    this.#disk.hints = this.#disk.hints.filter(
      ({ target, sequence }) => !gone.some((hint) => hint.target === target && hint.sequence === sequence),
    );
  }
}

function keyOf(key: RecordKey): string {
  // Spreading the key into the call would iterate over its bytes, which takes several times as long.
  return Reflect.apply(String.fromCharCode, undefined, key);
}

/** Adopts another replica's retried appends and removes their earlier attempts. */
function takeOverRetried({ records, trimmedAppends, trimmedTo }: MemoryPartition, packed: Uint8Array): void {
  const trimmed = unpackAppendClaims(packed).filter(({ version }) => version.counter <= trimmedTo);
  trimmedAppends.takeOver(packAppendClaims(trimmed));
  for (const [name, record] of records) {
    const last = record.key === undefined ? undefined : trimmedAppends.holder(record.key);
    if (last !== undefined && compareClaims(last, record) > 0) records.delete(name);
  }
}

function raiseFence(known: MemoryPartition, counter: number): void {
  known.fencedTo = Math.max(known.fencedTo, counter);
  known.head = Math.max(known.head, counter);
}

/** Whether a record is not a tombstone and comes from a replica that has purged at least as far. */
function isBrought({ isTombstone }: MemoryRecord, purgedTo: number, source: RecordSource): boolean {
  return !isTombstone && typeof source !== 'string' && source.purgedTo >= purgedTo;
}

function removeKeylessVictim({ frame, version }: MemoryRecord, known: MemoryPartition): void {
  const victim = keylessVictimOf(frame);
  if (victim === undefined) return;
  known.erasedTo = Math.max(known.erasedTo ?? 0, Math.min(victim.counter, version.counter));
  const name = formatVersion(victim);
  if (known.records.get(name)?.key === undefined) known.records.delete(name);
}

/** Whether a record has no key, and the partition holds its eraser. */
function isErased({ key, version }: MemoryRecord, known: MemoryPartition): boolean {
  if (key !== undefined || version.counter > (known.erasedTo ?? 0)) return false;
  return holderOf(keyOf(appendKey(versionKey(version))), known)?.attempt === ERASER_ATTEMPT;
}

/** The current record for this key. */
function holderOf(key: string | undefined, { records }: MemoryPartition): MemoryRecord | undefined {
  if (key === undefined) return undefined;
  for (const record of records.values()) if (record.key === key) return record;
  return undefined;
}
