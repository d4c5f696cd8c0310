/**
 * Decides which records of a command are stored, by the rules of Store.apply(). A run of consecutive records is stored
 * whole if it conflicts with no watermark, stored version or key. Late, repeated and retried records, puts and erasers
 * (records that erase another) are decided one by one.
 */

import {
  APPEND_KEY_BYTES,
  type ApplyResult,
  compareClaims,
  compareTags,
  compareVersions,
  ERASER_ATTEMPT,
  itemAt,
  type KeyClaim,
  keylessVictimOf,
  type RecordSource,
  rangeOfCounters,
  versionKey,
} from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { type Located, positionOf, type Run, takePositions } from '../blocks/block.ts';
import { type HashedFrames, tagAt } from '../blocks/frames.ts';
import { keyOfRun } from '../indexes/append-key-runs.ts';
import { segmentOf } from '../indexes/digest-tree.ts';
import {
  findRecord,
  frameOf,
  hashesOf,
  markCorrupt,
  type RecordHashes,
  recordsOfSegment,
  recordsWithin,
} from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { ApplyCommand, DecodedCommand } from '../journal/commands.ts';
import { type FrameRun, FrameRuns, storeRun } from './record-runs.ts';
import { recountStale } from './recount.ts';
import { markRemoved, removeKeys, removeRecords } from './remove-records.ts';

export interface Applied {
  readonly result: ApplyResult;
  /** The partitions that have received records. */
  readonly partitions: readonly Partition[];
}

export function applyRecords(
  state: StoreState,
  command: ApplyCommand,
  { frames, shipped }: { frames: HashedFrames; shipped: DecodedCommand['shipped'] },
): Applied {
  const { memtable } = state.storage;
  const runs = new FrameRuns(
    frames,
    takePositions(state.row, frames, command.positions),
    command.tags !== undefined,
  );
  const writes = new Map<Partition, PartitionWrite>();
  let [from, group] = [0, 0];
  for (const [name, to, adopting] of command.groups) {
    const partition = state.change(name);
    const write = writes.getOrInsertComputed(
      partition,
      () => new PartitionWrite(partition, command, adopting),
    );
    const encoded = shipped?.[group++];
    if (encoded !== undefined) memtable.close(partition);
    write.addAll(runs, from, to);
    if (encoded !== undefined) memtable.keepEncoding(partition, to - from, encoded);
    from = to;
  }
  for (const hint of command.hints) state.hints.put({ ...hint, sequence: state.row.nextHint++ });

  const partitions: Partition[] = [];
  const result: Tally = { added: 0, trimmed: [], fenced: [], purged: [] };
  for (const write of writes.values()) {
    const { partition, trimmed, fenced, purged } = write;
    write.raiseHead();
    if (partition.staleSegments.size > 0) recountStale(state, partition);
    state.row.lastPosition = Math.max(state.row.lastPosition, partition.row.lastPosition);
    if (write.hasStored) partitions.push(partition);
    result.added += write.added;
    if (trimmed !== undefined) result.trimmed.push(trimmed);
    if (fenced !== undefined) result.fenced.push(fenced);
    if (purged !== undefined) result.purged.push(purged);
  }
  return { result, partitions };
}

type Tally = { added: number } & { [Key in 'trimmed' | 'fenced' | 'purged']: ApplyResult[Key][number][] };

interface KeyContest {
  readonly attempt: number;
  readonly held: KeyClaim | undefined;
  /** The hash and size of the record that holds the key, if the index has them. */
  readonly hashes?: RecordHashes;
}

const UNCLAIMED: KeyContest = { attempt: 0, held: undefined };

/** What one command does to one partition. */
class PartitionWrite {
  readonly partition: Partition;
  added = 0;
  hasStored = false;
  trimmed: ApplyResult['trimmed'][number] | undefined;
  fenced: ApplyResult['fenced'][number] | undefined;
  purged: ApplyResult['purged'][number] | undefined;
  readonly #source: RecordSource;
  readonly #repairs: readonly number[];
  readonly #fencedTo: number;
  readonly #purgedTo: number;
  /** An upper bound on the counters of the partition's records, including those that this command has stored. */
  #highest: number;
  #hasReplacedHighest = false;

  constructor(partition: Partition, { source, repairs }: ApplyCommand, adopting: number) {
    this.#repairs = repairs;
    this.partition = partition;
    this.#source = source;
    this.#purgedTo = Math.max(partition.row.purgedTo, adopting);
    this.#fencedTo = Math.max(partition.row.fencedTo, this.#purgedTo);
    this.#highest = partition.row.head;
  }

  addAll(runs: FrameRuns, start: number, end: number): void {
    for (let from = start; from < end;) {
      const run = runs.at(from, end);
      if (run.putName !== undefined || run.run.placeholder !== undefined) this.#contest(run);
      else if (this.#isUncontested(run)) this.#add(run);
      else for (let i = from; i < run.to; i++) this.#contest(runs.at(i, i + 1));
      from = run.to;
    }
  }

  #isUncontested({ run, appends }: FrameRun): boolean {
    const { partition } = this;
    const { counter, origin, records } = run;
    if (counter <= partition.row.trimmedTo || this.#isFenced(run) || this.#isPurged(run)) return false;
    if (appends?.keys.attempt === ERASER_ATTEMPT || this.#isErased(run)) return false;
    // @mutation run-skips-key-check
    if (appends !== undefined && partition.appends.mayHold(appends.bucket, appends.keys)) return false;
    if (counter > this.#highest) return true;
    const held = recordsOfSegment(partition, segmentOf(counter), {
      from: counter,
      to: counter + records - 1,
    });
    return held.every((record) => record.origin !== origin);
  }

  #add(run: FrameRun): void {
    this.added += run.to - run.from;
    this.#store(run);
  }

  /**
   * Checks a single record against the watermarks and any record with the same version or key, and stores it if it
   * wins.
   */
  #contest(record: FrameRun): void {
    const { partition } = this;
    const { name, trimmedTo } = partition.row;
    const { run } = record;
    if (run.counter <= trimmedTo) {
      this.trimmed = { partition: name, trimmedTo };
      return;
    }
    const present = run.counter > this.#highest ? undefined : findRecord(partition, run);
    if (present === undefined && this.#isErased(run)) return;
    const key = this.#keyContest(record);
    if (key.held !== undefined && compareClaims(key.held, { attempt: key.attempt, version: run }) > 0) {
      // A rebuilt index does not know the key of a corrupt record, so the record may have outlived its key.
      if (
        present !== undefined &&
        this.#isCorrupt(present) &&
        compareVersions(present, key.held.version) !== 0
      )
        removeRecords(partition, [present]);
    } else if (present !== undefined) {
      if (this.#beats(record, present)) this.#replace(record, key, present);
    } else if (this.#isFenced(run)) this.fenced = { partition: name, fencedTo: this.#fencedTo };
    else if (this.#isPurged(run)) this.purged = { partition: name, purgedTo: this.#purgedTo };
    else this.#replace(record, key, undefined);
  }

  /**
   * Raises the partition's head to its highest stored counter. A record that was superseded within this command does
   * not count.
   */
  raiseHead(): void {
    const { row } = this.partition;
    const before = row.head;
    row.head = this.#highest;
    if (!this.#hasReplacedHighest) return;
    const [last] = recordsWithin(this.partition, {
      ...rangeOfCounters({ from: before, to: row.head }),
      descending: true,
    });
    row.head = last?.[0]?.counter ?? before;
  }

  #replace(record: FrameRun, { attempt, held, hashes }: KeyContest, present: Located | undefined): void {
    const { partition } = this;
    const holder = held && findRecord(partition, held.version);
    const other = holder && present && compareVersions(holder, present) === 0 ? undefined : present;
    if (present === undefined) this.added++;
    if (other !== undefined) removeKeys(partition, [other]);
    if (holder?.run.kind === 'append') removeKeys(partition, [holder]);
    // Store before removing, so that overwriting the only record of the open block does not delete that block.
    this.#store(record);
    if (other !== undefined) markRemoved(partition, [other]);
    if (holder !== undefined) markRemoved(partition, [holder], hashes);
    if (attempt === ERASER_ATTEMPT) removeKeylessVictim(partition, record);
    if (record.run.placeholder !== undefined) markCorrupt(partition, record.run);
    this.#hasReplacedHighest ||= holder?.counter === this.#highest;
  }

  #store(stored: FrameRun): void {
    storeRun(this.partition, stored);
    this.hasStored = true;
    this.#highest = Math.max(this.#highest, stored.run.counter + stored.run.records - 1);
  }

  #keyContest({ putName, appends }: FrameRun): KeyContest {
    if (appends !== undefined) {
      const held = this.partition.appends.claim(keyOfRun(appends.bucket, appends.keys, 0));
      return { attempt: appends.keys.attempt, held };
    }
    const put = putName === undefined ? undefined : this.partition.puts.get(putName);
    if (put === undefined) return UNCLAIMED;
    return {
      attempt: 0,
      held: { attempt: 0, version: put },
      hashes: { tags: put.tag, frameBytes: put.bytes, isPartial: false },
    };
  }

  /**
   * Whether an incoming record replaces the stored one with the same version. The higher hash wins, and with equal
   * hashes the intact copy. A placeholder never replaces an intact record.
   */
  #beats({ frames, from, run }: FrameRun, present: Located): boolean {
    const order = compareTags(tagAt(frames.tags, from), hashesOf(this.partition, [present]).tags);
    if (run.placeholder !== undefined) return order > 0 && this.#isCorrupt(present);
    return (
      order > 0 || (order === 0 && (this.#isCorrupt(present) || this.#repairs.includes(positionOf(present))))
    );
  }

  #isCorrupt(record: Located): boolean {
    return frameOf(this.partition, record, 'scan') === undefined;
  }

  #isErased(run: Run): boolean {
    return run.kind === 'plain' && run.counter <= this.#highest && hasErasedRecord(this.partition, run);
  }

  #isFenced({ counter }: Run): boolean {
    return counter <= this.#fencedTo && this.#source === 'write';
  }

  #isPurged({ counter, kind }: Run): boolean {
    if (counter > this.#purgedTo) return false;
    return kind === 'tombstone' || typeof this.#source === 'string' || this.#source.purgedTo < this.#purgedTo;
  }
}

// Erases records that have no append key. The eraser (the record that erases another) then has its victim's version as
// its key. A record with an append key needs none of this: its eraser takes over the key, as a later attempt would.

/**
 * The boundary between append keys that encode a version, which sort before it, and generated keys, which sort after
 * it.
 */
const VERSION_KEYS_END = '\x01';

/** Whether the partition holds the eraser of any record in a run without keys. */
function hasErasedRecord({ appends }: Partition, { counter, origin, records }: Run): boolean {
  const [lowest = VERSION_KEYS_END] = appends.rows.keys('', 1);
  if (lowest >= VERSION_KEYS_END) return false;
  for (let i = 0; i < records; i++) {
    const key = textOfKey(versionKey({ counter: counter + i, origin }), 0, APPEND_KEY_BYTES);
    if (appends.claim(key)?.attempt === ERASER_ATTEMPT) return true;
  }
  return false;
}

/**
 * Removes the keyless record that an eraser names, if it is stored. Call after storing an eraser, or an eraser's
 * placeholder.
 */
function removeKeylessVictim(partition: Partition, { frames, from }: FrameRun): void {
  const version = keylessVictimOf(itemAt(frames, from));
  const victim = version && findRecord(partition, version);
  // @mutation keyless-victim-kept
  if (victim?.run.kind === 'plain') markRemoved(partition, [victim]);
}
