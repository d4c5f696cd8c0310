/**
 * Keeps retention from removing what a partition's `waitFor` consumer has not handled, and purges from removing a delete
 * that any of its consumers has not.
 *
 * A trim first needs a proof that all replicas are fenced at a counter (they refuse new writes up to it) and are
 * identical up to it. Each replica then holds every record up to that counter that was or will be acknowledged. So it
 * is enough to ask the replica that serves the consumer whether all those records arrived before the consumer's
 * committed position.
 */

import { handledRecords } from '@mendlog/core/extensions';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type ConsumerStore, consumerId, type Progress, READ_CONSUMERS_MAX } from './consumer-store.ts';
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
   * Estimates handledTo() by bisection, without proof that the replicas are identical. The estimate misses records that
   * arrived late, so it must not be used for a trim.
   */
  async estimateHandledTo(partition: string, { from, to }: Counters): Promise<number> {
    let [handled, unhandled] = [from - 1, to + 1];
    for (let probe = to; unhandled - handled > 1; probe = Math.floor((handled + unhandled) / 2))
      if ((await this.handledTo(partition, { from: probe, to: probe })) === probe) handled = probe;
      else unhandled = probe;
    return handled;
  }

  /**
   * Returns the highest counter in the range up to which the `waitFor` consumer has handled every record, or `from - 1`
   * if there is none. The replicas must be proven identical up to `to`. Rejects like a read.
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
    const ids = await stored.firstIds({ prefix: consumerId(partition, ''), limit: READ_CONSUMERS_MAX });
    let handledTo = await this.handledTo(partition, { from, to });
    for (const consumer of ids.length === 0 ? [] : await stored.read(ids))
      if (consumer !== undefined)
        handledTo = await this.#handledBy(consumer, partition, { from, to: handledTo });
    return handledTo;
  }

  async #handledBy(consumer: Progress | undefined, partition: string, counters: Counters): Promise<number> {
    const { runtime, store, peers, placement, recovery } = this.#options;
    const { epoch } = peers.view;
    const { from, to } = counters;
    let handled = { to: from - 1, mayContinue: true };
    if (consumer?.cursor === undefined) return handled.to;
    const { node, storeId, arrival, ordinal } = consumer.cursor;
    if (!placement.replicaSet(partition).includes(node)) return handled.to;
    while (handled.mayContinue && handled.to < to) {
      const request = { partition, place: { storeId, arrival, ordinal }, from: handled.to + 1, to };
      if (node === peers.self) recovery.expectInSync(partition, undefined);
      handled = await (node === peers.self
        ? runCooperatively(runtime, handledRecords(store, request))
        : peers.connectionTo(node).call.peer.handled.query(request));
      await runtime.nextIteration();
      peers.view.expect(epoch);
    }
    return handled.to;
  }
}
