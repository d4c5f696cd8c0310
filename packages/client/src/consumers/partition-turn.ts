/**
 * A turn: the period in which a worker consumes one partition of a pattern. It ends when it has caught up, and otherwise
 * only if other partitions wait for its slot.
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import { Waiters } from '@mendlog/transport/timed-waits';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { ActiveConsumer } from './consume.ts';
import type { ConsumeSettings } from './consume-options.ts';
import type { BatchDelivery } from './deliver-and-retry-batches.ts';
import { expectTransient, HeldLease, type LeaseOutage, type Progress, type Term } from './held-lease.ts';

type Delivery = Pick<BatchDelivery<never>, 'deliver' | 'onIdle' | 'busySinceMs' | 'retryAtMs' | 'reportHang'>;

export interface TurnCommit extends Partial<Progress>, Pick<Term, 'generation' | 'turn'> {
  readonly partition: string;
  /** Ends the turn. The partition gets none for this long. */
  readonly restMs?: number | undefined;
}

/** The part of ConsumerGroup that its turns use. */
export interface TurnHost {
  readonly pool: NodePool;
  readonly outage: LeaseOutage;
  readonly signal: AbortSignal;
  /** Resolves to whether the worker still holds the partition. */
  commit(commit: TurnCommit): Promise<boolean>;
  /** Called when a turn may be able to end. */
  review(): void;
  /** Called when a turn leaves its slot, with how long it had that. */
  finished(slotMs: number): void;
}

/**
 * How long a turn may last while other partitions wait, by its stage. A turn that has handled nothing yet gets longest,
 * because it may be waiting for a failover.
 */
const TURN_MS = { starting: 30_000, working: 10_000, 'caught up': 0 };
/** How often the marks of a running handler are committed. */
const MARKS_MS = 900;

export class PartitionTurn extends HeldLease {
  /** Whether the dispatcher may take the worker to hold the partition. */
  isHeld = true;
  readonly #host: TurnHost;
  readonly #settings: ConsumeSettings;
  readonly #delivery: Delivery;
  readonly #ended: LinkedAbort;
  readonly #beganMs: number;
  #stage: keyof typeof TURN_MS = 'starting';
  #committedMs: number;
  #isFinishing = false;
  #isLost = false;
  readonly #polls = new Waiters();

  constructor(host: TurnHost, settings: ConsumeSettings, delivery: Delivery) {
    super(host.pool, host.outage);
    this.#host = host;
    this.#settings = settings;
    this.#delivery = delivery;
    this.#ended = new LinkedAbort(host.signal);
    this.#beganMs = host.pool.runtime.now();
    this.#committedMs = this.#beganMs;
    delivery.onIdle = () => {
      if (this.#stage === 'starting') this.#stage = 'working';
      host.review();
    };
  }

  /** Whether the turn has had its share, and can end without repeating work. */
  canYield(nowMs: number): boolean {
    if (this.#ended.signal.aborted || this.#isFinishing || this.#delivery.busySinceMs !== undefined)
      return false;
    return this.#delivery.retryAtMs > nowMs || nowMs - this.#beganMs >= TURN_MS[this.#stage];
  }

  end(): void {
    this.#ended.abort();
  }

  /** Takes what the dispatcher says of the partition: how far it was dropped, or null if the worker has lost it. */
  polled(droppedTo: number | null): void {
    if (droppedTo === null) this.#isLost = true;
    else this.droppedTo = Math.max(this.droppedTo, droppedTo);
    this.#polls.check();
  }

  /** Consumes until the turn ends. Rejects with an error that ends the whole consumer. */
  async run(term: Term): Promise<void> {
    using ended = this.#ended;
    const onCaughtUp = (): void => {
      this.#stage = 'caught up';
      if (!this.isHeld) this.end();
      else this.#host.review();
    };
    const settings = { ...this.#settings, signal: ended.signal, onCaughtUp };
    const active = new ActiveConsumer(
      { pool: this.pool, settings, lease: this, delivery: this.#delivery },
      term,
    );
    await active.run().catch((thrown: unknown) => {
      if (active.hasFailed || this.#host.signal.aborted) throw thrown;
      // Only the release failed. Yielding to another partition does not depend on its commit, so report it and continue.
      expectTransient(this.pool, thrown);
      const { code, message } = toMendlogError(thrown);
      const problem = `the last batch of ${settings.partition} may be delivered again: ${message}`;
      settings.onError(new MendlogError(code, problem, { cause: thrown }));
    });
  }

  keep(_: Term, isDue: () => boolean, signal: AbortSignal): Promise<void> {
    const hasMarks = (): boolean => this.pool.runtime.now() - this.#committedMs >= MARKS_MS && isDue();
    return this.#polls.next(signal, () => this.#isLost || hasMarks());
  }

  protected async commit(
    { generation, turn }: Term,
    progress: Progress | undefined,
    releases: boolean,
  ): Promise<boolean> {
    if (!this.isHeld) return false;
    const { partition, batchWaitMs } = this.#settings;
    const nowMs = this.pool.runtime.now();
    // With `batchWaitMs`, a turn that has caught up goes on collecting records until its slot is needed.
    const isLast = releases || (progress?.isCaughtUp === true && batchWaitMs === 0);
    const collectMs = this.#stage === 'caught up' ? Math.min(batchWaitMs, TURN_MS.working) : 0;
    const restMs = isLast ? Math.max(collectMs, this.#delivery.retryAtMs - nowMs) : undefined;
    this.#committedMs = nowMs;
    if (isLast && !this.#isFinishing) {
      this.#isFinishing = true;
      this.#host.finished(nowMs - this.#beganMs);
    }
    const wasHeld = await this.#host.commit({ partition, generation, turn, ...progress, restMs });
    this.isHeld = !isLast;
    return wasHeld && !this.#isLost;
  }
}
