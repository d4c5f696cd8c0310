/**
 * Decides when the process that owns a consumer has been silent for long enough to be replaced.
 *
 * The owner is stored in the cluster, but its renewals are not: only the coordinator knows of them. A
 * coordinator that has not been watching gives the stored owner a new lease. Two coordinators may disagree
 * and make two processes overlap, which repeats records and skips none.
 */
import { LIMITS } from '../../common/limits.js';
import { LruCache } from '../../common/lru-cache.js';

/** The default, and the shortest. */
export const CONSUMER_LEASE_MS = 3000;
export const CONSUMER_LEASE_MS_MAX = 3_600_000;
/** Deducted for an owner that has never called this coordinator, since the failure of the previous one has taken time too. */
const FAILOVER_MS = 1000;

interface Lease {
  /** The version of the stored progress. A new one shows that its owner is alive. */
  readonly version: string;
  readonly sinceMs: number;
  readonly watchedMs: number;
}

export class ConsumerLeases {
  readonly #watched = new LruCache<string, Lease>(LIMITS.consumersMax);
  readonly #renewedMs = new LruCache<string, number>(LIMITS.consumersMax);

  /** The owner has called. */
  renew(consumer: string, nowMs: number): void {
    this.#watched.delete(consumer);
    this.#renewedMs.set(consumer, nowMs, 1);
  }

  /** Another process asks whether it may take over from the owner that stored this version. */
  hasExpired(consumer: string, version: string, nowMs: number, leaseMs = CONSUMER_LEASE_MS): boolean {
    const known = this.#watched.get(consumer);
    const isKnown = known?.version === version && nowMs - known.watchedMs < CONSUMER_LEASE_MS;
    const sinceMs = isKnown ? known.sinceMs : nowMs;
    this.#watched.set(consumer, { version, sinceMs, watchedMs: nowMs }, 1);
    return nowMs - sinceMs >= (this.#renewedMs.get(consumer) === undefined ? leaseMs - FAILOVER_MS : leaseMs);
  }

  isRenewed(consumer: string, nowMs: number, leaseMs = CONSUMER_LEASE_MS): boolean {
    return nowMs - (this.#renewedMs.get(consumer) ?? Number.NEGATIVE_INFINITY) < leaseMs;
  }
}
