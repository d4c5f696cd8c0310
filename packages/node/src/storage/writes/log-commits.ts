/**
 * Commits batches to the log: first to the overlay, so that later batches see in-flight records, then to
 * disk. A commit's records become readable when it is flushed, and are discarded if it fails.
 */

import {
  type ArrivalCursor,
  type ArrivalListeners,
  compareVersions,
  type HintBatch,
  toMendlogError,
} from '@mendlog/core';
import { isAboveAppends } from '../bytes/key-text.js';
import type { Fingerprints } from '../fingerprints.js';
import type { IndexFollower } from '../index/index-follower.js';
import type { DiskDamage } from '../integrity/disk-damage.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { Packer } from '../packs/packer.js';
import type { PartitionState } from '../partition-state.js';
import type { RecordReader } from '../reads/record-reader.js';
import { type ArrivedRun, entriesOf, type Sorted } from './prepare-batch.js';

/** The contents of one commit, with entries numbered from `first`. */
interface LogBatch {
  readonly first: number;
  readonly entries: readonly Uint8Array[];
  readonly runs: readonly ArrivedRun[];
  readonly sorted: Sorted;
  readonly hints: readonly HintBatch[];
}

interface LogCommitsOptions {
  readonly log: ArrivalLog;
  readonly follower: IndexFollower;
  readonly packer: Packer;
  readonly reader: RecordReader;
  readonly damage: DiskDamage;
  readonly listeners: ArrivalListeners;
  readonly fingerprints: Fingerprints;
  /** Returns the cursor after all flushed records. */
  readonly arrivalEnd: () => ArrivalCursor;
}

export class LogCommits {
  readonly #log: ArrivalLog;
  readonly #follower: IndexFollower;
  readonly #packer: Packer;
  readonly #reader: RecordReader;
  readonly #damage: DiskDamage;
  readonly #listeners: ArrivalListeners;
  readonly #fingerprints: Fingerprints;
  readonly #arrivalEnd: () => ArrivalCursor;
  #arrival: number;
  readonly #inFlight = new Set<Promise<void>>();
  #lastCommit: Promise<unknown> = Promise.resolve();

  constructor(options: LogCommitsOptions) {
    const { log, follower, packer, reader, damage, listeners, fingerprints, arrivalEnd } = options;
    this.#packer = packer;
    this.#fingerprints = fingerprints;
    this.#log = log;
    this.#follower = follower;
    this.#reader = reader;
    this.#damage = damage;
    this.#listeners = listeners;
    this.#arrivalEnd = arrivalEnd;
    this.#arrival = reader.flushed;
  }

  /** The highest arrival number assigned. */
  get arrival(): number {
    return this.#arrival;
  }

  /** The record commits whose outcome is not known yet. */
  get inFlight(): Promise<void>[] {
    return [...this.#inFlight];
  }

  /** Resolves when all earlier commits have settled. */
  get lastCommit(): Promise<unknown> {
    return this.#lastCommit;
  }

  /** Resolves to the last arrival number, once everything submitted to the log is flushed. */
  async settled(): Promise<number> {
    const arrival = this.#arrival;
    await this.#lastCommit;
    return arrival;
  }

  /** Commits a batch. If it rejects, none of the batch is visible. */
  commit(sorted: Sorted, hints: readonly HintBatch[]): Promise<void> {
    const first = this.#arrival + 1;
    const { entries, runs } = entriesOf(sorted.groups, this.#log.writer, first);
    this.#arrival += entries.length;
    return this.#commit({ first, entries, runs, sorted, hints });
  }

  #commit(batch: LogBatch): Promise<void> {
    const { first, entries, runs, sorted } = batch;
    for (const run of runs) {
      const { state, isAboveAll, entry, to } = run;
      if (isAboveAll) state.overlay.putAbove(run);
      else state.overlay.put(run);
      if (run.hasNewAppends) {
        state.holders.putAppends(run);
        state.highestAppend = entry.key(to - 1).key;
      }
      state.submittedHead = Math.max(state.submittedHead, entry.counter(to - 1));
    }
    const arrival = first + entries.length - 1;
    for (const { state, key, version, attempt, isBelow, replaces } of sorted.keys) {
      state.holders.put(key, { version, attempt, arrival });
      if (isAboveAppends(key, state.highestAppend)) state.highestAppend = key;
      // Do not use submittedHead: a batch in flight may still fail.
      if (isBelow) state.keptHead = Math.max(state.keptHead, state.head, replaces?.version.counter ?? 0);
    }
    const bytes = entries.reduce((sum, entry) => sum + entry.length, 0);
    this.#follower.enters(bytes, runs.length);
    let isHalfWritten = false;
    const write = () => {
      isHalfWritten = true;
      this.#write(batch);
      isHalfWritten = false;
    };
    const onlyEntries = hasOnlyEntries(batch)
      ? entries.map((bytes, i) => ({ arrival: first + i, bytes }))
      : undefined;
    const written = this.#log.commit(write, { bytes, onlyEntries });
    // Settle commits in order, so that the flushed range never contains an unhandled failure.
    const previous = this.#lastCommit;
    const ended = written.then(
      async () => {
        await previous;
        this.#flushed(batch, bytes);
      },
      async (cause: unknown) => {
        await previous;
        this.#refused(batch, bytes);
        // If the callback threw halfway, LMDB still performs the earlier writes and reads these bytes.
        if (!isHalfWritten) this.#giveBack(batch.entries);
        throw cause;
      },
    );
    this.#inFlight.add(ended);
    this.#lastCommit = ended.catch(() => undefined).then(() => this.#inFlight.delete(ended));
    return ended;
  }

  /** Inside the commit. */
  #write({ first, entries, runs, sorted, hints }: LogBatch): void {
    for (const [i, entry] of entries.entries()) this.#log.putEntry(first + i, entry);
    for (const { state } of runs) if (!state.logged) this.#log.putPartition(state.name, state.toLog());
    // The head's record is being replaced, so persist the head separately.
    for (const { state, isBelow } of sorted.keys)
      if (isBelow) this.#log.putPartition(state.name, state.toLog());
    this.#log.side.hints.add(hints);
  }

  /** Marks a replaced record as superseded. A lookup that hits a corrupt index finds nothing. */
  #leave(state: PartitionState, by: number, find: () => LocatedRecord | undefined): void {
    try {
      const gone = find();
      if (gone === undefined) return;
      state.leaving.add(gone, by);
      this.#fingerprints.replaced(state, gone.tag);
      state.damaged.delete(gone.version);
    } catch (cause) {
      // This batch is already in the log, and an index error must not lose it.
      this.#damage.mark({ kind: 'index', what: toMendlogError(cause).message });
    }
  }

  #flushed({ first, entries, runs, sorted }: LogBatch, bytes: number): void {
    if (entries.length === 0) return;
    const last = first + entries.length - 1;
    for (const { state, version } of sorted.replacing)
      this.#leave(state, last, () => this.#reader.find(state, version));
    for (const { state, key, version, replaces } of sorted.keys) {
      if (replaces === undefined) continue;
      this.#leave(state, last, () => {
        // An indexed holder still exists, but an in-flight one may have failed.
        const holder = replaces.arrival === undefined ? replaces : this.#reader.holder(state, key);
        if (holder === undefined || holder.version.counter <= state.trimmedTo) return undefined;
        // A record with the same version was already handled above.
        if (compareVersions(holder.version, version) === 0) return undefined;
        return this.#reader.find(state, holder.version);
      });
    }
    this.#reader.flushed = last;
    this.#follower.follow(runs, { last, bytes, indexed: () => this.#giveBack(entries) });
    this.#packer.written(bytes);
    for (const { state, entry, to } of runs) {
      state.logged = true;
      state.changed();
      state.head = Math.max(state.head, entry.counter(to - 1));
    }
    for (const { state, version } of sorted.replacing) {
      state.damaged.delete(version);
      state.rewrites++;
    }
    this.#fingerprints.committed(runs);
    if (this.#listeners.isEmpty) return;
    const partitions = new Set(runs.map(({ state }) => state.name));
    this.#listeners.tell({ partitions, end: this.#arrivalEnd() });
  }

  #refused({ first, entries, runs }: LogBatch, bytes: number): void {
    const last = first + entries.length - 1;
    const isOfBatch = (arrival: number) => arrival >= first && arrival <= last;
    for (const { state } of runs) {
      state.overlay.forget(isOfBatch);
      state.holders.forget(isOfBatch);
    }
    this.#follower.leaves(bytes, runs.length);
  }

  /** Releases entries that are neither in the overlay nor being written. */
  #giveBack(entries: readonly Uint8Array[]): void {
    for (const entry of entries) this.#log.writer.giveBack(entry);
  }
}

/** Whether the batch writes neither hints nor a partition row. */
function hasOnlyEntries({ runs, sorted, hints }: LogBatch): boolean {
  return (
    hints.length === 0 &&
    runs.every(({ state }) => state.logged) &&
    !sorted.keys.some(({ isBelow }) => isBelow)
  );
}
