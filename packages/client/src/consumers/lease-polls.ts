/**
 * Polls for all leases of a client together: one request renews those that it holds, and another watches those that it
 * wants.
 */
import { chunksOf, LIMITS } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { SharedTask } from '@mendlog/transport/tasks';
import { perPool } from '../connections/per-pool.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { untilSilent } from '../connections/until-silent.ts';

type Send<Result> = (
  calls: NodeCalls['consuming'],
  how: { timeoutMs: number; signal: AbortSignal },
) => Promise<Result>;
/** Asks for the states of some leases. */
type Ask<Lease, State> = (leases: Lease[], ...via: Parameters<Send<State[]>>) => Promise<State[]>;
type Wanted = [partition: string, name: string];
type Held = [...Wanted, owner: string, generation: string];

/** A lease that takes part in the polls, with callbacks for their results. If a callback throws, the wait rejects. */
interface Waiter<Lease, State> {
  readonly lease: Lease;
  /** Receives the lease's polled state, and returns whether the wait is over. */
  onState(state: State): boolean;
  onError(thrown: unknown): undefined;
}

type Waiting<Lease, State> = Waiter<Lease, State> & PromiseWithResolvers<void>;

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
  readonly #ask: Ask<Lease, State>;
  readonly #polling = new SharedTask<Waiting<Lease, State>>((waiters) => {
    const running = new AbortController();
    void this.#run(waiters, running.signal);
    return { stop: () => running.abort() };
  });

  constructor(pool: NodePool, intervalMs: number, ask: Ask<Lease, State>) {
    this.#pool = pool;
    this.#intervalMs = intervalMs;
    this.#ask = ask;
  }

  /** Includes a lease in the polls, until a callback ends the wait or the signal aborts. */
  async wait(waiter: Waiter<Lease, State>, signal: AbortSignal | undefined): Promise<void> {
    const waiting = { ...waiter, ...Promise.withResolvers<void>() };
    using _polled = this.#polling.join(waiting);
    await untilAborted(signal, () => waiting.promise).catch((thrown: unknown) => {
      if (!signal?.aborted) throw thrown;
    });
  }

  /** Polls repeatedly and passes the results to the waiters, until the signal aborts. Never rejects. */
  async #run(waiters: ReadonlySet<Waiting<Lease, State>>, signal: AbortSignal): Promise<void> {
    const tell = (waiter: Waiting<Lease, State>, isOver: () => boolean | undefined): void => {
      if (waiters.has(waiter)) Promise.try(isOver).then((over) => over && waiter.resolve(), waiter.reject);
    };
    for (let pauseMs = this.#intervalMs; !signal.aborted;) {
      await this.#pool.runtime.pause(pauseMs, signal);
      const asked = signal.aborted ? [] : [...waiters];
      try {
        const states = await this.#statesOf(asked.map(({ lease }) => lease));
        for (const [i, waiter] of asked.entries()) tell(waiter, () => waiter.onState(states[i] as State));
        pauseMs = this.#intervalMs;
      } catch (thrown) {
        for (const waiter of asked) tell(waiter, () => waiter.onError(thrown));
        pauseMs = RETRY_MS;
      }
    }
  }

  async #statesOf(leases: readonly Lease[]): Promise<State[]> {
    const pages = chunksOf(leases, LIMITS.rangesMax).map((page) =>
      callLeases(this.#pool, (...via) => this.#ask(page, ...via)),
    );
    return ([] as State[]).concat(...(await Promise.all(pages)));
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
  held: new LeasePoll(pool, RENEW_MS, (leases: Held[], { keep }, how) => keep.mutate({ leases }, how)),
  wanted: new LeasePoll(pool, STANDBY_MS, (leases: Wanted[], { watch }, how) =>
    watch.mutate({ leases }, how),
  ),
}));
