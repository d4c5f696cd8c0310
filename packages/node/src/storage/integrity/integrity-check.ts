/**
 * Checks the stored data for consistency, in small steps that each see a snapshot: frames against their
 * hashes, entry tables against their checksums, the index against the log, digest rows and keys against the
 * records, and unreferenced records against whatever superseded them.
 *
 * The steps cover the whole store, at a pace set by the caller. Concurrent writes may or may not be seen.
 */

import type { IntegrityFinding, IntegrityStep } from '@mendlog/core';
import {
  childRanges,
  compareTags,
  compareVersions,
  DIGEST_LAYOUT,
  type DigestKernel,
  formatVersion,
  LIMITS,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  ROW_BYTES,
  rowIndexOf,
  segmentCounters,
  TAG_BYTES,
  toMendlogError,
} from '@mendlog/core';
import { isAppendKey, keyOfFrame } from '../bytes/key-text.js';
import { isLostTag } from '../index/index-block.js';
import { type LiveRecords, liveRecordsOf } from '../index/live-records.js';
import { EMPTY_ROW } from '../index/row-changes.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';
import { isSuperseded } from '../overlay/key-holders.js';
import type { PartitionState } from '../partition-state.js';
import { trimmedHolder } from '../reads/point-reads.js';
import { isIntactFrame } from './verify-frame.js';

interface CheckOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly kernel: DigestKernel;
  readonly states: () => Iterable<PartitionState>;
  readonly onCorruptFilter: (pack: number) => void;
}

/** Frame bytes checked per step. One record may exceed it. */
const STEP_BYTES = 128 * 1024;
/** Keys checked per step. */
const STEP_KEYS = 512;

export class IntegrityCheck {
  readonly #log: ArrivalLog;
  readonly #index: VersionIndex;
  readonly #kernel: DigestKernel;
  readonly #states: () => Iterable<PartitionState>;
  readonly #onCorruptFilter: (pack: number) => void;

  constructor({ log, index, kernel, states, onCorruptFilter }: CheckOptions) {
    this.#onCorruptFilter = onCorruptFilter;
    this.#log = log;
    this.#index = index;
    this.#kernel = kernel;
    this.#states = states;
  }

  /** One pass over the whole store. */
  *steps(): Generator<IntegrityStep> {
    yield* guarded('the log', this.#packs());
    for (const state of [...this.#states()]) {
      yield* guarded(state.name, this.#segments(state));
      yield* guarded(state.name, this.#rowSums(state));
      yield* guarded(state.name, this.#keys(state));
    }
    yield* guarded('the log', this.#entries());
  }

  /** Comes first, so that the later steps do not get the records of a corrupt block from a cache. */
  *#packs(): Generator<IntegrityStep> {
    const { packs } = this.#log;
    for (const pack of packs.table.packs()) {
      const findings: IntegrityFinding[] = [];
      if (!packs.check(pack).hasIntactFilters) {
        this.#onCorruptFilter(pack);
        findings.push({ kind: 'entry', arrival: packs.arrivalsOf(pack)[0] ?? 0 });
      }
      yield { records: 0, bytes: 0, findings };
    }
  }

  /** Checks each segment that has records or a row. */
  *#segments(state: PartitionState): Generator<IntegrityStep> {
    for (let next = 0; ; ) {
      const segment = this.#segmentFrom(state, next);
      if (segment === undefined) return;
      yield* this.#segment(state, segment);
      next = segment + 1;
    }
  }

  #segmentFrom({ id }: PartitionState, least: number): number | undefined {
    const { from } = segmentCounters(least);
    const [record] = this.#index.range(id, {
      from: { counter: from, origin: ORIGIN_LOWEST },
      to: { counter: Number.MAX_SAFE_INTEGER, origin: ORIGIN_HIGHEST },
      limit: 1,
    });
    const row = this.#index.firstRow(id, 0, least);
    const ofRecord = record === undefined ? Number.POSITIVE_INFINITY : rowIndexOf(record.version.counter, 0);
    const segment = Math.min(ofRecord, row ?? Number.POSITIVE_INFINITY);
    return Number.isFinite(segment) ? segment : undefined;
  }

  /** Checks a segment's row, then its records, STEP_BYTES at a time. */
  *#segment(state: PartitionState, segment: number): Generator<IntegrityStep> {
    const { from, to } = segmentCounters(segment);
    const records = this.#index.range(state.id, {
      from: { counter: from, origin: ORIGIN_LOWEST },
      to: { counter: to, origin: ORIGIN_HIGHEST },
      limit: LIMITS.batchRecordsMax,
    });
    const findings: IntegrityFinding[] = [];
    // Only the sums above it cover a larger segment, as with very many writers, or one with lost hashes.
    if (records.length < LIMITS.batchRecordsMax && !records.some(({ tag }) => isLostTag(tag))) {
      const row = new Uint8Array(ROW_BYTES);
      this.#kernel.addTags(row, new Uint32Array(records.length), packedTags(records), 1);
      if (Buffer.compare(row, this.#row(state, 0, segment)) !== 0)
        findings.push(
          indexFinding(`the row of segment ${segment} of ${state.name} does not match its records`),
        );
    }
    for (let start = 0; start < records.length; ) {
      let end = start;
      let bytes = 0;
      for (; end < records.length && bytes < STEP_BYTES; end++)
        bytes += (records[end] as LocatedRecord).length;
      // After the first step, some records may have been removed.
      const part = records
        .slice(start, end)
        .filter((record) => start === 0 || this.#index.isThere(state.id, record));
      findings.push(...this.#records(state, part));
      yield { records: part.length, bytes, findings: findings.splice(0) };
      start = end;
    }
    if (records.length === 0) yield { records: 0, bytes: 0, findings };
  }

  /** Checks indexed records against the log. */
  #records(state: PartitionState, records: readonly LocatedRecord[]): IntegrityFinding[] {
    const findings: IntegrityFinding[] = [];
    const ends = new Uint32Array(records.length);
    const bytes = Buffer.alloc(records.reduce((sum, { length }) => sum + length, 0));
    const isRead = records.map(() => false);
    let end = 0;
    let peeked: { arrival: number; entry: LogEntry | undefined } | undefined;
    for (const [i, record] of records.entries()) {
      if (peeked?.arrival !== record.arrival)
        peeked = { arrival: record.arrival, entry: this.#log.readPartition(record.arrival, state.id) };
      const { entry } = peeked;
      const place = entry?.placeOf(record.ordinal);
      // A pack may have lost the record with a corrupt block.
      const isLost = place === undefined ? this.#log.packs.has(record.arrival) : isLostTag(record.tag);
      if (entry !== undefined && !isLost && (place === undefined || !isSame(entry, place, record))) {
        const { version, arrival } = record;
        findings.push(
          indexFinding(`${state.name} ${formatVersion(version)} is not in entry ${arrival} of the log`),
        );
      } else if (entry !== undefined && place !== undefined) {
        bytes.set(entry.frame(place), end);
        isRead[i] = true;
      }
      end += record.length;
      ends[i] = end;
    }
    const tags = new Uint8Array(records.length * TAG_BYTES);
    this.#kernel.tags(state.tagKey, bytes, ends, tags);
    for (const [i, record] of records.entries()) {
      const { version } = record;
      const isIntact = isRead[i] === true && compareTags(tags.subarray(i * TAG_BYTES), record.tag) === 0;
      if (!isIntact) {
        if (version.counter > state.trimmedTo)
          findings.push({ kind: 'record', partition: state.name, version });
        continue;
      }
      const start = (ends[i] as number) - record.length;
      // A trimmed record holds no key, and is about to be removed.
      if (!record.hasKey || version.counter <= state.trimmedTo) continue;
      const holder = this.#index.holder(state.id, keyOfFrame(bytes, start).key);
      if (holder === undefined || compareVersions(holder.version, version) !== 0)
        findings.push(
          indexFinding(`the key of ${state.name} ${formatVersion(version)} is not mapped to that record`),
        );
    }
    return findings;
  }

  /** Checks that each row is the sum of its children, and the root the sum of the top level. */
  *#rowSums(state: PartitionState): Generator<IntegrityStep> {
    const findings: IntegrityFinding[] = [];
    const { root } = this.#index.partition(state.id);
    for (let level = DIGEST_LAYOUT.levels - 1; level > 0; level--) {
      for (const { index, row } of this.#rowsOf(state, level)) {
        const below = this.#index.rows(state.id, level - 1, childRanges([index]));
        if (Buffer.compare(this.#sum(below.values()), row) !== 0)
          findings.push(
            indexFinding(`row ${index} of level ${level} of ${state.name} is not the sum of its rows`),
          );
      }
    }
    const top = [...this.#rowsOf(state, DIGEST_LAYOUT.levels - 1)];
    if (Buffer.compare(this.#sum(top.map(({ row }) => row)), root) !== 0)
      findings.push(indexFinding(`the root of ${state.name} is not the sum of its rows`));
    yield { records: 0, bytes: 0, findings };
  }

  *#rowsOf(state: PartitionState, level: number): Generator<{ index: number; row: Uint8Array }> {
    for (let index = this.#index.firstRow(state.id, level, 0); index !== undefined; ) {
      yield { index, row: this.#row(state, level, index) };
      index = this.#index.firstRow(state.id, level, index + 1);
    }
  }

  #row({ id }: PartitionState, level: number, index: number): Uint8Array {
    return this.#index.rows(id, level, [{ from: index, to: index }]).get(index) ?? EMPTY_ROW;
  }

  #sum(rows: Iterable<Uint8Array>): Uint8Array {
    const sum = new Uint8Array(ROW_BYTES);
    this.#kernel.sumRows(Buffer.concat([...rows]), sum);
    return sum;
  }

  /** Checks that every key is held by an existing record. */
  *#keys(state: PartitionState): Generator<IntegrityStep> {
    for (let after: string | undefined = ''; after !== undefined; ) {
      const page = this.#index.holders(state.id, after, STEP_KEYS);
      const findings: IntegrityFinding[] = [];
      for (const { key, claim } of page) {
        if (claim.version.counter <= state.trimmedTo) continue;
        if (this.#index.location(state.id, claim.version)?.hasKey === true) continue;
        const holder = `${state.name} ${formatVersion(claim.version)}`;
        findings.push(indexFinding(`the key ${JSON.stringify(key)} is held by ${holder}, which is missing`));
      }
      yield { records: 0, bytes: 0, findings };
      after = page.length < STEP_KEYS ? undefined : page.at(-1)?.key;
    }
  }

  *#entries(): Generator<IntegrityStep> {
    const states = new Map([...this.#states()].map((state) => [state.id, state]));
    for (let arrival = this.#log.nextArrival(0); arrival !== undefined; ) {
      yield { records: 0, bytes: 0, findings: this.#entry(arrival, states) };
      arrival = this.#log.nextArrival(arrival);
    }
  }

  /** Checks an entry's table, and that each of its unindexed records is dead for a reason. */
  #entry(arrival: number, states: ReadonlyMap<number, PartitionState>): IntegrityFinding[] {
    const entry = this.#log.readWhole(arrival);
    if (entry === undefined) return [{ kind: 'entry', arrival }];
    const findings: IntegrityFinding[] = [];
    // The entry is about to be compacted, and whatever superseded its records may be gone already.
    if (this.#index.isCompactable(arrival)) return findings;
    const live = liveRecordsOf(this.#index, arrival, entry);
    // An entry's usage is written at the end of the step that indexes it.
    if (this.#index.applied >= arrival && !this.#isUsageValid(arrival, entry, live))
      findings.push(indexFinding(`the usage counts of log entry ${arrival} do not match the index`));
    const indexed = new Set(live.groups.flatMap(({ places }) => places));
    for (const { partitionId, from, to } of entry.groups()) {
      const state = states.get(partitionId);
      // Records that are not indexed yet cannot be compared.
      if (state === undefined || this.#index.partition(partitionId).applied < arrival) continue;
      for (let place = from; place < to; place++) {
        if (indexed.has(place) || this.#isAccountedFor(state, { arrival, entry, place })) continue;
        const text = formatVersion(entry.version(place));
        findings.push(indexFinding(`${state.name} ${text} is in the log but missing from the index`));
      }
    }
    return findings;
  }

  #isUsageValid(arrival: number, entry: LogEntry, { records, bytes }: LiveRecords): boolean {
    const usage = this.#index.live(arrival);
    // A pack keeps dead entries until most of it is dead, and its usages may count records that it has lost.
    if (this.#log.packs.has(arrival)) return (usage?.records ?? 0) >= records;
    const bytesInLog = entry.frameBytes(0, entry.records);
    return usage?.records === records && usage.bytes === bytes && usage.bytesInLog === bytesInLog;
  }

  #isAccountedFor(
    state: PartitionState,
    { arrival, entry, place }: { arrival: number; entry: LogEntry; place: number },
  ): boolean {
    const version = entry.version(place);
    if (version.counter <= state.trimmedTo) return true;
    if (state.isPurged({ version, arrival, isTombstone: entry.isTombstone(place) })) return true;
    const indexed = this.#index.find(state.id, version);
    // For one version the higher hash wins, and for equal hashes the later record.
    if (indexed !== undefined && compareTags(indexed.tag, entry.tag(place)) >= 0) return true;
    // An unindexed record with a corrupt frame cannot be judged.
    const { tagKey } = state;
    if (!isIntactFrame(this.#kernel, entry.frame(place), { tagKey, tag: entry.tag(place) })) return true;
    if (!entry.hasKey(place)) return false;
    if (state.hasDiscarded) return true;
    const { key, attempt } = entry.key(place);
    const claim = { attempt, version };
    if (isSuperseded(claim, this.#index.holder(state.id, key))) return true;
    // A later attempt with a lower version may have been trimmed. An evicted key cannot be judged.
    const trimmed = isAppendKey(key) ? trimmedHolder(this.#index, state, key) : undefined;
    return isSuperseded(claim, trimmed) || trimmed?.version.counter === 0;
  }
}

function isSame(
  entry: LogEntry,
  place: number,
  { version, tag, length, hasKey, isTombstone }: LocatedRecord,
): boolean {
  return (
    entry.compareVersion(place, version) === 0 &&
    compareTags(entry.tag(place), tag) === 0 &&
    entry.length(place) === length &&
    entry.hasKey(place) === hasKey &&
    entry.isTombstone(place) === isTombstone
  );
}

function packedTags(records: readonly LocatedRecord[]): Uint8Array {
  const tags = new Uint8Array(records.length * TAG_BYTES);
  for (const [i, { tag }] of records.entries()) tags.set(tag, i * TAG_BYTES);
  return tags;
}

/** Reports a read error as a finding, and skips the rest of that part. */
function* guarded(what: string, steps: Generator<IntegrityStep>): Generator<IntegrityStep> {
  try {
    yield* steps;
  } catch (cause) {
    if (cause instanceof MendlogError && cause.code === 'CLOSED') throw cause;
    const { message } = toMendlogError(cause);
    yield {
      records: 0,
      bytes: 0,
      findings: [indexFinding(`${what} cannot be read in the index: ${message}`)],
    };
  }
}

function indexFinding(what: string): IntegrityFinding {
  return { kind: 'index', what };
}
