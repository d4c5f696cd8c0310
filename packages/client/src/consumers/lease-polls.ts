/**
 * Polls for all leases of a client together: one request renews those that it holds, and another watches those that it
 * wants.
 */
import { LIMITS } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { perPool } from '../connections/per-pool.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { untilSilent } from '../connections/until-silent.ts';

type Send<Result> = (
  calls: NodeCalls['consuming'],
  how: { timeoutMs: number; signal: AbortSignal },
) => Promise<Result>;
type Wanted = [partition: string, name: string];
type Held = [...Wanted, owner: string, generation: string];

/** A lease that takes part in the polls, with callbacks for their results. If a callback throws, the wait rejects. */
interface Waiter<Lease, State> {
  readonly lease: Lease;
  /** Receives the lease's polled state, and returns whether the wait is over. */
  onState(state: State): boolean;
  onError(thrown: unknown): undefined;
}

const RENEW_MS = 1000;
const STANDBY_MS = 500;
const RETRY_MS = 250;
const CALL_TIMEOUT_MS = 5000;

/** Sends a lease call to the node that coordinates the consumers, with retries: every lease call is safe to repeat. */
export function callLeases<Result>(
  pool: NodePool,
  send: Send<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  const sendTo = (connection: NodeConnection): Promise<Result> => {
    const hasOther = () => pool.pickOther(CONSUMERS_PARTITION, [connection]) !== undefined;
    return untilSilent(pool, connection, { signal, hasOther }, (signal) =>
      send(connection.call.consuming, { timeoutMs: CALL_TIMEOUT_MS, signal }),
    );
  };
  return untilAborted(signal, () => pool.read(CONSUMERS_PARTITION, sendTo, signal));
}

class LeasePoll<Lease, State> {
  readonly #pool: NodePool;
  readonly #intervalMs: number;
  readonly #sender: (leases: Lease[]) => Send<State[]>;
  readonly #waiters = new Map<Waiter<Lease, State>, { resolve(): void; reject(thrown: unknown): void }>();
  #running: AbortController | undefined;

  constructor(pool: NodePool, intervalMs: number, sender: (leases: Lease[]) => Send<State[]>) {
    this.#pool = pool;
    this.#intervalMs = intervalMs;
    this.#sender = sender;
  }

  /** Polls once, and resolves to the state of each lease. */
  async #ask(leases: readonly Lease[]): Promise<State[]> {
    const pages: Promise<State[]>[] = [];
    for (let at = 0; at < leases.length; at += LIMITS.rangesMax)
      pages.push(callLeases(this.#pool, this.#sender(leases.slice(at, at + LIMITS.rangesMax))));
    return ([] as State[]).concat(...(await Promise.all(pages)));
  }

  /** Includes a lease in the polls, until a callback ends the wait or the signal aborts. */
  async wait(waiter: Waiter<Lease, State>, signal: AbortSignal | undefined): Promise<void> {
    if (this.#running === undefined) {
      this.#running = new AbortController();
      void this.#run(this.#running.signal);
    }
    try {
      await untilAborted(
        signal,
        () => new Promise<void>((resolve, reject) => this.#waiters.set(waiter, { resolve, reject })),
      );
    } catch (thrown) {
      if (!signal?.aborted) throw thrown;
    } finally {
      this.#waiters.delete(waiter);
      if (this.#waiters.size === 0) {
        this.#running?.abort();
        this.#running = undefined;
      }
    }
  }

  /** Polls repeatedly and passes the results to the waiters, until the signal aborts. Never rejects. */
  async #run(signal: AbortSignal): Promise<void> {
    for (let pauseMs = this.#intervalMs; !signal.aborted;) {
      await this.#pool.runtime.pause(pauseMs, signal);
      const waiters = signal.aborted ? [] : [...this.#waiters.keys()];
      try {
        const states = await this.#ask(waiters.map(({ lease }) => lease));
        for (const [i, waiter] of waiters.entries())
          this.#tell(waiter, () => waiter.onState(states[i] as State));
        pauseMs = this.#intervalMs;
      } catch (thrown) {
        for (const waiter of waiters) this.#tell(waiter, () => waiter.onError(thrown));
        pauseMs = RETRY_MS;
      }
    }
  }

  #tell(waiter: Waiter<Lease, State>, isOver: () => boolean | undefined): void {
    const waiting = this.#waiters.get(waiter);
    try {
      if (waiting !== undefined && isOver()) waiting.resolve();
    } catch (thrown) {
      waiting?.reject(thrown);
    }
  }
}

interface LeasePolls {
  /**
   * Renews the leases that this client holds. Each result is the counter up to which the partition was dropped, or null
   * if the lease was not renewed.
   */
  readonly held: LeasePoll<Held, number | null>;
  /** Each result is whether the lease is free. */
  readonly wanted: LeasePoll<Wanted, boolean>;
}

export const leasePollsOf: (pool: NodePool) => LeasePolls = perPool((pool) => ({
  held: new LeasePoll(
    pool,
    RENEW_MS,
    (leases: Held[]) =>
      ({ keep }, how) =>
        keep.mutate({ leases }, how),
  ),
  wanted: new LeasePoll(
    pool,
    STANDBY_MS,
    (leases: Wanted[]) =>
      ({ watch }, how) =>
        watch.mutate({ leases }, how),
  ),
}));
