/**
 * Runs a consumer over all partitions that match, as one of its workers. A node, the dispatcher, knows which partitions
 * have changed, and gives each to one worker for a turn.
 *
 * A turn commits like the consumer of one partition (consume.ts). So a mistake here can delay records, but not skip one.
 */
import { backoffMs, LIMITS, MendlogError } from '@mendlog/core';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { ConsumeSettings } from './consume-options.ts';
import { BatchDelivery, type DeliveryParts } from './deliver-and-retry-batches.ts';
import type { GroupSettings } from './group-options.ts';
import { LEASE_BACKOFF, LeaseOutage, type Term } from './held-lease.ts';
import { callLeases } from './lease-polls.ts';
import { PartitionTurn, type TurnCommit, type TurnHost } from './partition-turn.ts';

interface PendingCommit extends PromiseWithResolvers<boolean> {
  readonly commit: TurnCommit;
}

/** A turn that the worker has taken ahead, and has no slot for yet. */
interface Waiting extends Term {
  readonly turn: number;
  readonly droppedTo: number;
  /** When it is given back. */
  readonly untilMs: number;
}

interface Running {
  readonly turn: PartitionTurn;
  readonly number: number;
  readonly running: Promise<void>;
}

/**
 * A worker whose turns are short takes as many ahead as it can start within `ms`, so that they share their calls and
 * flushes. It gives back one that has waited twice as long, or until the worker's lease may have expired.
 */
const AHEAD = { ms: 250, max: 256 };

export class ConsumerGroup<Item extends { readonly version: string }> implements TurnHost {
  readonly pool: NodePool;
  readonly outage: LeaseOutage;
  readonly #settings: GroupSettings;
  readonly #partsOf: (partition: string) => DeliveryParts<Item>;
  readonly #owner: string;
  readonly #ended: LinkedAbort;
  readonly #turns = new Map<string, Running>();
  /** The partitions that are in a turn or whose handler has failed, and so have attempts to count. */
  readonly #deliveries = new Map<string, BatchDelivery<Item>>();
  readonly #waiting = new Map<string, Waiting>();
  #slotsUsed = 0;
  #calls = 0;
  /** A moving average of how long a turn has its slot. */
  #slotMs = Number.POSITIVE_INFINITY;
  readonly #commits: PendingCommit[] = [];
  /** Aborts the call to the dispatcher that is in flight. */
  #taking = new AbortController();
  #news = { isCaughtUp: false, isNeeded: false };
  /** The first refusal of a partition that the token may read. */
  #refusal: MendlogError | undefined;
  #failure: { readonly thrown: unknown } | undefined;

  constructor(pool: NodePool, settings: GroupSettings, partsOf: (partition: string) => DeliveryParts<Item>) {
    this.pool = pool;
    this.outage = new LeaseOutage(pool, settings.onError);
    this.#settings = settings;
    this.#partsOf = partsOf;
    this.#owner = pool.runtime.randomUUID();
    this.#ended = new LinkedAbort(settings.signal);
  }

  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  async run(): Promise<void> {
    const { runtime } = this.pool;
    using _ended = this.#ended;
    if (this.signal.aborted) return;
    this.signal.addEventListener('abort', () => this.#taking.abort());
    try {
      // After a stop, the calls renew the lease until the handlers have returned.
      for (let failures = 0; !this.signal.aborted || this.#turns.size > 0;) {
        this.#taking = new AbortController();
        const { signal } = this.#taking;
        failures = (await this.#take(signal)) ? 0 : failures + 1;
        if (failures > 0) await runtime.pause(backoffMs(LEASE_BACKOFF, failures, runtime.random()), signal);
      }
    } catch (thrown) {
      this.#end(thrown);
      for (const { turn } of this.#turns.values()) turn.polled(null);
    }
    await Promise.all(Array.from(this.#turns.values(), ({ running }) => running));
    // If this fails, the worker's lease expires.
    await this.#send({ leaves: true }).catch(() => {});
    if (this.#failure !== undefined) throw this.#failure.thrown;
  }

  /** The commits of the turns that end together share a call. */
  commit(commit: TurnCommit): Promise<boolean> {
    const pending = { commit, ...Promise.withResolvers<boolean>() };
    if (this.#commits.push(pending) === 1) void this.#sendCommits();
    return pending.promise;
  }

  /** Ends the turns that have had their share, if partitions wait for a slot. */
  review(): void {
    if (!(this.#news.isNeeded || this.#waiting.size > 0) || this.signal.aborted) return;
    const nowMs = this.pool.runtime.now();
    for (const { turn } of this.#turns.values()) if (turn.canYield(nowMs)) turn.end();
  }

  finished(slotMs: number): void {
    this.#slotsUsed--;
    this.#slotMs = Number.isFinite(this.#slotMs) ? 0.9 * this.#slotMs + 0.1 * slotMs : slotMs;
    this.#giveBack();
    this.#fillSlots();
  }

  /** Forgets the turns that have waited too long. The next call leaves them out, which frees them for any worker. */
  #giveBack(): void {
    const nowMs = this.pool.runtime.now();
    for (const [partition, { untilMs }] of this.#waiting) {
      if (nowMs < untilMs && !this.signal.aborted) continue;
      this.#waiting.delete(partition);
      this.#slotMs = Number.POSITIVE_INFINITY;
    }
  }

  #fillSlots(): void {
    for (const [partition, waiting] of this.#waiting) {
      // @mutation concurrency-ignored
      if (this.#slotsUsed >= this.#settings.concurrency || this.signal.aborted) return;
      this.#waiting.delete(partition);
      this.#slotsUsed++;
      this.#begin(partition, waiting);
    }
  }

  /** Makes one call to the dispatcher, and resolves to whether it was answered. */
  async #take(signal: AbortSignal): Promise<boolean> {
    const { runtime } = this.pool;
    const expiresMs = runtime.now() + (this.#settings.leaseMs ?? CONSUMER_LEASE_MS);
    this.#giveBack();
    const numbers = new Map<string, number>();
    for (const [partition, { turn, number }] of this.#turns) if (turn.isHeld) numbers.set(partition, number);
    for (const [partition, { turn }] of this.#waiting) numbers.set(partition, turn);
    const held = [...numbers];
    const response = await this.#send({ held }, signal).catch((thrown: unknown) =>
      signal.aborted ? undefined : this.outage.failed(thrown),
    );
    if (response === undefined) return signal.aborted;
    const { turns, droppedTo, refused, isCaughtUp, isNeeded } = response;
    const hasJustCaughtUp = isCaughtUp && !this.#news.isCaughtUp;
    [this.outage.isFailing, this.#news] = [false, { isCaughtUp, isNeeded }];
    for (const [i, [partition]] of held.entries()) {
      const [dropped = null, { turn } = {}] = [droppedTo[i], this.#turns.get(partition)];
      if (dropped !== this.#waiting.get(partition)?.droppedTo) this.#waiting.delete(partition);
      if (turn?.isHeld) turn.polled(dropped);
    }
    for (const { partition, error } of refused) this.#leaveOut(partition, MendlogError.fromShape(error));
    const untilMs = Math.min(expiresMs, runtime.now() + 2 * AHEAD.ms);
    for (const { partition, ...term } of turns) this.#waiting.set(partition, { ...term, untilMs });
    this.#fillSlots();
    this.review();
    const { onCaughtUp } = this.#settings;
    if (!hasJustCaughtUp || onCaughtUp === undefined || this.signal.aborted) return true;
    if (this.#refusal !== undefined) throw this.#refusal;
    onCaughtUp();
    return true;
  }

  #send(fields: { readonly held?: [string, number][]; readonly leaves?: boolean }, signal?: AbortSignal) {
    const { consumer: name, patterns, except, start: from, leaseMs } = this.#settings;
    const slots = this.signal.aborted ? 0 : this.#settings.concurrency;
    const concurrency =
      slots + Math.min(AHEAD.max, Math.floor((slots * AHEAD.ms) / Math.max(1, this.#slotMs)));
    const input = {
      name,
      owner: this.#owner,
      leaseMs,
      from,
      patterns,
      except,
      concurrency,
      held: [],
      ...this.#news,
      ...fields,
    };
    return callLeases(
      this.pool,
      ({ take }, how) => take.mutate({ ...input, sequence: ++this.#calls }, how),
      signal,
    );
  }

  async #sendCommits(): Promise<void> {
    await this.pool.runtime.nextIteration();
    while (this.#commits.length > 0) {
      const batch = this.#commits.slice(0, LIMITS.rangesMax);
      const input = {
        name: this.#settings.consumer,
        owner: this.#owner,
        commits: batch.map(({ commit }) => commit),
      };
      const settle = await callLeases(this.pool, ({ commit }, how) => commit.mutate(input, how)).then(
        (outcomes) => (pending: PendingCommit, i: number) => pending.resolve(outcomes[i] === true),
        (thrown: unknown) => (pending: PendingCommit) => pending.reject(thrown),
      );
      this.#commits.splice(0, batch.length).forEach(settle);
    }
  }

  #begin(partition: string, { droppedTo, untilMs: _, ...term }: Waiting): void {
    const settings = this.#settingsOf(partition);
    const before = this.#turns.get(partition);
    const delivery = this.#deliveries.getOrInsertComputed(
      partition,
      () => new BatchDelivery(this.#partsOf(partition), settings),
    );
    const turn = new PartitionTurn(this, settings, delivery);
    turn.droppedTo = droppedTo;
    // The partition's last turn may still be ending.
    before?.turn.polled(null);
    const running = (before?.running.then(() => turn.run(term)) ?? turn.run(term))
      .catch(this.#end)
      .then(() => {
        if (this.#turns.get(partition)?.turn !== turn) return;
        this.#turns.delete(partition);
        if (!delivery.hasFailed) this.#deliveries.delete(partition);
        if (this.signal.aborted && this.#turns.size === 0) this.#taking.abort();
      });
    this.#turns.set(partition, { turn, number: term.turn, running });
  }

  #settingsOf(partition: string): ConsumeSettings {
    const { onActive, onError } = this.#settings;
    return {
      ...this.#settings,
      partition,
      onActive: (isActive) => onActive?.(isActive, partition),
      onError: (error) => onError(error, partition),
    };
  }

  /** Reports a partition that the cluster refuses to this worker. Throws if it was given by name. */
  #leaveOut(partition: string, cause: MendlogError): void {
    const { code, message, details } = cause;
    if (this.#settings.patterns.includes(partition)) throw cause;
    const refusal = new MendlogError(code, `${partition} is left out: ${message}`, { cause, details });
    // As in a query, a pattern covers only the partitions that the token may read.
    if (details.operation !== 'read') this.#refusal ??= refusal;
    this.#settings.onError(refusal, partition);
  }

  readonly #end = (thrown: unknown): void => {
    this.#failure ??= { thrown };
    this.#ended.abort();
  };
}
