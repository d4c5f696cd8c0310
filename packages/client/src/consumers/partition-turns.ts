/**
 * The state of one partition in `client.consume()`: its lag as this process knows it, and the turns (limited periods)
 * in which this process consumes it.
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { ActiveConsumer } from './consume.ts';
import { type ConsumeSettings, consumeSettings } from './consume-options.ts';
import { ConsumerLease, expectTransient, type Term } from './consumer-lease.ts';
import { BatchDelivery, type DeliveryParts } from './deliver-and-retry-batches.ts';
import type { GroupSettings } from './group-options.ts';

/** The part of ConsumerGroup that its partitions use. */
export interface TurnHost {
  readonly settings: GroupSettings;
  readonly signal: AbortSignal;
  /** Called when a turn may be able to end. */
  review(): void;
  /** Reports an outage once for all partitions. Throws an error that retries cannot overcome. */
  failed(thrown: unknown): void;
}

interface Turn {
  readonly ended: AbortController;
  readonly beganMs: number;
  stage: keyof typeof TURN_MS;
}

/**
 * How long a turn may last while other partitions wait, by its stage. A turn that has handled nothing yet gets longest,
 * because it may be waiting for a failover.
 */
const TURN_MS = { starting: 30_000, working: 10_000, 'caught up': 0 };
/** After this long, a refused partition is tried again, and a handler that is still running is reported as hung. */
const PATIENCE_MS = 60_000;

export class PartitionTurns<Item extends { readonly version: string }> {
  readonly name: string;
  /** The partition's highest counter at the last listing. Undefined if the partition was not listed. */
  head: number | undefined;
  /** The counter up to which the consumer has handled every record, except any that arrived late. */
  seenTo = 0;
  /** Whether the lease was free at the last poll, and no attempt to acquire it has failed since. */
  isFree = false;
  /** Whether the partition gets its next turn even if it shows no lag. */
  isForced = false;
  /** Set if the cluster has refused to run the consumer on this partition. The refusal has then been reported. */
  refusal: MendlogError | undefined;
  /** When the last turn ended, or the running one last handled records. */
  visitedMs: number;
  readonly #host: TurnHost;
  readonly #pool: NodePool;
  readonly #settings: ConsumeSettings;
  readonly #lease: ConsumerLease;
  readonly #delivery: BatchDelivery<Item>;
  #turn: Turn | undefined;
  #notBeforeMs = 0;
  #reportedBusySinceMs: number | undefined;

  constructor(name: string, host: TurnHost, parts: DeliveryParts<Item>) {
    const { consumer, onActive, onError } = host.settings;
    this.name = name;
    this.#host = host;
    this.#pool = parts.pool;
    this.visitedMs = parts.pool.runtime.now();
    this.#settings = consumeSettings(name, consumer, {
      ...host.settings,
      onActive: (isActive) => onActive?.(isActive, name),
      onError: (error) => onError(error, name),
    });
    this.#lease = new ConsumerLease(parts.pool, this.#settings);
    this.#delivery = new BatchDelivery(parts, this.#settings);
    this.#delivery.onIdle = () => {
      this.visitedMs = parts.pool.runtime.now();
      if (this.#turn?.stage === 'starting') this.#turn.stage = 'working';
      host.review();
    };
  }

  get isEnding(): boolean {
    return this.#turn?.ended.signal.aborted === true;
  }

  /** Whether a turn could begin now. */
  isAvailable(nowMs: number): boolean {
    const isRested = nowMs >= Math.max(this.#notBeforeMs, this.#delivery.retryAtMs);
    return this.#turn === undefined && this.head !== undefined && this.isFree && isRested;
  }

  isDue(nowMs: number): boolean {
    return (this.isForced || (this.head ?? 0) > this.seenTo) && this.isAvailable(nowMs);
  }

  /** Whether the running turn has had its share, and can end without repeating work. */
  canYield(nowMs: number): boolean {
    if (this.#turn === undefined || this.isEnding || this.#delivery.busySinceMs !== undefined) return false;
    return this.#delivery.retryAtMs > nowMs || nowMs - this.#turn.beganMs >= TURN_MS[this.#turn.stage];
  }

  /** Notes that all records of the partition are newer than the consumer, so that `from: 'end'` must not skip them. */
  markNew(): void {
    this.#lease.startsAtEnd = false;
  }

  endTurn(): void {
    this.#turn?.ended.abort();
  }

  reportIfHung(nowMs: number): void {
    const { busySinceMs = nowMs } = this.#delivery;
    const { handlerTimeoutMs, onError } = this.#settings;
    if (nowMs - busySinceMs < PATIENCE_MS || busySinceMs === this.#reportedBusySinceMs || handlerTimeoutMs)
      return;
    this.#reportedBusySinceMs = busySinceMs;
    onError(
      new MendlogError(
        'REQUEST_TIMEOUT',
        `the handler has made no progress in ${this.name} for a minute, and holds up that partition`,
      ),
    );
  }

  /** Tries the lease once, and consumes until the turn ends. Rejects with an error that ends the whole group. */
  async takeTurn(): Promise<void> {
    const { runtime } = this.#pool;
    using ended = new LinkedAbort(this.#host.signal);
    this.#turn = { ended, beganMs: runtime.now(), stage: 'starting' };
    try {
      // @mutation standby-in-slot
      const acquiring = this.#lease.tryAcquire(this.isForced ? undefined : this.head);
      const term = await acquiring.catch((thrown: unknown) => void this.#host.failed(thrown));
      if (term === undefined) this.isFree = false;
      else await this.#consume(term, this.#turn);
    } catch (thrown) {
      this.#leaveOut(thrown);
    } finally {
      this.#turn = undefined;
    }
  }

  async #consume(term: Term, turn: Turn): Promise<void> {
    const { runtime } = this.#pool;
    const { head = 0 } = this;
    // A turn that is cut short may leave late records, which the lag does not show.
    this.isForced = true;
    const onCaughtUp = (): void => {
      turn.stage = 'caught up';
      this.seenTo = Math.max(this.seenTo, head);
      [this.isForced, this.refusal] = [false, undefined];
      // A turn delivers its last batch without waiting for `batchWaitMs`, so wait between turns to let records collect.
      this.#notBeforeMs = runtime.now() + Math.min(this.#settings.batchWaitMs, TURN_MS.working);
      this.#host.review();
    };
    const settings = { ...this.#settings, signal: turn.ended.signal, onCaughtUp };
    const running = { pool: this.#pool, settings, lease: this.#lease, delivery: this.#delivery };
    const active = new ActiveConsumer(running, { ...term, hasWaited: true });
    await active.run().catch((thrown: unknown) => {
      if (active.hasFailed || this.#host.signal.aborted) throw thrown;
      // Only the release failed. Yielding to another partition does not depend on its commit, so report it and
      // continue.
      expectTransient(this.#pool, thrown);
      const { code, message } = toMendlogError(thrown);
      const problem = `the last batch of ${this.name} may be delivered again: ${message}`;
      this.#settings.onError(new MendlogError(code, problem, { cause: thrown }));
    });
    this.visitedMs = runtime.now();
  }

  /**
   * Skips the partition for PATIENCE_MS if the cluster refused it (FORBIDDEN or TOO_LARGE) and it was selected only by
   * a pattern, not by name. Otherwise rethrows the error.
   */
  #leaveOut(thrown: unknown): void {
    const { code, message, details } = toMendlogError(thrown);
    if ((code !== 'FORBIDDEN' && code !== 'TOO_LARGE') || this.#host.settings.patterns.includes(this.name))
      throw thrown;
    const refusal = new MendlogError(code, `${this.name} is left out: ${message}`, {
      cause: thrown,
      details,
    });
    if (this.refusal === undefined) this.#settings.onError(refusal);
    this.refusal = refusal;
    this.#notBeforeMs = this.#pool.runtime.now() + PATIENCE_MS;
  }
}
