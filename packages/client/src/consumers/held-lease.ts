/** What a process does with the position that it holds, be it a consumer's lease or a turn at a pattern's partition. */
import { type Backoff, backoffMs, type ErrorCode, toMendlogError } from '@mendlog/core';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import { explainedPause } from '@mendlog/transport/previous-release';
import type { Cursor, FollowPage } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';

export interface Progress {
  readonly cursor: Cursor;
  /** Whether the tail has skipped records by their time. The node refuses the commit if an import has added older ones. */
  readonly hasUsedTime: boolean;
  /** Whether the cursor completes the backlog, and the partition's state if it covers all of that. */
  readonly isCaughtUp?: boolean;
  readonly state?: string | undefined;
}

/** A term: one period for which a process holds a position, with where it starts to consume. */
export interface Term {
  readonly generation: string;
  readonly cursor: Cursor;
  readonly sinceMs?: number | undefined;
  /** The first pages from the cursor, if they came with the term. */
  readonly pages?: readonly FollowPage[] | undefined;
  /** The dispatcher's number for a turn. */
  readonly turn?: number | undefined;
}

/** Reports the first transient error of an outage, and rethrows a permanent one. */
export class LeaseOutage {
  /** Whether the last lease call failed, in which case the outage has been reported. */
  isFailing = false;
  readonly #pool: NodePool;
  readonly #onError: (error: unknown) => void;

  constructor(pool: NodePool, onError: (error: unknown) => void) {
    this.#pool = pool;
    this.#onError = onError;
  }

  readonly failed = (thrown: unknown): undefined => {
    expectTransient(this.#pool, thrown);
    if (!this.isFailing) this.#onError(explainedPause(toMendlogError(thrown)));
    this.isFailing = true;
  };
}

export const LEASE_BACKOFF: Backoff = { firstMs: 50, maxMs: 1000 };
const PERMANENT: ReadonlySet<ErrorCode> = new Set([
  'UNAUTHORIZED',
  'FORBIDDEN',
  'BAD_REQUEST',
  'BAD_CONFIG',
  'TOO_LARGE',
]);

export abstract class HeldLease {
  /** The counter up to which a drop had removed the partition's records, at the last renewal. */
  droppedTo = 0;
  readonly outage: LeaseOutage;
  protected readonly pool: NodePool;

  constructor(pool: NodePool, outage: LeaseOutage) {
    this.pool = pool;
    this.outage = outage;
  }

  /**
   * Keeps the lease alive together with the client's others. Resolves when the lease needs its own `renew()` call,
   * `isDue()` returns true, or the signal aborts.
   */
  abstract keep(term: Term, isDue: () => boolean, signal: AbortSignal): Promise<void>;

  /** Commits any progress, once. Resolves to whether the term continues. */
  protected abstract commit(term: Term, progress: Progress | undefined, releases: boolean): Promise<boolean>;

  /** Renews the lease and commits any progress, retrying until the signal aborts. Resolves to false if the lease is lost. */
  async renew(term: Term, progress: Progress | undefined, signal: AbortSignal): Promise<boolean> {
    const { runtime } = this.pool;
    for (let failures = 1; ; failures++) {
      try {
        return await this.commit(term, progress, false);
      } catch (thrown) {
        this.outage.failed(thrown);
        await runtime.pause(backoffMs(LEASE_BACKOFF, failures, runtime.random()), signal);
        signal.throwIfAborted();
      }
    }
  }

  /**
   * Commits any progress and releases the lease. If that fails, the lease is left to expire, and the call rejects only
   * if handled records remain uncommitted. Those are retried for the length of a default lease, which outlasts the
   * change of coordinator in a rolling deploy.
   */
  async release(term: Term, progress: Progress | undefined, hasHandled: boolean): Promise<void> {
    const { runtime } = this.pool;
    const deadline = runtime.now() + CONSUMER_LEASE_MS;
    for (let failures = 1; ; failures++) {
      try {
        await this.commit(term, progress, true);
        return;
      } catch (thrown) {
        if (!hasHandled) return;
        expectTransient(this.pool, thrown);
        // One attempt that times out may use up the time, so there is always a second.
        if (failures > 1 && runtime.now() >= deadline) throw thrown;
        await runtime.pause(backoffMs(LEASE_BACKOFF, failures, runtime.random()));
      }
    }
  }
}

/** Throws the error unless a retry may succeed, and CLOSED if the client is closed. */
export function expectTransient(pool: NodePool, thrown: unknown): void {
  if (PERMANENT.has(toMendlogError(thrown).code)) throw thrown;
  pool.expectOpen();
}
