/**
 * Renews and watches many consumer leases at once, using a cache of the stored consumers. Polls write nothing, so a
 * stale cache entry can only delay a takeover or prolong the overlap of two owners. An entry can be stale only if
 * another node has acted as the consumers' coordinator since it was read.
 */

import { chunksOf, LIMITS, lruCache } from '@mendlog/core';
import type { ConsumerLeases } from '@mendlog/core/extensions';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type ConsumerStore, consumerId, READ_CONSUMERS_MAX, type StoredConsumer } from './consumer-store.ts';
import type { HeldLease, WantedLease } from './messages.ts';

interface LeasePollsParts extends Uses<'runtime' | 'catalog'> {
  readonly stored: ConsumerStore;
  readonly leases: ConsumerLeases;
}

interface Cached {
  readonly id: string;
  found?: StoredConsumer | undefined;
  readMs: number;
}

/**
 * The allowed age of cache entries, per lease in the request. However many leases a client polls, it thus causes about
 * 33 consumer reads a second.
 */
const AGE_MS_PER_LEASE = 30;
/**
 * How long a partition's drop is remembered here, as the catalog may remove its entry before every owner has polled.
 */
const DROP_KEPT_MS = 10_000;

export class LeasePolls {
  readonly #parts: LeasePollsParts;
  readonly #cache = lruCache<string, Cached>(LIMITS.consumersMax);
  readonly #drops = lruCache<string, { readonly to: number; readonly untilMs: number }>(LIMITS.consumersMax);

  constructor(parts: LeasePollsParts) {
    this.#parts = parts;
    parts.catalog.onCommitted((partition) => {
      const to = parts.catalog.entry(partition)?.floor ?? 0;
      if (to > 0) this.#drops.set(partition, { to, untilMs: parts.runtime.now() + DROP_KEPT_MS });
    });
  }

  /** The counter up to which a drop has removed the partition's records, or 0. */
  droppedTo(partition: string): number {
    const { catalog, runtime } = this.#parts;
    const recent = this.#drops.get(partition);
    return (
      catalog.entry(partition)?.floor ??
      (recent !== undefined && runtime.now() < recent.untilMs ? recent.to : 0)
    );
  }

  /** Evicts a consumer from the cache. Call after anything that may have changed the stored consumer. */
  invalidate(id: string): void {
    this.#cache.delete(id);
  }

  async keep(held: readonly HeldLease[], caller: RequestCaller): Promise<(number | null)[]> {
    const entries = await this.#entries(held, caller);
    const nowMs = this.#parts.runtime.now();
    return held.map(([partition, , owner, generation], i) => {
      const { id, found } = entries[i] as Cached;
      if (found?.owner !== owner || found.generation !== generation) return null;
      this.#parts.leases.renew(id, nowMs);
      return this.droppedTo(partition);
    });
  }

  async watch(wanted: readonly WantedLease[], caller: RequestCaller): Promise<boolean[]> {
    const entries = await this.#entries(wanted, caller);
    return entries.map(({ id, found }) => found === undefined || !this.isLeased(id, found));
  }

  /** Whether a process holds the lease. An owner's lease expires only while this keeps being asked. */
  isLeased(id: string, { owner, version, leaseMs }: StoredConsumer): boolean {
    return (
      owner !== undefined && !this.#parts.leases.hasExpired(id, version, this.#parts.runtime.now(), leaseMs)
    );
  }

  async #entries(leases: readonly (HeldLease | WantedLease)[], caller: RequestCaller): Promise<Cached[]> {
    const nowMs = this.#parts.runtime.now();
    const entries = leases.map(([partition, name]) => this.#entry(consumerId(partition, name)));
    const due = entries.filter(({ readMs }) => nowMs - readMs > AGE_MS_PER_LEASE * leases.length);
    for (const page of chunksOf(due, READ_CONSUMERS_MAX)) {
      const found = await this.#parts.stored.read(
        page.map(({ id }) => id),
        caller,
      );
      // An entry that was invalidated during the read has left the cache, and stays out.
      for (const [i, entry] of page.entries()) Object.assign(entry, { found: found[i], readMs: nowMs });
    }
    return entries;
  }

  #entry(id: string): Cached {
    let entry = this.#cache.get(id);
    if (entry === undefined) {
      entry = { id, readMs: Number.NEGATIVE_INFINITY };
      this.#cache.set(id, entry);
    }
    return entry;
  }
}
