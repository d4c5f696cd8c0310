/** A process's claim to a consumer: acquires and renews the lease, and commits cursors under it. */
import { type Backoff, backoffMs, type ErrorCode, toMendlogError } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/logs';
import { untilSilent } from '@mendlog/transport/abort-signals';
import type { TailCursor } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/node-pool.js';
import type { ConsumeSettings } from './consume-options.js';

export interface Progress {
  readonly cursor: TailCursor;
  /** The highest counter that was handled. */
  readonly position: number;
  /** The cursor relies on the low-water mark, so the node refuses it if an import has made that unsafe. */
  readonly hasUsedLowWater: boolean;
}

/** The time for which a process is the active one. */
export interface Term {
  readonly generation: string;
  readonly cursor?: TailCursor | undefined;
  readonly position: number;
  readonly startsAfter?: number | undefined;
  readonly sinceMs?: number | undefined;
  readonly ignoresLowWater: boolean;
}

export interface AcquiredTerm extends Term {
  /** This process was a standby, or could not reach the cluster. */
  readonly hasWaited: boolean;
}

interface Renewal {
  readonly generation?: string;
  readonly commit?: Progress | undefined;
  readonly sinceMs?: number;
  readonly release?: boolean;
}

const STANDBY_POLL_MS = 500;
const CALL_TIMEOUT_MS = 5000;
const BACKOFF: Backoff = { firstMs: 50, maxMs: 1000 };
/** The attempts that a consumer which is stopping makes to commit. */
const LAST_ATTEMPTS_MAX = 3;
const PERMANENT: ReadonlySet<ErrorCode> = new Set([
  'UNAUTHORIZED',
  'FORBIDDEN',
  'BAD_REQUEST',
  'BAD_CONFIG',
  'TOO_LARGE',
]);

export class ConsumerLease {
  readonly #pool: NodePool;
  readonly #settings: ConsumeSettings;
  readonly #owner: string;
  #isFailing = false;

  constructor(pool: NodePool, settings: ConsumeSettings) {
    this.#pool = pool;
    this.#settings = settings;
    this.#owner = pool.runtime.randomUUID();
  }

  /** The last renewal has failed, so an outage has been reported. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Waits until no other process is active. Resolves to undefined if the signal aborts first. */
  async acquire(signal: AbortSignal | undefined): Promise<AcquiredTerm | undefined> {
    const { sinceMs } = this.#settings;
    const start = sinceMs === undefined ? {} : { sinceMs };
    for (let hasWaited = false; signal?.aborted !== true; hasWaited = true) {
      const term = await this.#send(start).catch((thrown: unknown) => this.#failed(thrown));
      if (term !== undefined) return { ...term, hasWaited };
      await this.#pool.runtime.pause(STANDBY_POLL_MS, signal);
    }
    return undefined;
  }

  /** Resolves to false if the term is over. Retries until the signal aborts. */
  async renew({ generation }: Term, commit: Progress | undefined, signal: AbortSignal): Promise<boolean> {
    const { runtime } = this.#pool;
    for (let failures = 1; ; failures++) {
      try {
        return (await this.#send({ generation, commit })) !== undefined;
      } catch (thrown) {
        this.#failed(thrown);
        await runtime.pause(backoffMs(BACKOFF, failures, runtime.random()), signal);
        signal.throwIfAborted();
      }
    }
  }

  /** Ends the term. Rejects if progress remains uncommitted; otherwise the lease just expires. */
  async release({ generation }: Term, commit: Progress | undefined): Promise<void> {
    const { runtime } = this.#pool;
    for (let failures = 1; ; failures++) {
      try {
        await this.#send({ generation, commit, release: true });
        return;
      } catch (thrown) {
        if (commit === undefined) return;
        if (failures >= LAST_ATTEMPTS_MAX) throw thrown;
        await runtime.pause(backoffMs(BACKOFF, failures, runtime.random()));
      }
    }
  }

  /** Repeating a renewal is harmless. */
  async #send(renewal: Renewal): Promise<Term | undefined> {
    const { partition, consumer, leaseMs } = this.#settings;
    const input = { partitionId: partition, name: consumer, owner: this.#owner, leaseMs, ...renewal };
    const { lease } = await this.#pool.read(CONSUMERS_PARTITION, (connection) =>
      untilSilent(
        this.#pool.runtime,
        () => connection.isResponsive,
        (signal) => connection.call.leases.renew.mutate(input, { timeoutMs: CALL_TIMEOUT_MS, signal }),
      ),
    );
    this.#isFailing = false;
    return lease && { ...lease, cursor: lease.cursor && { ...lease.cursor, partition } };
  }

  /** Throws unless a retry may succeed. Reports the first error of an outage. */
  #failed(thrown: unknown): undefined {
    expectTransient(this.#pool, thrown);
    if (!this.#isFailing) this.#settings.onError(thrown);
    this.#isFailing = true;
  }
}

/** Throws the error unless a retry may succeed, and CLOSED if the client is closed. */
export function expectTransient(pool: NodePool, thrown: unknown): void {
  if (PERMANENT.has(toMendlogError(thrown).code)) throw thrown;
  pool.expectOpen();
}
