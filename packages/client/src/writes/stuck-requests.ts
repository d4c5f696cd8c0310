/**
 * Finds the requests in flight that wait for a faulty node, so that their puts and deletes delay no other writes.
 *
 * A request with a put cannot fail over. Without this, the appends in it would wait as long as the put, and so would all
 * writes to its node once the partition has outgrown the put's head limit (head-limits.ts).
 */
import type { Abandonment } from '@mendlog/transport/abandonment';
import type { Clock } from '@mendlog/transport/runtime';
import type { NodeConnection } from '../connections/node-pool.js';
import type { SentGroup } from './head-limits.js';
import { type SentRequest, STRICT_MS } from './put-order.js';
import type { WriteRun } from './write-run.js';

/** A request that cannot fail over, and what it may delay. */
export interface WatchedRequest extends SentRequest {
  /** Aborts when the request is given up. */
  readonly signal: Abandonment;
  /** The groups that the node is expected to forward to their coordinators. */
  readonly forwarded: readonly SentGroup[];
  /** The runs that may be sent again. */
  readonly repeatable: readonly WriteRun[];
}

/** How long a request stays stuck at a silent peer until it is lost. Reporting the silence has taken half a second. */
const LOST_MS = 1500;

export class StuckRequests {
  readonly #clock: Clock;
  readonly #isBypassed: (connection: NodeConnection) => boolean;
  readonly #watched = new Set<WatchedRequest>();
  readonly #stuckSinceMs = new WeakMap<SentRequest, number>();

  constructor(clock: Clock, isBypassed: (connection: NodeConnection) => boolean) {
    this.#clock = clock;
    this.#isBypassed = isBypassed;
  }

  get isWatching(): boolean {
    return this.#watched.size > 0;
  }

  /** Watches a request until `forget()`, unless it can delay nothing. */
  watch(request: WatchedRequest): void {
    if (request.forwarded.length + request.repeatable.length > 0) this.#watched.add(request);
  }

  forget(request: WatchedRequest): void {
    this.#watched.delete(request);
  }

  /** Returns each stuck request once. Lateness alone does not count, so writes keep their order in a busy cluster. */
  take(): WatchedRequest[] {
    const nowMs = this.#clock.now();
    const isStuck = ({ connection, sentMs, forwarded }: WatchedRequest): boolean =>
      nowMs >= sentMs + STRICT_MS &&
      (this.#isBypassed(connection) || (forwarded.length > 0 && connection.hasSilentPeer));
    const stuck = [...this.#watched].filter(isStuck);
    for (const request of stuck) {
      this.#watched.delete(request);
      if (request.forwarded.length > 0) this.#stuckSinceMs.set(request, nowMs);
    }
    return stuck;
  }

  /** Whether the request's node, or the peer that it may have forwarded it to, has been silent for longer than a pause. */
  isLost(request: SentRequest): boolean {
    const { connection } = request;
    if (!connection.isResponsive) return this.#isBypassed(connection);
    const sinceMs = this.#stuckSinceMs.get(request);
    // @mutation put-waits-for-silent-peer
    if (sinceMs === undefined || connection.isSuspected || !connection.hasSilentPeer) return false;
    return this.#clock.now() >= sinceMs + LOST_MS;
  }
}
