/** A process's claim to a consumer: acquires and renews the lease, and commits cursors under it. */
import { type Backoff, backoffMs, type ErrorCode, toMendlogError } from '@mendlog/core';
import type { TailCursor } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/node-pool.js';
import type { ConsumeSettings } from './consume-options.js';
import { callLeases, leasePollsOf } from './lease-polls.js';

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
  readonly sinceMs?: number | undefined;
  readonly unlessSeenTo?: number | undefined;
  readonly release?: boolean;
}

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
  #droppedTo = 0;

  constructor(pool: NodePool, settings: ConsumeSettings) {
    this.#pool = pool;
    this.#settings = settings;
    this.#owner = pool.runtime.randomUUID();
  }

  /** The last renewal has failed, so an outage has been reported. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** The counter up to which a drop had removed the partition's records, at the last renewal. */
  get droppedTo(): number {
    return this.#droppedTo;
  }

  /** Waits until no other process is active. Resolves to undefined if the signal aborts first. */
  async acquire(signal: AbortSignal | undefined): Promise<AcquiredTerm | undefined> {
    const { partition, consumer } = this.#settings;
    for (let hasWaited = false; signal?.aborted !== true; hasWaited = true) {
      const term = await this.tryAcquire().catch((thrown: unknown) => this.#failed(thrown));
      if (term !== undefined) return { ...term, hasWaited };
      await leasePollsOf(this.#pool).wanted.wait(
        {
          lease: [partition, consumer],
          // An attempt that failed may have made this process the owner.
          onState: ([isFree] = [true, 0]) => isFree || this.#isFailing,
          onError: (thrown) => this.#failed(thrown),
        },
        signal,
      );
    }
    return undefined;
  }

  /** Resolves to undefined if another process is active, or the consumer lacks nothing up to `unlessSeenTo`. */
  tryAcquire(unlessSeenTo?: number): Promise<Term | undefined> {
    return this.#send({ sinceMs: this.#settings.sinceMs, unlessSeenTo });
  }

  /** Renews the lease with the client's others, until it needs `renew()`, `isDue()` holds or the signal aborts. */
  keep({ generation }: Term, isDue: () => boolean, signal: AbortSignal): Promise<void> {
    const { partition, consumer } = this.#settings;
    return leasePollsOf(this.#pool).held.wait(
      {
        lease: [partition, consumer, this.#owner, generation],
        onState: (droppedTo) => {
          if (typeof droppedTo !== 'number') return true;
          this.#isFailing = false;
          this.#droppedTo = droppedTo;
          return isDue();
        },
        onError: (thrown) => this.#failed(thrown),
      },
      signal,
    );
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

  /** Ends the term. If that fails, the lease expires, and it rejects only if handled records remain uncommitted. */
  async release({ generation }: Term, commit: Progress | undefined, hasHandled: boolean): Promise<void> {
    const { runtime } = this.#pool;
    for (let failures = 1; ; failures++) {
      try {
        await this.#send({ generation, commit, release: true });
        return;
      } catch (thrown) {
        if (!hasHandled) return;
        if (failures >= LAST_ATTEMPTS_MAX) throw thrown;
        await runtime.pause(backoffMs(BACKOFF, failures, runtime.random()));
      }
    }
  }

  async #send(renewal: Renewal): Promise<Term | undefined> {
    const { partition, consumer, leaseMs } = this.#settings;
    const input = { partitionId: partition, name: consumer, owner: this.#owner, leaseMs, ...renewal };
    const { lease } = await callLeases(this.#pool, ({ renew }, how) => renew.mutate(input, how));
    this.#isFailing = false;
    this.#droppedTo = lease?.droppedTo ?? 0;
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
