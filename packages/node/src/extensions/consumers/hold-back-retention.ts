/**
 * Keeps retention from removing what a partition's `waitFor` consumer has not handled, and purges from removing a delete
 * that any of its consumers has not.
 *
 * A trim first needs a proof that all replicas are fenced at a counter (they refuse new writes up to it) and are
 * identical up to it. Each replica then holds every record up to that counter that was or will be acknowledged. So it
 * is enough to ask one replica in which the consumer's cursor has a place whether any of those records is late.
 */

import { handledTo } from '@mendlog/core/extensions';
import { type Cursor, comparePlaces, passedTo, placeAt } from '@mendlog/transport/tail';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type ConsumerStore, consumerId, type Progress } from './consumer-store.ts';
import type { ConsumerPeers } from './peer-calls.ts';

/** Resolves to how far a partition may be trimmed, up to the given counter. */
export type TrimLimit = (counter: number) => Promise<number>;

export interface ConsumerLimitOptions
  extends Uses<'runtime' | 'store' | 'recovery' | 'placement' | 'catalog' | 'purger'> {
  readonly peers: ConsumerPeers;
  readonly stored: ConsumerStore;
}

interface Counters {
  readonly from: number;
  readonly to: number;
}

interface HandledQuery {
  readonly partition: string;
  readonly cursor: Cursor;
  readonly to: number;
}

/** How far below the partition's head the counter of a write in flight may be. */
const IN_FLIGHT_MAX = 10_000;

export class ConsumerLimit {
  readonly #options: ConsumerLimitOptions;

  constructor(options: ConsumerLimitOptions) {
    this.#options = options;
  }

  /** Returns the function that limits the trims of one retention pass to what the consumer has handled. */
  trimLimit(partition: string): TrimLimit {
    const { store, catalog, peers, purger } = this.#options;
    let proven = { to: 0, epoch: -1 };
    return async (counter) => {
      if (catalog.optionsOf(partition).waitFor === undefined) return counter;
      const from = store.trimmedTo(partition) + 1;
      const { epoch } = peers.view;
      if (counter > proven.to || epoch !== proven.epoch) {
        // Prove the replicas identical up to halfway to the head, so that one proof serves many pages of the pass, and
        // its fence refuses no write in flight.
        const to = counter + Math.floor(Math.max(0, store.head(partition) - counter - IN_FLIGHT_MAX) / 2);
        // @mutation hold-without-proof
        if (!(await purger.prove(partition, to))) return from - 1;
        proven = { to, epoch };
      }
      return await this.handledTo(partition, { from, to: counter });
    };
  }

  /**
   * Returns the highest counter in the range up to which the `waitFor` consumer has handled every record, or `from - 1`
   * if there is none. Unless the replicas are proven identical up to `to`, it is only an estimate. Rejects like a read.
   */
  async handledTo(partition: string, counters: Counters): Promise<number> {
    const { catalog, stored } = this.#options;
    const { waitFor } = catalog.optionsOf(partition);
    if (waitFor === undefined) return counters.to;
    const [consumer] = await stored.read([consumerId(partition, waitFor)]);
    const to = await this.#handledBy(consumer, partition, counters);
    return catalog.optionsOf(partition).waitFor === waitFor ? to : counters.from - 1;
  }

  /** Like handledTo(), but for all consumers of the partition too. */
  async handledByAllTo(partition: string, { from, to }: Counters): Promise<number> {
    const { stored } = this.#options;
    const ids = await stored.positionIds({
      prefix: consumerId(partition, ''),
      limit: Number.POSITIVE_INFINITY,
    });
    let handled = await this.handledTo(partition, { from, to });
    for (const consumer of ids.length === 0 ? [] : await stored.read(ids))
      if (consumer !== undefined) handled = await this.#handledBy(consumer, partition, { from, to: handled });
    return handled;
  }

  /** Returns how far a cursor has passed every record of this replica, or null if it has no place here. */
  async handledHere({ partition, cursor, to }: HandledQuery, caller?: RequestCaller): Promise<number | null> {
    const { runtime, store, recovery } = this.#options;
    recovery.expectInSync(partition, undefined);
    const end = placeAt(store.arrivalEnd());
    const place = cursor.places.find((one) => one.store === end.store && comparePlaces(one, end) <= 0);
    return place === undefined
      ? null
      : await runCooperatively(runtime, handledTo(store, { partition, place, to }), caller);
  }

  async #handledBy(
    consumer: Progress | undefined,
    partition: string,
    { from, to }: Counters,
  ): Promise<number> {
    const { peers, placement } = this.#options;
    const { epoch } = peers.view;
    const { cursor } = consumer ?? {};
    if (cursor === undefined) return from - 1;
    const query = { partition, cursor, to: Math.min(to, passedTo(cursor)) };
    // A consumer that has begun at the end, and has not read since, is owed nothing below its counter.
    if (cursor.places.length === 0 && consumer?.state !== undefined) return Math.max(from - 1, query.to);
    let handled = from - 1;
    for (const node of peers.nearestFirst(placement.replicaSet(partition))) {
      if (handled >= query.to || !peers.isAlive(node)) continue;
      const there = await (node === peers.self
        ? this.handledHere(query)
        : peers.connectionTo(node).call.peer.handledTo.query(query));
      // @mutation hold-ignores-late-records
      handled = Math.max(handled, there ?? 0);
      peers.view.expect(epoch);
    }
    return handled;
  }
}
