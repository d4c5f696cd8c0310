/** A process's lease on a consumer: acquires and renews the lease, and commits cursors under it. */
import { type Backoff, backoffMs, type ErrorCode, toMendlogError } from '@mendlog/core';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import { endCursor, type TailCursor } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { tailNodesOf } from '../reads/tail-nodes.ts';
import type { ConsumeSettings } from './consume-options.ts';
import { ConsumerAdmin } from './consumer-admin.ts';
import { callLeases, leasePollsOf } from './lease-polls.ts';

export interface Progress {
  readonly cursor: TailCursor;
  /** The highest counter that was handled. */
  readonly position: number;
  /**
   * Whether the tail skipped records by its low-water mark (tail-cursor.ts). The node then refuses the commit if an
   * import has added records below that mark.
   */
  readonly hasUsedLowWater: boolean;
}

/** A term: one period for which a process holds the lease, with the position at which it starts to consume. */
export interface Term {
  readonly generation: string;
  readonly cursor?: TailCursor | undefined;
  readonly position: number;
  readonly startsAfter?: number | undefined;
  readonly sinceMs?: number | undefined;
  readonly ignoresLowWater: boolean;
}

export interface AcquiredTerm extends Term {
  /** Whether this process had to wait for the lease, as a standby or because it could not reach the cluster. */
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
const PERMANENT: ReadonlySet<ErrorCode> = new Set([
  'UNAUTHORIZED',
  'FORBIDDEN',
  'BAD_REQUEST',
  'BAD_CONFIG',
  'TOO_LARGE',
]);

export class ConsumerLease {
  /** Whether a consumer that this lease creates begins at the end. Clearing it does not discard an end already found. */
  startsAtEnd: boolean;
  readonly #pool: NodePool;
  readonly #settings: ConsumeSettings;
  readonly #owner: string;
  #isFailing = false;
  #droppedTo = 0;
  /** The first commit of a consumer that begins at the end, kept until the node has responded to it. */
  #firstCommit: Progress | undefined;

  constructor(pool: NodePool, settings: ConsumeSettings) {
    this.#pool = pool;
    this.#settings = settings;
    this.startsAtEnd = settings.startsAtEnd;
    this.#owner = pool.runtime.randomUUID();
  }

  /** Whether the last renewal failed, in which case the outage has already been reported. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** The counter up to which a drop had removed the partition's records, at the last renewal. */
  get droppedTo(): number {
    return this.#droppedTo;
  }

  /** Acquires the lease, waiting until no other process holds it. Resolves to undefined if the signal aborts first. */
  async acquire(signal: AbortSignal | undefined): Promise<AcquiredTerm | undefined> {
    const { partition, consumer } = this.#settings;
    for (let hasWaited = false; signal?.aborted !== true; hasWaited = true) {
      const term = await this.tryAcquire().catch((thrown: unknown) => this.#failed(thrown));
      if (term !== undefined) return { ...term, hasWaited };
      await leasePollsOf(this.#pool).wanted.wait(
        {
          lease: [partition, consumer],
          // An attempt that failed may have made this process the owner.
          onState: ([isFree]) => isFree || this.#isFailing,
          onError: (thrown) => this.#failed(thrown),
        },
        signal,
      );
    }
    return undefined;
  }

  /**
   * Tries once to acquire the lease. Resolves to undefined if another process holds it, or if the consumer has already
   * handled everything up to the counter `unlessSeenTo`.
   */
  tryAcquire(unlessSeenTo?: number): Promise<Term | undefined> {
    if (this.startsAtEnd || this.#firstCommit) return this.#tryAcquireAtEnd(unlessSeenTo);
    return this.#send({ sinceMs: this.#settings.sinceMs, unlessSeenTo });
  }

  /**
   * Nodes create a consumer at the start or at a time. To begin at the end, the call that creates it also commits the
   * end's cursor, which needs neither a clock nor the permission to reset.
   */
  async #tryAcquireAtEnd(unlessSeenTo: number | undefined): Promise<Term | undefined> {
    const { signal } = this.#settings;
    try {
      this.#firstCommit ??= await this.#endUnlessCreated();
    } catch (thrown) {
      if (signal?.aborted) return undefined;
      throw thrown;
    }
    const commit = this.#firstCommit;
    const term = await this.#send(commit ? { commit } : { unlessSeenTo });
    this.#firstCommit = undefined;
    return term;
  }

  /** Returns the progress at the end of the partition, or undefined if the consumer is not to begin there. */
  async #endUnlessCreated(): Promise<Progress | undefined> {
    const { partition, consumer, signal } = this.#settings;
    const exists = async (): Promise<boolean> =>
      (await new ConsumerAdmin(this.#pool).list({ partition, signal })).some(({ name }) => name === consumer);
    if (await exists()) return undefined;
    const cursor = await endCursor(partition, tailNodesOf(this.#pool, partition, undefined), signal);
    // Check again, so that the cursor is older than the consumer, and skips nothing that was written since its creation.
    if ((await exists()) || !this.startsAtEnd) return undefined;
    return { cursor, position: cursor.seenTo ?? 0, hasUsedLowWater: false };
  }

  /**
   * Keeps the lease alive through the batched renewal of all this client's leases. Resolves when the lease needs its
   * own `renew()` call, `isDue()` returns true, or the signal aborts.
   */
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

  /**
   * Renews the lease and commits any progress, retrying until the signal aborts. Resolves to false if the lease is
   * lost.
   */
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

  /**
   * Commits any progress and releases the lease. If that fails, the lease is left to expire, and the call rejects only
   * if handled records remain uncommitted. Those are retried for the length of a default lease, which outlasts the
   * change of coordinator in a rolling deploy.
   */
  async release({ generation }: Term, commit: Progress | undefined, hasHandled: boolean): Promise<void> {
    const { runtime } = this.#pool;
    const deadline = runtime.now() + CONSUMER_LEASE_MS;
    for (let failures = 1; ; failures++) {
      try {
        await this.#send({ generation, commit, release: true });
        return;
      } catch (thrown) {
        if (!hasHandled) return;
        expectTransient(this.#pool, thrown);
        // One attempt that times out may use up the time, so there is always a second.
        if (failures > 1 && runtime.now() >= deadline) throw thrown;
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

  /** Handles a failed lease call: rethrows a permanent error, and reports the first transient error of an outage. */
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
