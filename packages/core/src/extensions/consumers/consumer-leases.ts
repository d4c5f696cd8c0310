/**
 * Decides when the process that owns a consumer has been silent for long enough to be replaced.
 *
 * The owner is stored in the cluster, but its renewals are not: only the coordinator knows of them. A
 * coordinator that has not been watching gives the stored owner a new lease. Two coordinators may disagree
 * and make two processes overlap, which repeats records and skips none.
 */
import { LIMITS } from '../../common/limits.ts';
import { lruCache } from '../../common/lru-cache.ts';

/** The default duration of a consumer's lease, and also the minimum. */
export const CONSUMER_LEASE_MS = 3000;
export const CONSUMER_LEASE_MS_MAX = 3_600_000;
/**
 * How much shorter the lease is for an owner that has never called this coordinator. It accounts for the time that has
 * already passed while the previous coordinator failed.
 */
const FAILOVER_MS = 1000;

interface Lease {
  /** The version of the consumer's stored progress. A new version shows that the owner is alive. */
  readonly version: string;
  readonly sinceMs: number;
  readonly watchedMs: number;
}

export class ConsumerLeases {
  readonly #watched = lruCache<string, Lease>(LIMITS.consumersMax);
  readonly #renewedMs = lruCache<string, number>(LIMITS.consumersMax);

  /** Renews a consumer's lease, because its owner has called this coordinator. */
  renew(consumer: string, nowMs: number): void {
    this.#watched.delete(consumer);
    this.#renewedMs.set(consumer, nowMs);
  }

  /**
   * Whether the lease of the owner that stored this version of the progress has expired, so that the asking process may
   * take over.
   */
  hasExpired(consumer: string, version: string, nowMs: number, leaseMs = CONSUMER_LEASE_MS): boolean {
    const known = this.#watched.get(consumer);
    const isKnown = known?.version === version && nowMs - known.watchedMs < CONSUMER_LEASE_MS;
    const sinceMs = isKnown ? known.sinceMs : nowMs;
    this.#watched.set(consumer, { version, sinceMs, watchedMs: nowMs });
    return nowMs - sinceMs >= (this.#renewedMs.get(consumer) === undefined ? leaseMs - FAILOVER_MS : leaseMs);
  }

  isRenewed(consumer: string, nowMs: number, leaseMs = CONSUMER_LEASE_MS): boolean {
    return nowMs - (this.#renewedMs.get(consumer) ?? Number.NEGATIVE_INFINITY) < leaseMs;
  }
}
