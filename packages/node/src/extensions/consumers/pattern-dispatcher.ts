/**
 * Hands the changed partitions of one consumer to the processes that run it, its workers. It runs on the coordinator of
 * the consumers, and follows the changes of all nodes. Only the start of a worker and a change of members cost as much as
 * the partitions.
 */
import { LIMITS, MendlogError } from '@mendlog/core';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import type { OriginalCaller } from '../../protocol/identity.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import { DuePartitions, unknownChange } from './due-partitions.ts';
import { storeStarts } from './first-run.ts';
import type { TakeRequest, TakeResponse } from './messages.ts';
import { PatternLease, type PatternLeaseParts } from './pattern-lease.ts';
import { type SweepParts, sweepAndFollow } from './pattern-sweep.ts';
import { grantTurns, readPositions, type TurnParts } from './pattern-turns.ts';
import { PatternWorker } from './pattern-worker.ts';

export interface DispatcherParts extends PatternLeaseParts, SweepParts, TurnParts {
  /** Whether a dispatcher of this node has given the position to a worker. */
  readonly isHeld: (partition: string, name: string) => boolean;
}

/** How long a call waits for a partition. Each call renews the worker's lease. */
const WAIT_MS = 1000;
const TICK_MS = 250;
/**
 * How long a dispatcher that was replaced before its first turn keeps its node from starting another. Two nodes that both
 * act as the coordinator would otherwise replace each other for ever, while each waits for the other's workers.
 */
const GIVE_WAY_MS = 2 * CONSUMER_LEASE_MS;

const givenUp = (): MendlogError => new MendlogError('UNAVAILABLE', 'the worker has given up this call');

export class PatternDispatcher {
  readonly partitions = new DuePartitions();
  readonly #name: string;
  readonly #parts: DispatcherParts;
  readonly #lease: PatternLease;
  /** Orders the writes of the lease. */
  readonly #mutex = new KeyedMutex();
  /** The worker that has waited longest for a turn comes first. */
  readonly #workers = new Map<string, PatternWorker>();
  readonly #closed = new AbortController();
  readonly #task: Task;
  #following: AbortController | undefined;
  /** The membership's epoch at the start of the last sweep. */
  #sweptEpoch: number | undefined;
  #hasGranted = false;
  #givesWayUntilMs: number | undefined;
  #calls = 0;

  constructor(parts: DispatcherParts, key: string, name: string) {
    this.#name = name;
    this.#parts = parts;
    this.#lease = new PatternLease(parts, key);
    this.#task = tasksOf(parts.runtime)
      .every('pattern-dispatcher', TICK_MS, () => this.#tick())
      .withoutBackoff();
  }

  get signal(): AbortSignal {
    return this.#closed.signal;
  }

  knows(owner: string): boolean {
    return this.#workers.has(owner);
  }

  /** Whether a worker consumes the partition when it changes. */
  covers(partition: string): boolean {
    return this.#workers.values().some((worker) => worker.wants(partition));
  }

  /** Gives a partition a turn, and takes it from its worker, because its stored position has changed. */
  revoke(partition: string): void {
    const hold = this.partitions.holds.get(partition);
    for (const { refused } of this.#workers.values()) refused.delete(partition);
    if (hold !== undefined) hold.isRevoked = true;
    else if (this.covers(partition)) this.partitions.add(unknownChange(partition));
    this.partitions.rests.delete(partition);
    this.wake();
  }

  /** Makes the waiting calls look for partitions again. */
  wake(): void {
    for (const worker of this.#workers.values()) worker.wake();
  }

  /** Renews a worker's lease, and waits until it has partitions or other news. */
  async take(request: TakeRequest, original: OriginalCaller, caller: RequestCaller): Promise<TakeResponse> {
    const { runtime } = this.#parts;
    const deadlineMs = runtime.now() + WAIT_MS;
    this.#calls++;
    try {
      this.#expectOpen();
      const worker = this.#workers.get(request.owner) ?? (await this.#join(request, original));
      if (request.sequence < worker.request.sequence) throw givenUp();
      [worker.request, worker.caller, worker.seenMs] = [request, original, runtime.now()];
      // A worker makes one call at a time, so what it does not list has not reached it, or was given up.
      this.partitions.releaseAll(worker.owner, new Set(request.held.map(([partition]) => partition)));
      this.wake();
      if (request.leaves) await this.#remove([worker]);
      for (;;) {
        const woken = Promise.withResolvers<void>();
        worker.wake = woken.resolve;
        const news = await this.#newsFor(worker);
        const { turns, refused, isCaughtUp, isNeeded } = news;
        const isNews =
          turns.length + refused.length > 0 ||
          isCaughtUp !== request.isCaughtUp ||
          isNeeded !== request.isNeeded;
        if (isNews || worker.request !== request || request.leaves || runtime.now() >= deadlineMs)
          return news;
        const timer = runtime.setTimeout(woken.resolve, Math.max(0, deadlineMs - runtime.now()));
        await woken.promise;
        runtime.clearTimeout(timer);
        if (worker.request !== request || caller.isCancelled) throw givenUp();
      }
    } finally {
      this.#calls--;
    }
  }

  close(): void {
    this.#closed.abort(this.#unavailable());
    this.#task.stop();
    this.wake();
  }

  async #newsFor(worker: PatternWorker): Promise<TakeResponse> {
    const { partitions } = this;
    const { owner, request, sweep } = worker;
    this.#expectOpen();
    const isReady =
      sweep !== undefined && this.#lease.awaited.size === 0 && this.#workers.get(owner) === worker;
    const free = request.concurrency - partitions.heldBy(owner).length;
    const isFree = (partition: string): boolean =>
      !partitions.rests.has(partition) &&
      worker.wants(partition) &&
      !this.#parts.isHeld(partition, this.#name);
    const picked = isReady
      ? [
          ...partitions.due
            .keys()
            .filter(isFree)
            .take(Math.max(0, free) + 1),
        ]
      : [];
    const hasMore = picked.splice(Math.max(0, free)).length > 0;
    const { turns, refused } =
      picked.length === 0 ? { turns: [], refused: [] } : await this.#grant(worker, picked);
    // Partitions that turned out to need no turn have left slots for others.
    if (turns.length < picked.length) this.wake();
    const isCaughtUp =
      request.isCaughtUp || (isReady && !partitions.hasBacklog(sweep, (name) => worker.wants(name)));
    const droppedTo = request.held.map(([partition]) => {
      const hold = partitions.holds.get(partition);
      return hold?.owner === owner && !hold.isRevoked ? this.#parts.polls.droppedTo(partition) : null;
    });
    const isNeeded = (hasMore && turns.length === picked.length) || partitions.holdsUpSweep(owner);
    return { turns, droppedTo, refused, isCaughtUp, isNeeded };
  }

  async #grant(worker: PatternWorker, picked: readonly string[]): ReturnType<typeof grantTurns> {
    const holds = picked.map((partition) => this.partitions.hold(partition, worker.owner));
    this.#workers.delete(worker.owner);
    this.#workers.set(worker.owner, worker);
    try {
      const expectCurrent = (): Promise<void> => this.#expectCurrent();
      const granted = await grantTurns(this.#parts, this.partitions, { worker, holds, expectCurrent });
      this.#hasGranted = true;
      return granted;
    } catch (thrown) {
      for (const hold of holds) this.partitions.release(hold);
      this.wake();
      throw thrown;
    }
  }

  /** Ends this dispatcher and rejects if another has taken over. */
  async #expectCurrent(): Promise<void> {
    if (!(await this.#lease.check())) {
      if (this.#hasGranted || this.#workers.size === 0) this.close();
      else this.#givesWayUntilMs ??= this.#parts.runtime.now() + GIVE_WAY_MS;
    }
    this.#expectOpen();
  }

  #expectOpen(): void {
    if (this.signal.aborted || this.#givesWayUntilMs !== undefined) throw this.#unavailable();
  }

  #unavailable(): MendlogError {
    return new MendlogError('UNAVAILABLE', `this node no longer dispatches the consumer ${this.#name}`);
  }

  #join(request: TakeRequest, caller: OriginalCaller): Promise<PatternWorker> {
    const { runtime, stored, isHeld } = this.#parts;
    return this.#mutex.run('', async () => {
      const known = this.#workers.get(request.owner);
      if (known !== undefined) return known;
      const worker = new PatternWorker(request, caller);
      // A worker that holds a partition keeps all others from it, so each claim is checked against the stored position.
      const claimed = new Map(request.held.filter(([partition]) => worker.sees(partition)));
      const [positions] = await Promise.all([
        readPositions(stored, this.#name, [...claimed.keys()], caller),
        this.#expectCurrent(),
      ]);
      const { patternWorkersMax: most } = LIMITS;
      if (this.#workers.size >= most)
        throw new MendlogError('TOO_LARGE', `at most ${most} processes can share a consumer`);
      this.#lease.expectRoomFor(worker.selection);
      await this.#lease.save([...this.#workers.values(), worker]);
      worker.seenMs = runtime.now();
      this.#workers.set(worker.owner, worker);
      const wasAwaited = this.#lease.awaited.delete(worker.owner);
      for (const { partition, found, refusal } of positions) {
        if (found === undefined || refusal !== undefined) continue;
        // Another worker's call may be older than the end of its turn here, so the later turn has the partition.
        const [turn = 0, other] = [claimed.get(partition), this.partitions.holds.get(partition)];
        if (wasAwaited && other !== undefined && other.turn < turn) this.partitions.release(other);
        if (!isHeld(partition, this.#name)) this.partitions.hold(partition, worker.owner, turn);
      }
      if (!request.leaves) this.#follow();
      return worker;
    });
  }

  /** Stores that workers are gone, or the next dispatcher would wait for them. */
  #remove(workers: readonly PatternWorker[]): Promise<void> {
    for (const { owner } of workers) {
      this.#workers.delete(owner);
      this.partitions.releaseAll(owner, new Set());
    }
    this.wake();
    return this.#mutex.run('', async () => {
      await this.#expectCurrent();
      await this.#lease.save([...this.#workers.values()]);
    });
  }

  #tick(): void {
    const nowMs = this.#parts.runtime.now();
    if (this.#givesWayUntilMs !== undefined) {
      if (nowMs >= this.#givesWayUntilMs) this.close();
      return;
    }
    const { awaited } = this.#lease;
    const workers = [...this.#workers.values()];
    for (const waits of [this.partitions.rests, ...workers.map(({ refused }) => refused)])
      for (const [partition, untilMs] of waits) if (nowMs >= untilMs && waits.delete(partition)) this.wake();
    const silent = [...awaited].filter(([owner, { untilMs }]) => nowMs >= untilMs && awaited.delete(owner));
    const expired = workers.filter(({ seenMs, leaseMs }) => nowMs - seenMs >= leaseMs);
    // If this fails, the next dispatcher only waits longer.
    if (silent.length + expired.length > 0) this.#remove(expired).catch(() => {});
    if (this.#workers.size > 0 && this.#sweptEpoch !== this.#parts.stores.epoch) this.#follow();
    if (this.#workers.size + this.#calls + this.#mutex.count('') === 0) this.close();
  }

  /** Begins a sweep for the present workers, and then follows their partitions. */
  #follow(): void {
    const following = new LinkedAbort(this.signal);
    const workers = [...this.#workers.values()];
    this.#following?.abort();
    [this.#following, this.#sweptEpoch] = [following, this.#parts.stores.epoch];
    const onPage = async (isComplete: boolean): Promise<void> => {
      for (const worker of workers) if (isComplete && worker.sweep === undefined) await this.#start(worker);
      this.wake();
    };
    const sweep = { name: this.#name, workers, onPage, signal: following.signal };
    const running = sweepAndFollow(this.#parts, this.partitions, sweep);
    tasksOf(this.#parts.runtime).watch(
      'pattern-dispatcher',
      running.finally(() => following[Symbol.dispose]()),
    );
  }

  /** Lets a worker take partitions, once the starts of its first run are stored. */
  #start(worker: PatternWorker): Promise<void> {
    return this.#mutex.run('', async () => {
      const { started } = this.#lease;
      const unstarted = this.#lease.unstarted(worker.selection);
      if (unstarted !== undefined) {
        await storeStarts(this.#parts, [...this.partitions.due.values()], { worker, started });
        await this.#expectCurrent();
        await this.#lease.save([...this.#workers.values()], unstarted);
      }
      worker.sweep ??= this.partitions.sweep++;
    });
  }
}
