/**
 * Hands the changed partitions of one consumer to the processes that run it, its workers. It runs on the coordinator of
 * the consumers, and follows the changes of all nodes. Only the start of a worker costs as much as the partitions.
 *
 * The stored pattern names its dispatcher and its workers, but not what they hold. So a new dispatcher hands out nothing
 * until each worker has called or has expired, and an old one stops when it reads that it is replaced. Whatever else
 * goes wrong lets two workers overlap, which repeats records and skips none.
 */
import { chunksOf, LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { covers, seesPartition } from '@mendlog/core/cluster';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Change } from '@mendlog/transport/tail';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import type { OriginalCaller } from '../../protocol/identity.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import { consumerId, READ_CONSUMERS_MAX, type Selection, type StoredPattern } from './consumer-store.ts';
import { DuePartitions, unknownChange } from './due-partitions.ts';
import { storeStarts } from './first-run.ts';
import type { TakeRequest, TakeResponse } from './messages.ts';
import { grantTurns, type TurnParts } from './pattern-turns.ts';
import { refusalOf } from './positions.ts';

export interface DispatcherParts extends TurnParts {
  /** Whether another dispatcher of this node has given the position to a worker. */
  readonly isHeld: (partition: string, name: string) => boolean;
  readonly expectRoom: () => Promise<void>;
}

export interface Worker {
  readonly owner: string;
  readonly selection: Selection;
  readonly caller: OriginalCaller;
  request: TakeRequest;
  seenMs: number;
  /** The sweep that the worker began with. Undefined until that is complete. */
  sweep?: number;
  /** The partitions whose refusal the worker has been told. */
  readonly told: Set<string>;
  /** Ends the wait of its call in progress. */
  wake: () => void;
}

/** How long a call waits for a partition. Each call renews the worker's lease. */
const WAIT_MS = 1000;
const TICK_MS = 250;
/** The selections whose first run is remembered. */
const STARTED_MAX = 16;

export function selects({ patterns, except }: Selection, partition: string): boolean {
  return patterns.some((one) => covers(one, partition)) && !except.some((one) => covers(one, partition));
}

export class PatternDispatcher {
  readonly name: string;
  readonly partitions = new DuePartitions();
  readonly #parts: DispatcherParts;
  readonly #key: string;
  readonly #id: string;
  readonly #mutex = new KeyedMutex();
  readonly #workers = new Map<string, Worker>();
  /** The workers of an earlier dispatcher that have not called yet, with their leases and when those expire. */
  readonly #awaited = new Map<string, { readonly leaseMs: number; readonly untilMs: number }>();
  readonly #closed = new AbortController();
  readonly #task: Task;
  #started: readonly Selection[] | undefined;
  /** Whether a sweep has found a stored position. */
  #hasPositions = false;
  #following: AbortController | undefined;
  #calls = 0;

  constructor(parts: DispatcherParts, key: string, name: string) {
    this.name = name;
    this.#parts = parts;
    this.#key = key;
    this.#id = parts.runtime.randomUUID();
    this.#task = tasksOf(parts.runtime)
      .every('pattern-dispatcher', TICK_MS, () => this.#tick())
      .withoutBackoff();
  }

  get signal(): AbortSignal {
    return this.#closed.signal;
  }

  /** Whether a worker consumes the partition when it changes. */
  covers(partition: string): boolean {
    return this.#workers.values().some((worker) => isFor(worker, partition));
  }

  /** Gives a partition a turn, and takes it from its worker, because its stored position has changed. */
  revoke(partition: string): void {
    const hold = this.partitions.holds.get(partition);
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
      const worker = this.#workers.get(request.owner) ?? (await this.#join(request, original));
      [worker.request, worker.seenMs] = [request, runtime.now()];
      worker.wake();
      // A worker makes one call at a time, so what it does not list has not reached it, or was given up.
      const held = new Set(request.held);
      for (const [partition, { owner }] of this.partitions.holds)
        if (owner === worker.owner && !held.has(partition)) this.release(partition);
      if (request.leaves) await this.#leave(worker);
      for (;;) {
        const woken = Promise.withResolvers<void>();
        worker.wake = woken.resolve;
        const news = await this.#newsFor(worker);
        const { turns, refused, isCaughtUp, isNeeded } = news;
        const isNews =
          turns.length + refused.length > 0 ||
          isCaughtUp !== request.isCaughtUp ||
          isNeeded !== request.isNeeded;
        const isOver =
          worker.request !== request || request.leaves || caller.isCancelled || runtime.now() >= deadlineMs;
        if (isNews || isOver) return news;
        const timer = runtime.setTimeout(woken.resolve, Math.max(0, deadlineMs - runtime.now()));
        await woken.promise;
        runtime.clearTimeout(timer);
        if (worker.request !== request)
          throw new MendlogError('UNAVAILABLE', 'a later call has replaced this one');
      }
    } finally {
      this.#calls--;
    }
  }

  release(partition: string): void {
    this.partitions.release(partition);
    this.wake();
  }

  close(): void {
    this.#closed.abort(
      new MendlogError('UNAVAILABLE', `this node no longer dispatches the consumer ${this.name}`),
    );
    this.#task.stop();
    this.wake();
  }

  async #newsFor(worker: Worker): Promise<TakeResponse> {
    const { due, holds, rests } = this.partitions;
    const { owner, request, sweep, told } = worker;
    this.signal.throwIfAborted();
    const isReady = sweep !== undefined && this.#awaited.size === 0 && this.#workers.get(owner) === worker;
    const free =
      request.concurrency - holds.values().reduce((count, hold) => count + Number(hold.owner === owner), 0);
    const picked: string[] = [];
    let isNeeded = false;
    for (const partition of isReady ? due.keys() : []) {
      if (rests.has(partition) || !isFor(worker, partition) || this.#parts.isHeld(partition, this.name))
        continue;
      isNeeded = picked.length >= free;
      if (isNeeded) break;
      picked.push(partition);
    }
    const turns = picked.length === 0 ? [] : await this.#grant(worker, picked);
    const refused = [];
    for (const partition of rests.keys()) {
      const { refusal } = due.get(partition) ?? {};
      if (refusal === undefined || told.has(partition) || !isFor(worker, partition)) continue;
      told.add(partition);
      refused.push({ partition, error: refusal.toShape() });
      if (refused.length >= LIMITS.rangesMax) break;
    }
    // Partitions that turned out to need no turn have left slots for others.
    if (turns.length < picked.length) worker.wake();
    const isCaughtUp =
      request.isCaughtUp ||
      (isReady &&
        refused.length < LIMITS.rangesMax &&
        !this.partitions.hasBacklog(sweep, (name) => isFor(worker, name)));
    const isLost = (partition: string): boolean =>
      holds.get(partition)?.owner !== owner || holds.get(partition)?.isRevoked === true;
    const droppedTo = request.held.map((partition) =>
      isLost(partition) ? null : this.#parts.recentDrop(partition),
    );
    return { turns, droppedTo, refused, isCaughtUp, isNeeded: isNeeded && turns.length === picked.length };
  }

  async #grant(worker: Worker, picked: readonly string[]): Promise<TakeResponse['turns']> {
    for (const partition of picked) this.partitions.hold(partition, worker.owner);
    try {
      return await grantTurns(this.#parts, this.partitions, {
        worker,
        picked,
        expectCurrent: () => this.#expectCurrent(),
      });
    } catch (thrown) {
      for (const partition of picked)
        if (this.partitions.holds.get(partition)?.owner === worker.owner) this.release(partition);
      throw thrown;
    }
  }

  /** Resolves to the stored pattern. Closes this dispatcher and rejects if another has taken over. */
  async #expectCurrent(): Promise<StoredPattern | undefined> {
    const stored = await this.#parts.stored.pattern(this.#key);
    if (stored?.dispatcher !== this.#id) this.close();
    this.signal.throwIfAborted();
    return stored;
  }

  #join(request: TakeRequest, caller: OriginalCaller): Promise<Worker> {
    const { runtime, stored, expectRoom, isHeld } = this.#parts;
    const { owner, patterns, except, held } = request;
    return this.#mutex.run('', async () => {
      const known = this.#workers.get(owner);
      if (known !== undefined) return known;
      const before = await (this.#started === undefined ? stored.pattern(this.#key) : this.#expectCurrent());
      if (before === undefined) await expectRoom();
      if (this.#workers.size >= LIMITS.patternWorkersMax)
        throw new MendlogError(
          'TOO_LARGE',
          `at most ${LIMITS.patternWorkersMax} processes can share a consumer`,
        );
      for (const [other, leaseMs] of this.#started === undefined ? (before?.workers ?? []) : [])
        this.#awaited.set(other, { leaseMs, untilMs: runtime.now() + leaseMs });
      const selection = { patterns, except };
      const worker = {
        owner,
        selection,
        caller,
        request,
        seenMs: runtime.now(),
        told: new Set<string>(),
        wake() {},
      };
      await this.#save(before?.started ?? [], worker);
      worker.seenMs = runtime.now();
      this.#workers.set(owner, worker);
      this.#awaited.delete(owner);
      for (const partition of held) if (!isHeld(partition, this.name)) this.partitions.hold(partition, owner);
      if (!request.leaves) this.#follow();
      this.wake();
      return worker;
    });
  }

  #leave(worker: Worker): Promise<void> {
    this.#remove(worker);
    return this.#mutex.run('', async () => this.#save((await this.#expectCurrent())?.started ?? []));
  }

  #remove({ owner }: Worker): void {
    this.#workers.delete(owner);
    for (const [partition, hold] of this.partitions.holds) if (hold.owner === owner) this.release(partition);
  }

  async #save(started: readonly Selection[], joining?: Worker): Promise<void> {
    const workers = new Map(Array.from(this.#awaited, ([owner, { leaseMs }]) => [owner, leaseMs]));
    for (const { owner, request } of [...this.#workers.values(), ...(joining ? [joining] : [])])
      workers.set(owner, request.leaseMs ?? CONSUMER_LEASE_MS);
    await this.#parts.stored.writePattern(this.#key, {
      dispatcher: this.#id,
      workers: [...workers],
      started,
    });
    this.#started = started;
  }

  #tick(): void {
    const nowMs = this.#parts.runtime.now();
    const { rests } = this.partitions;
    const before = rests.size + this.#awaited.size;
    for (const [partition, untilMs] of rests) if (nowMs >= untilMs) rests.delete(partition);
    for (const [owner, { untilMs }] of this.#awaited) if (nowMs >= untilMs) this.#awaited.delete(owner);
    for (const worker of this.#workers.values())
      if (nowMs - worker.seenMs >= (worker.request.leaseMs ?? CONSUMER_LEASE_MS)) this.#remove(worker);
    if (rests.size + this.#awaited.size < before) this.wake();
    if (this.#workers.size + this.#calls === 0) this.close();
  }

  /** Begins a sweep for the present workers, and then follows their partitions. */
  #follow(): void {
    const { runtime, records } = this.#parts;
    const following = new LinkedAbort(this.signal);
    const workers = [...this.#workers.values()];
    const patterns = [...new Set(workers.flatMap(({ selection }) => selection.patterns))];
    this.#following?.abort();
    this.#following = following;
    const run = async (): Promise<void> => {
      using _following = following;
      const { signal } = following;
      while (!signal.aborted) {
        try {
          const request = { patterns: patterns.length > LIMITS.rangesMax ? ['*'] : patterns, sinceMs: 0 };
          for await (const { changes, completeMs } of records.tails.changes(request, signal)) {
            const wanted = changes.filter(({ partition }) => this.covers(partition));
            if (completeMs === undefined) await this.#sift(wanted);
            else {
              for (const change of wanted) this.partitions.add(change);
              for (const worker of workers) if (worker.sweep === undefined) await this.#start(worker);
            }
            this.wake();
          }
        } catch (thrown) {
          // The workers' own calls fail in an outage, and report it.
          if (!signal.aborted && toMendlogError(thrown).code === 'INTERNAL')
            tasksOf(runtime).report('pattern-dispatcher', thrown);
          await runtime.pause(TICK_MS, signal);
        }
      }
    };
    tasksOf(runtime).watch('pattern-dispatcher', run());
  }

  /** Adds the listed partitions whose state is not the one that was last handled. */
  async #sift(listed: readonly Change[]): Promise<void> {
    const { partitions } = this;
    for (const chunk of chunksOf(listed, READ_CONSUMERS_MAX)) {
      const found = await this.#parts.stored.read(
        chunk.map(({ partition }) => consumerId(partition, this.name)),
      );
      this.#hasPositions ||= found.some((one) => one !== undefined);
      // @mutation sweep-by-head
      for (const [i, change] of chunk.entries()) if (found[i]?.state !== change.state) partitions.add(change);
    }
  }

  /** Lets a worker take partitions, once the starts of its first run are stored. */
  #start(worker: Worker): Promise<void> {
    const { stored, records } = this.#parts;
    const { selection, request, caller } = worker;
    const { name } = this;
    return this.#mutex.run('', async () => {
      const started = this.#started ?? [];
      if (!started.some((other) => JSON.stringify(other) === JSON.stringify(selection))) {
        const isOlder = ({ partition }: Change): boolean =>
          isFor(worker, partition) &&
          !started.some((other) => selects(other, partition)) &&
          refusalOf(caller, { partition, name }) === undefined;
        // In ff76e69, a first run that found no partition stored a position under the pattern's prefix.
        const marks = selection.patterns.map((pattern) => consumerId(pattern.replace('*', '') || '-', name));
        const hasRun = started.length > 0 || this.#hasPositions || (await stored.read(marks)).some(Boolean);
        const run = {
          name,
          from: request.from,
          principal: caller.callerPrincipal,
          nowMs: records.tails.nowMs(),
          hasRun,
        };
        await storeStarts(stored, [...this.partitions.due.values().filter(isOlder)], run);
        await this.#expectCurrent();
        await this.#save([...started, selection].slice(-STARTED_MAX));
      }
      worker.sweep ??= this.partitions.sweep++;
    });
  }
}

/** A worker learns only of the partitions that its token may know of. */
function isFor({ selection, caller }: Worker, partition: string): boolean {
  const { callerGrants = {}, callerPrefix = '' } = caller;
  return selects(selection, partition) && seesPartition(callerGrants, partition.slice(callerPrefix.length));
}
