/**
 * Prepares a batch for the log: selects its new records and builds their entries.
 *
 * A record is skipped if an intact copy or a higher tag (record hash) exists for its version, or if its key
 * is held by a higher claim. Unflushed records count as existing; the batch then waits for their flush too.
 */

import {
  type ApplyResult,
  BufferViews,
  checkFrame,
  compareTags,
  type DigestKernel,
  FRAME_TIME_AT,
  FRAME_VERSION_AT,
  formatVersion,
  frameAppendKeyAt,
  frameHasKey,
  frameIsTombstone,
  itemAt,
  itemStart,
  type KeyClaim,
  type PackedGroup,
  packItems,
  type RecordSource,
  readCounter,
  readVersion,
  TAG_BYTES,
  type Version,
} from '@mendlog/core';
import { asBuffer } from '../../common/as-buffer.js';
import { compareAppendKeys, compareAppendKeyTo, continuesKeyRun } from '../bytes/append-keys.js';
import { keyOfFrame } from '../bytes/key-text.js';
import { ascendingRuns, type LocatedRecord, type Run } from '../log/located-record.js';
import { type EntryGroup, type EntryWriter, planEntries } from '../log/log-entry.js';
import { isSuperseded } from '../overlay/key-holders.js';
import type { PartitionState } from '../partition-state.js';
import type { PartitionBatch } from './partition-batch.js';

/** A group with validated frames. */
export interface CheckedGroup extends EntryGroup {
  readonly state: PartitionState;
  readonly group: PackedGroup;
  /** Its first counter if the counters ascend; otherwise undefined. */
  readonly ascendsFrom: number | undefined;
  readonly hasKeys: boolean;
  /** Its highest counter. */
  readonly highest: number;
  /** The timestamp shared by all its records, as in one commit; undefined if they differ. */
  readonly timeMs: number | undefined;
  /** Every record has an append key, and the keys ascend. The last one is at `lastAppendAt`. */
  readonly appendsAscend: boolean;
  readonly lastAppendAt: number;
  /** See Run. */
  readonly isKeyRun: boolean;
  /** Its append keys are above all that were ever submitted to the log, so no record holds them. */
  hasNewAppends: boolean;
  /** Its counters ascend from above all submitted or batched so far, so none of its records exists yet. */
  isAboveAll: boolean;
}

export interface ArrivedRun extends Run {
  readonly state: PartitionState;
  readonly isAboveAll: boolean;
  readonly hasNewAppends: boolean;
}

interface ArrivedKey extends KeyClaim {
  readonly state: PartitionState;
  readonly key: string;
  /** The previous holder of the key, which this record replaces. */
  replaces: FoundHolder | undefined;
  /** The replaced record has a higher counter, which may have been the head. */
  isBelow: boolean;
}

/** A batch after deduplication. */
export interface Sorted {
  readonly groups: readonly CheckedGroup[];
  /** The claims of its records, each above the previous holder's. */
  readonly keys: readonly ArrivedKey[];
  /** Records that may replace another with the same version. */
  readonly replacing: readonly { readonly state: PartitionState; readonly version: Version }[];
  readonly added: number;
  /** Partitions with records at or below the trim watermark, the fence, or the purge watermark. */
  readonly trimmed: ReadonlyMap<PartitionState, number>;
  readonly fenced: ReadonlyMap<PartitionState, number>;
  readonly purged: ReadonlyMap<PartitionState, number>;
  /** Some records are duplicates of, or superseded by, records that may not be flushed yet. */
  readonly repeats: boolean;
}

/** The holder of a key, with its arrival number while the record is in the overlay. */
export interface FoundHolder extends KeyClaim {
  readonly arrival?: number;
}

/** Looks up records and keys, flushed or not. */
export interface Known {
  find(state: PartitionState, version: Version): LocatedRecord | undefined;
  holder(state: PartitionState, key: string): FoundHolder | undefined;
}

/** Throws MALFORMED. */
export function checkGroups(
  groups: readonly PackedGroup[],
  stateOf: (partition: string) => PartitionState,
): CheckedGroup[] {
  const views = new BufferViews();
  return groups.map((group) => checkGroup(stateOf(group.partition), group, views.of(group)));
}

/** `view` covers the whole buffer that contains the group. */
function checkGroup(state: PartitionState, group: PackedGroup, view: DataView): CheckedGroup {
  const { bytes, ends } = group;
  const base = bytes.byteOffset;
  let below = 0;
  let ascendsFrom: number | undefined = Number.POSITIVE_INFINITY;
  let hasKeys = false;
  let appendsAscend = true;
  let isKeyRun = true;
  let appendAt = 0;
  let highest = 0;
  let timeMs: number | undefined;
  let start = 0;
  for (let i = 0; i < ends.length; i++) {
    const end = ends[i] as number;
    const counter = checkFrame(view, base + start, base + end);
    const time = readCounter(view, base + start + FRAME_TIME_AT);
    if (i === 0) {
      ascendsFrom = counter;
      timeMs = time;
    } else {
      if (counter <= below) ascendsFrom = undefined;
      if (time !== timeMs) timeMs = undefined;
    }
    below = counter;
    if (counter > highest) highest = counter;
    if (frameHasKey(bytes, start)) hasKeys = true;
    if (appendsAscend) {
      const at = frameAppendKeyAt(bytes, start);
      isKeyRun &&= at > 0 && (i === 0 || continuesKeyRun(view, base + itemStart(group, i - 1), base + start));
      appendsAscend = isKeyRun || (at > 0 && compareAppendKeys(bytes, appendAt, bytes, at) < 0);
      appendAt = at;
    }
    start = end;
  }

  return {
    state,
    group,
    ascendsFrom,
    hasKeys,
    highest,
    timeMs,
    appendsAscend,
    lastAppendAt: appendAt,
    isKeyRun,
    isAboveAll: false,
    hasNewAppends: false,
  };
}

interface SortOptions {
  readonly known: Known;
  readonly kernel: DigestKernel;
  readonly source: RecordSource;
}

/** Selects the records of a batch that go into the log. */
export function sortArrivals(checked: readonly CheckedGroup[], options: SortOptions): Sorted {
  const sorter = new Sorter(options);
  const filled = checked.filter(({ group }) => group.ends.length > 0);
  const batch = ++batches;
  for (const group of filled) classifyGroup(group, batch);
  // This points into a whole message, which would be retained until the partition's next write.
  for (const { state } of filled) state.batch.appends = undefined;
  for (const group of filled) {
    const { isMixed, keysAreMixed } = group.state.batch;
    if (isMixed) group.isAboveAll = false;
    if (isMixed || keysAreMixed) group.hasNewAppends = false;
    if (group.hasNewAppends || (group.isAboveAll && !group.hasKeys)) sorter.takeWhole(group);
    else sorter.takeEach(group);
  }
  return sorter.sorted();
}

/** Batches are numbered, because a per-batch map of hundreds of partition states would cost too much. */
let batches = 0;

/** Determines whether the group's counters and append keys are above all earlier ones. */
function classifyGroup(group: CheckedGroup, number: number): void {
  const { state, ascendsFrom = 0, highest, hasKeys, lastAppendAt } = group;
  const { batch } = state;
  if (batch.number !== number) batch.begin(number, Math.max(state.submittedHead, state.refusedTo));
  group.isAboveAll = ascendsFrom > batch.head;
  if (!group.isAboveAll) batch.isMixed = true;
  if (highest > batch.head) batch.head = highest;
  if (!hasKeys) return;
  group.hasNewAppends = hasNewAppends(group, batch);
  if (group.hasNewAppends) batch.appends = { bytes: group.group.bytes, at: lastAppendAt };
  else batch.keysAreMixed = true;
}

function hasNewAppends(
  { state, group: { bytes }, appendsAscend }: CheckedGroup,
  { appends }: PartitionBatch,
): boolean {
  if (!appendsAscend) return false;
  const at = frameAppendKeyAt(bytes, 0);
  if (appends !== undefined) return compareAppendKeys(bytes, at, appends.bytes, appends.at) > 0;
  return compareAppendKeyTo(bytes, at, state.highestAppend) > 0;
}

/** A record that may conflict with a later one in the same batch. */
interface Noted {
  readonly from: CheckedGroup;
  readonly item: number;
  readonly tag: Uint8Array | undefined;
  readonly claim: ArrivedKey | undefined;
}

class Sorter {
  readonly #known: Known;
  readonly #kernel: DigestKernel;
  readonly #source: RecordSource;
  readonly #groups: CheckedGroup[] = [];
  /** The items kept from groups that were checked record by record. */
  readonly #kept = new Map<CheckedGroup, Set<number>>();
  readonly #byVersion = new Map<PartitionState, Map<string, Noted>>();
  readonly #byKey = new Map<PartitionState, Map<string, Noted>>();
  readonly #claims = new Set<ArrivedKey>();
  readonly #replacing: { state: PartitionState; version: Version }[] = [];
  readonly #trimmed = new Map<PartitionState, number>();
  readonly #fenced = new Map<PartitionState, number>();
  readonly #purged = new Map<PartitionState, number>();
  #added = 0;
  #repeats = false;

  constructor({ known, kernel, source }: SortOptions) {
    this.#known = known;
    this.#kernel = kernel;
    this.#source = source;
  }

  takeWhole(group: CheckedGroup): void {
    this.#groups.push(group);
    this.#added += group.group.ends.length;
  }

  /** Checks each record, because it or its key may already exist. */
  takeEach(from: CheckedGroup): void {
    const { state, group, isAboveAll } = from;
    const { bytes, ends } = group;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const buffer = asBuffer(bytes);
    const tags = isAboveAll ? undefined : new Uint8Array(ends.length * TAG_BYTES);
    if (from.placeholderTag !== undefined) tags?.set(from.placeholderTag);
    else if (tags !== undefined) this.#kernel.tags(state.tagKey, bytes, ends, tags);
    this.#groups.push(from);
    this.#kept.set(from, new Set());
    for (let item = 0; item < ends.length; item++) {
      const start = itemStart(group, item);
      const version = readVersion(view, start + FRAME_VERSION_AT);
      if (version.counter <= state.trim.refusedTo) {
        this.#trimmed.set(state, state.trim.refusedTo);
        continue;
      }
      let claim: ArrivedKey | undefined;
      if (frameHasKey(bytes, start)) {
        const { key, attempt } = keyOfFrame(buffer, start);
        claim = { state, key, attempt, version, replaces: undefined, isBelow: false };
      }
      const tag = tags?.subarray(item * TAG_BYTES, (item + 1) * TAG_BYTES);
      this.#take({ from, item, tag, claim }, version);
    }
  }

  sorted(): Sorted {
    return {
      groups: this.#kept.size === 0 ? this.#groups : this.#groups.flatMap((group) => this.#onlyKept(group)),
      keys: [...this.#claims],
      replacing: this.#replacing,
      added: this.#added,
      trimmed: this.#trimmed,
      fenced: this.#fenced,
      purged: this.#purged,
      repeats: this.#repeats,
    };
  }

  #take(record: Noted, version: Version): void {
    const { from, item, tag, claim } = record;
    const { state } = from;
    const rival = claim && noted(this.#byKey, state).get(claim.key);
    if (claim !== undefined) {
      const holder = rival?.claim ?? this.#known.holder(state, claim.key);
      if (isSuperseded(claim, holder)) {
        this.#repeats = true;
        return;
      }
      claim.replaces = rival === undefined ? holder : rival.claim?.replaces;
      // The record that this one replaces in the batch may itself have replaced a higher counter.
      claim.isBelow =
        (holder !== undefined && holder.version.counter > version.counter) || rival?.claim?.isBelow === true;
    }
    const text = tag && formatVersion(version);
    const duplicate = text === undefined ? undefined : noted(this.#byVersion, state).get(text);
    if (duplicate?.tag !== undefined && tag !== undefined) {
      if (compareTags(duplicate.tag, tag) >= 0) return;
      this.#leaveOut(duplicate);
    } else if (tag !== undefined) {
      const present = version.counter > state.submittedHead ? undefined : this.#known.find(state, version);
      if (present !== undefined && isKept(present, tag, state)) {
        this.#repeats = true;
        return;
      }
      if (present === undefined && this.#isRefused(record, version)) return;
      if (present === undefined) this.#added++;
      else this.#replacing.push({ state, version });
    } else this.#added++;
    // If a key occurs twice in a batch, only the last record goes into the log.
    if (rival !== undefined && rival !== duplicate) this.#leaveOut(rival);
    this.#kept.get(from)?.add(item);
    if (text !== undefined) noted(this.#byVersion, state).set(text, record);
    if (claim === undefined) return;
    noted(this.#byKey, state).set(claim.key, record);
    this.#claims.add(claim);
  }

  /** Whether a new record is rejected because all replicas already agree on the contents of its range. */
  #isRefused({ from, item }: Noted, { counter }: Version): boolean {
    const { state, group } = from;
    const fencedTo = Math.max(state.fence.refusedTo, state.purge.refusedTo);
    if (counter <= fencedTo && this.#source === 'write') {
      this.#fenced.set(state, fencedTo);
      return true;
    }
    if (counter > state.purge.refusedTo) return false;
    const isOfPurged = typeof this.#source !== 'string' && this.#source.purgedTo >= state.purge.refusedTo;
    if (isOfPurged && !frameIsTombstone(group.bytes, itemStart(group, item))) return false;
    this.#purged.set(state, state.purge.refusedTo);
    return true;
  }

  /** Returns the group with only its kept records, or nothing if none are left. */
  #onlyKept(checked: CheckedGroup): CheckedGroup[] {
    const { group } = checked;
    const items = this.#kept.get(checked);
    if (items === undefined || items.size === group.ends.length) return [checked];
    if (items.size === 0) return [];
    const frames = [...items].sort((a, b) => a - b).map((i) => itemAt(group, i));
    return [{ ...checked, group: packItems(group.partition, frames) }];
  }

  #leaveOut({ from, item, claim }: Noted): void {
    this.#kept.get(from)?.delete(item);
    if (claim === undefined) return;
    this.#claims.delete(claim);
    this.#byKey.get(from.state)?.delete(claim.key);
  }
}

function noted(of: Map<PartitionState, Map<string, Noted>>, state: PartitionState): Map<string, Noted> {
  let known = of.get(state);
  if (known === undefined) {
    known = new Map();
    of.set(state, known);
  }
  return known;
}

/** Whether the existing record stays: the higher hash wins, and for equal hashes the intact record. */
function isKept(present: LocatedRecord, tag: Uint8Array, state: PartitionState): boolean {
  const order = compareTags(present.tag, tag);
  return order > 0 || (order === 0 && !state.damaged.has(present.version));
}

/** Builds the entries of a batch, numbered from `first`, and the runs of records in them. */
export function entriesOf(
  groups: readonly CheckedGroup[],
  writer: EntryWriter,
  first: number,
): { entries: Uint8Array[]; runs: ArrivedRun[] } {
  const entries: Uint8Array[] = [];
  const runs: ArrivedRun[] = [];
  const plan = planEntries(groups);
  for (const parts of plan) {
    const arrival = first + entries.length;
    const entry = writer.write(parts, arrival);
    entries.push(entry.bytes);
    let place = 0;
    for (const { of, from, to } of parts) {
      const { state, isAboveAll, hasNewAppends, timeMs, hasKeys } = of;
      const end = place + to - from;
      const isKeyless = !hasKeys;
      const run = {
        arrival,
        entry,
        from: place,
        to: end,
        timeMs,
        isKeyless,
        // Only a group with new keys is stored whole.
        isKeyRun: hasNewAppends && of.isKeyRun,
        state,
        isAboveAll,
        hasNewAppends,
      };
      place = end;
      if (isAboveAll) runs.push(run);
      else for (const part of ascendingRuns(run)) runs.push({ ...run, ...part });
    }
  }
  return { entries, runs };
}

export function applyResult({ added, trimmed, fenced, purged }: Sorted): ApplyResult {
  return {
    added,
    trimmed: [...trimmed].map(([{ name }, trimmedTo]) => ({ partition: name, trimmedTo })),
    fenced: [...fenced].map(([{ name }, fencedTo]) => ({ partition: name, fencedTo })),
    purged: [...purged].map(([{ name }, purgedTo]) => ({ partition: name, purgedTo })),
  };
}
