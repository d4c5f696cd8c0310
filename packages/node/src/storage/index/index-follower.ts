/**
 * Follows the arrival log in the background: indexes flushed records, removes trimmed ones, and reclaims the
 * disk space of dead ones. Steps run one at a time, indexing first. A step that fails, as on a full disk, is
 * retried on the next write or trim.
 *
 *   flushed batches --> index step --> out of the overlay
 *   trim watermark  --> records below it leave the index, in bounded steps
 *   entries to compact --> removed from the log, or rewritten without dead records
 */

import { LIMITS, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { ArrivalLog } from '../log/arrival-log.js';
import { ascendingRuns, type Run } from '../log/located-record.js';
import type { PartitionState } from '../partition-state.js';
import { isDiscarded } from '../partitions.js';
import { Compaction } from '../removal/compaction.js';
import type { ArrivedRun } from '../writes/prepare-batch.js';
import type { ClaimChange } from './append-pages.js';
import type { ArrivedEntry } from './entry-usages.js';
import { StepPace } from './step-pace.js';
import type { VersionIndex } from './version-index.js';

/** Records per index step. Larger steps are cheaper per record, but delay other work longer. */
const STEP_RECORDS = 131_072;

/** How long to batch records, unless they reach this count or this share of the overlay limit first. */
const GATHER_MS = 1000;
const GATHERED_RECORDS = 65_536;
const GATHERED_SHARE = 1 / 3;
/**
 * A step also starts at this many appends to one partition, because they are processed without yielding. Puts
 * touch blocks all over the index, so smaller steps would cost too much; their processing yields.
 */
const GATHERED_PER_PARTITION = 8192;
/** A step does not pause while the overlay is fuller than this. */
const HURRY_SHARE = 3 / 4;

/** Records indexed per commit at startup. This works on a full disk: freed pages are reused after a flush. */
const CATCH_UP_RECORDS = 65_536;
/** Shrinks trim steps when disk space is low: each changes fewer pages, and reuses those freed before. */
const SHORT_SHARE = 1 / 8;

/** Nobody waits for a discarded partition, so its steps are short, and each is followed by a longer pause. */
const DISCARD_STEP_RECORDS = 250;
const DISCARD_PAUSE_FACTOR = 4;

interface Followed {
  readonly runs: readonly ArrivedRun[];
  readonly last: number;
  readonly records: number;
  /** Total size of its entries. */
  readonly bytes: number;
  /** When it was queued, on the monotonic clock. */
  readonly sinceMs: number;
  /** Called once its records have left the overlay. */
  readonly indexed: () => void;
}

/** Approximate memory overhead of a run, on top of its share of the entry. */
const RUN_BYTES = 160;

/** A task with exclusive access to the index. Its steps are interleaved with the follower's own. */
interface Task {
  /** The task waits until the log is applied up to this arrival number. */
  readonly after: number;
  /** Resolves to true if another step follows. */
  readonly step: () => Promise<boolean>;
  readonly resolve: () => void;
  readonly reject: (cause: unknown) => void;
}

interface FollowerOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  /** The overlay size at which writes get backpressure. */
  readonly overlayBytesMax: number;
  /** Verifies keyed records read from the log before they are indexed. */
  readonly checkKeyed: (partitionId: number, run: Run) => void;
  /** Persists the claims that must outlive the append records about to be removed. */
  readonly keepTrimmed: (state: PartitionState, appends: readonly ClaimChange[]) => Promise<void>;
}

export class IndexFollower {
  readonly #log: ArrivalLog;
  readonly #index: VersionIndex;
  readonly compaction: Compaction;
  readonly #overlayBytesMax: number;
  readonly #checkKeyed: FollowerOptions['checkKeyed'];
  readonly #keepTrimmed: FollowerOptions['keepTrimmed'];
  readonly #queue: Followed[] = [];
  /** Partitions whose trimmed records are not all removed yet. */
  readonly #uncleaned = new Set<PartitionState>();
  readonly #tasks: Task[] = [];
  #overlayBytes = 0;
  /** Trims that wait for their first step. */
  #trimmers: { state: PartitionState; resolve: () => void }[] = [];
  /** Writes waiting for overlay capacity. */
  readonly #blockedWrites: { resolve: () => void; reject: (cause: unknown) => void }[] = [];
  #working: Promise<void> | undefined;
  /** A step, or the previous run of the node, may have left entries to compact. */
  #mayBeCompactable = true;
  /** Queued records and bytes, excluding the step in progress. */
  #queued = 0;
  #queuedBytes = 0;
  /** The largest number of queued appends in any one partition. */
  #largestBacklog = 0;
  /** Jitter factor on the thresholds that start the next step. */
  #jitter = 1;
  /** Callers waiting for all work to finish. */
  #waiting = 0;
  #endPause: (() => void) | undefined;
  #stopped = false;

  constructor({ log, index, overlayBytesMax, checkKeyed, keepTrimmed }: FollowerOptions) {
    this.#checkKeyed = checkKeyed;
    this.#keepTrimmed = keepTrimmed;
    this.#overlayBytesMax = overlayBytesMax;
    this.#log = log;
    this.#index = index;
    this.compaction = new Compaction(log, index);
  }

  /**
   * Applies the log entries above the index's watermark. Must be called first. Returns the arrival numbers of
   * entries so corrupt that their records are unknown.
   */
  catchUp(): number[] {
    const lost: number[] = [];
    let arrived = new Map<number, Run[]>();
    let entries: ArrivedEntry[] = [];
    let records = 0;
    let last = 0;
    const apply = () => {
      const runs = [...arrived].sort(([a], [b]) => a - b);
      if (records > 0) this.#index.applySync({ runs, entries, applied: last });
      const lowest = (of: Run[]) =>
        of.reduce((low, { entry, from }) => Math.min(low, entry.counter(from)), Infinity);
      if (this.#log.packedTo > 0)
        this.#index.packRangesSync(new Map(runs.map(([id, of]) => [id, lowest(of)])));
      arrived = new Map();
      entries = [];
      records = 0;
    };
    for (const { arrival, entry, hasLoss } of this.#log.after(this.#index.applied)) {
      if (hasLoss) lost.push(arrival);
      if (entry === undefined) continue;
      for (const { partitionId, from, to } of entry.groups()) {
        const runs = arrived.get(partitionId) ?? [];
        arrived.set(partitionId, runs);
        const ascending = ascendingRuns({ arrival, entry, from, to });
        for (const run of ascending) this.#checkKeyed(partitionId, run);
        runs.push(...ascending);
      }
      entries.push({ arrival, entry });
      records += entry.records;
      last = arrival;
      if (records >= CATCH_UP_RECORDS) apply();
    }
    apply();
    return lost;
  }

  /** Bytes that are flushed but not yet indexed, including the overlay's overhead. */
  get lagBytes(): number {
    return this.#overlayBytes;
  }

  /** Accounts for entries added to the overlay. */
  enters(bytes: number, runs: number): void {
    this.#overlayBytes += bytes + runs * RUN_BYTES;
  }

  /** Accounts for entries removed from the overlay. */
  leaves(bytes: number, runs: number): void {
    this.#overlayBytes -= bytes + runs * RUN_BYTES;
    if (this.#overlayBytes <= this.#overlayBytesMax) this.#admit();
  }

  /** Backpressure: resolves when the overlay has capacity. Rejects if indexing fails, as on a full disk. */
  async room(): Promise<void> {
    if (this.#overlayBytes <= this.#overlayBytesMax || this.#stopped) return;
    this.#work();
    this.#hurry();
    await new Promise<void>((resolve, reject) => this.#blockedWrites.push({ resolve, reject }));
  }

  /** Queues a commit for indexing. `last` is its last arrival number. */
  follow(
    runs: readonly ArrivedRun[],
    { last, bytes, indexed }: Pick<Followed, 'last' | 'bytes' | 'indexed'>,
  ): void {
    let records = 0;
    for (const { state, from, to, hasNewAppends, isKeyless } of runs) {
      records += to - from;
      if (hasNewAppends || isKeyless === true) state.gathered += to - from;
      this.#largestBacklog = Math.max(this.#largestBacklog, state.gathered);
    }
    this.#queue.push({ runs, last, records, bytes, sinceMs: systemRuntime.now(), indexed });
    this.#queued += records;
    this.#queuedBytes += bytes;
    this.#work();
    if (this.#isGathered || this.#isAwaited) this.#hurry();
  }

  /**
   * Removes a partition's trimmed records. Resolves after the first step, or if no step can run. For a discarded
   * partition it resolves at once.
   */
  async clean(state: PartitionState): Promise<void> {
    if (state.cleanedTo >= state.trimmedTo || this.#stopped) return;
    this.#uncleaned.add(state);
    if (isDiscarded(state.name)) return this.#work();
    const stepped = new Promise<void>((resolve) => this.#trimmers.push({ state, resolve }));
    this.#work();
    this.#hurry();
    await stepped;
  }

  /**
   * Runs `step` with exclusive access to the index, once the log is applied up to `after`, until it returns
   * false. Rejects with the step's error, with an indexing error, or with CLOSED.
   */
  async alone(after: number, step: () => Promise<boolean>): Promise<void> {
    if (this.#stopped) throw closed();
    const ended = new Promise<void>((resolve, reject) => this.#tasks.push({ after, step, resolve, reject }));
    this.#work();
    this.#hurry();
    await ended;
  }

  /** Inside a step: removes or rewrites these entries. Throws OVERLOADED while they are held, or INTERNAL. */
  async rewrite(entries: readonly number[]): Promise<void> {
    if (entries.length === 0) return;
    if (this.compaction.isHeld)
      throw new MendlogError('OVERLOADED', 'a backup is in progress; retry when it has finished');
    const left = await this.compaction.rewrite(entries);
    if (left.length > 0)
      throw new MendlogError('INTERNAL', `${left.length} log entries do not match the index`);
  }

  /** Inside a step: rewrites the oldest compactable entries up to `upTo`. Returns false if none exist. */
  async compact(upTo: number): Promise<boolean> {
    const oldest = this.compaction.oldest(upTo);
    await this.rewrite(oldest);
    return oldest.length > 0;
  }

  /** Keeps log entries from being removed or rewritten until the returned function is called. */
  async holdEntries(): Promise<() => void> {
    const release = await this.compaction.hold();
    return () => {
      release();
      this.#work();
    };
  }

  /** Resolves when all work requested so far has finished, failed or been stopped. */
  async cleaned(): Promise<void> {
    this.#waiting++;
    this.#hurry();
    while (this.#working !== undefined) await this.#working.catch(() => undefined);
    this.#waiting--;
  }

  /** Stops after the step in progress. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#admit();
    for (const { reject } of this.#tasks.splice(0)) reject(closed());
    await this.cleaned();
  }

  #work(): void {
    if (this.#working !== undefined || this.#stopped || !this.#hasWork()) return;
    const working = this.#steps()
      .catch((cause: unknown) => {
        // Waiting writes would otherwise hang until the next write.
        for (const { reject } of this.#blockedWrites.splice(0)) reject(cause);
        for (const { reject } of this.#tasks.splice(0)) reject(cause);
        throw cause;
      })
      .finally(() => {
        this.#working = undefined;
        for (const { resolve } of this.#trimmers.splice(0)) resolve();
      });
    this.#working = working;
    // Pick up work queued during the last step. Waiters see a failure, and the next write retries.
    working.then(
      () => this.#work(),
      () => undefined,
    );
  }

  #hasWork(): boolean {
    return (
      this.#queue.length > 0 ||
      this.#compactionIsDue() ||
      this.#cleanable() !== undefined ||
      this.#dueTask() !== undefined
    );
  }

  #compactionIsDue(): boolean {
    return this.#mayBeCompactable && !this.compaction.isHeld;
  }

  async #steps(): Promise<void> {
    while (!this.#stopped && this.#hasWork()) {
      await this.#discardMeanwhile();
      if (this.#stopped) return;
      if (this.#queue.length > 0) {
        if (this.#leisurelyDiscard() === undefined) await this.#gathered();
        if (this.#stopped) return;
        await this.#indexStep();
        this.#mayBeCompactable = true;
      }
      const state = this.#cleanable();
      if (state !== undefined && state !== this.#leisurelyDiscard()) {
        await this.#cleanStep(state, LIMITS.trimStepRecords);
        this.#mayBeCompactable = true;
      }
      const task = this.#dueTask();
      if (task !== undefined) await this.#taskStep(task);
      if (this.#compactionIsDue()) this.#mayBeCompactable = await this.compaction.step();
    }
  }

  /** Frees the space of discarded partitions while records gather, with pauses that leave the CPU to requests. */
  async #discardMeanwhile(): Promise<void> {
    const untilMs = systemRuntime.now() + GATHER_MS;
    for (let state = this.#leisurelyDiscard(); state !== undefined; state = this.#leisurelyDiscard()) {
      const startedMs = systemRuntime.now();
      await this.#cleanStep(state, DISCARD_STEP_RECORDS);
      this.#mayBeCompactable = true;
      if (this.#stopped || this.#isGathered || this.#isAwaited || systemRuntime.now() >= untilMs) return;
      await this.#pause(Math.min(GATHER_MS, DISCARD_PAUSE_FACTOR * (systemRuntime.now() - startedMs)));
    }
  }

  /** The next partition to clean, if it is a discarded one and nothing is urgent. */
  #leisurelyDiscard(): PartitionState | undefined {
    const state = this.#stopped || this.#isAwaited ? undefined : this.#cleanable();
    return state !== undefined && isDiscarded(state.name) ? state : undefined;
  }

  /** Waits for more records while the batch is small and nobody is waiting: each step costs a commit. */
  async #gathered(): Promise<void> {
    if (this.#isGathered || this.#isAwaited) await systemRuntime.nextIteration();
    else await this.#pause(GATHER_MS);
  }

  /** Whether enough is queued for the next step. */
  get #isGathered(): boolean {
    return (
      this.#queued >= this.#jitter * GATHERED_RECORDS ||
      this.#largestBacklog >= this.#jitter * GATHERED_PER_PARTITION ||
      this.#queuedBytes >= this.#jitter * GATHERED_SHARE * this.#overlayBytesMax
    );
  }

  /** Whether a caller is waiting for a step to finish. */
  get #isAwaited(): boolean {
    if (this.#waiting + this.#blockedWrites.length + this.#trimmers.length + this.#tasks.length > 0)
      return true;
    // On a full disk, writes depend on trimmed records being removed.
    return (this.#uncleaned.size > 0 || this.#compactionIsDue()) && this.#index.isShort;
  }

  /** Sleeps for `ms`, or until #hurry() is called. */
  async #pause(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = systemRuntime.setTimeout(resolve, ms);
      this.#endPause = () => {
        systemRuntime.clearTimeout(timer);
        resolve();
      };
    });
    this.#endPause = undefined;
  }

  /** Creates the pacing for a step whose first record was queued at `sinceMs`. */
  #pace(sinceMs: number): StepPace {
    return new StepPace(sinceMs, {
      nowMs: () => systemRuntime.now(),
      isHurried: () =>
        this.#isAwaited || this.#isGathered || this.#overlayBytes >= HURRY_SHARE * this.#overlayBytesMax,
      turn: systemRuntime.nextIteration,
      pause: async (ms) => await this.#pause(ms),
    });
  }

  /** Releases the writes waiting for overlay capacity. */
  #admit(): void {
    for (const { resolve } of this.#blockedWrites.splice(0)) resolve();
  }

  #hurry(): void {
    this.#endPause?.();
  }

  async #indexStep(): Promise<void> {
    const states: PartitionState[] = [];
    const entries: ArrivedRun[] = [];
    let taken = 0;
    let records = 0;
    let bytes = 0;
    let last = 0;
    for (const followed of this.#queue) {
      if (records > 0 && records + followed.records > STEP_RECORDS) break;
      for (const run of followed.runs) {
        if (run.entry !== entries.at(-1)?.entry) entries.push(run);
        const { state } = run;
        if (state.arriving.length === 0) states.push(state);
        state.arriving.push(run);
      }
      records += followed.records;
      bytes += followed.bytes;
      last = followed.last;
      taken++;
    }
    states.sort((a, b) => a.id - b.id);
    const runs = states.map(({ id, arriving }) => [id, arriving] as const);
    for (const state of states) {
      state.arriving = [];
      state.gathered = 0;
    }
    this.#largestBacklog = 0;
    const pace = this.#pace(this.#queue[0]?.sinceMs ?? 0);
    this.#queued -= records;
    this.#queuedBytes -= bytes;
    // Replicas receive the same records: jitter keeps them from all stepping at the same moment.
    this.#jitter = 0.5 + Math.random();
    try {
      // The index must not point to entries that are only in the journal.
      await this.#log.checkpoint();
      const changed = await this.#index.apply({ runs, entries, applied: last }, pace);
      const isIndexed = (arrival: number) => arrival <= last;
      for (const state of states) {
        state.overlay.forgetUpTo(last);
        if (!state.holders.isEmpty) state.holders.forget(isIndexed);
        state.leaving.forget(last);
        const indexed = changed.get(state.id);
        if (indexed !== undefined) state.indexed(indexed);
      }
    } catch (cause) {
      this.#queued += records;
      this.#queuedBytes += bytes;
      throw cause;
    }
    for (const { runs, bytes, indexed } of this.#queue.splice(0, taken)) {
      indexed();
      this.leaves(bytes, runs.length);
    }
  }

  #cleanable(): PartitionState | undefined {
    if (this.#uncleaned.size === 0) return undefined;
    const applied = this.#appliedTo();
    let discarded: PartitionState | undefined;
    for (const state of this.#uncleaned) {
      if (state.cleanAfter > applied) continue;
      if (!isDiscarded(state.name)) return state;
      discarded ??= state;
    }
    return discarded;
  }

  #dueTask(): Task | undefined {
    if (this.#tasks.length === 0) return undefined;
    const applied = this.#appliedTo();
    return this.#tasks.find(({ after }) => after <= applied);
  }

  /** With an empty queue, everything is applied. */
  #appliedTo(): number {
    return this.#queue.length > 0 ? this.#index.applied : Number.POSITIVE_INFINITY;
  }

  async #taskStep(task: Task): Promise<void> {
    const leave = () => {
      const at = this.#tasks.indexOf(task);
      if (at >= 0) this.#tasks.splice(at, 1);
    };
    try {
      this.#mayBeCompactable = true;
      if (await task.step()) {
        // Requeue the task so that others run first.
        leave();
        if (this.#stopped) task.reject(closed());
        else this.#tasks.push(task);
        return;
      }
      leave();
      task.resolve();
    } catch (cause) {
      leave();
      task.reject(cause);
    }
  }

  #stepOf(records: number): number {
    return this.#index.isShort ? Math.ceil(records * SHORT_SHARE) : records;
  }

  async #cleanStep(state: PartitionState, records: number): Promise<void> {
    const { trimmedTo } = state;
    // No retry can reach a discarded partition.
    const taking = isDiscarded(state.name)
      ? undefined
      : (appends: readonly ClaimChange[]) => this.#keepTrimmed(state, appends);
    const limit = this.#stepOf(records);
    const { removed, after } = await this.#index.clean(state.id, { trimmedTo, limit, taking });
    state.removed(removed, after);
    if (state.cleanedTo >= state.trimmedTo) this.#uncleaned.delete(state);
    for (const trimmer of this.#trimmers) if (trimmer.state === state) trimmer.resolve();
    this.#trimmers = this.#trimmers.filter((trimmer) => trimmer.state !== state);
  }
}

function closed(): MendlogError {
  return new MendlogError('CLOSED', 'the store is closed');
}
