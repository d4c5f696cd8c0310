/**
 * Finds the positions that name a store which no longer holds their partition. A pattern's consumer renews those with a
 * turn, even if the partition is idle. Once none of its stores is left, a position cannot show retention what is handled.
 */
import { storeTag } from '@mendlog/transport/tail';
import type { Uses } from '../../replica/extension-host.ts';
import type { Progress } from './consumer-store.ts';
import type { ConsumerPeers } from './peer-calls.ts';

interface StoresParts extends Uses<'store' | 'placement'> {
  readonly peers: ConsumerPeers;
}

export class ReplicaStores {
  readonly #parts: StoresParts;
  readonly #tags = new Map<string, number>();

  constructor(parts: StoresParts) {
    this.#parts = parts;
    parts.peers.onHeartbeat((node, { storeId }) => this.#tags.set(node, storeTag(storeId)));
  }

  /** The membership's epoch, at whose change partitions may have moved. */
  get epoch(): number {
    return this.#parts.peers.view.epoch;
  }

  /** False while a replica's store is unknown. */
  hasMoved(partition: string, found: Progress | undefined): boolean {
    const { store, placement, peers } = this.#parts;
    const tags = placement
      .oldReplicas(partition)
      .map((node) => (node === peers.self ? storeTag(store.storeId) : this.#tags.get(node)));
    const places = found?.cursor?.places ?? [];
    return !tags.includes(undefined) && places.some((place) => !tags.includes(place.store));
  }
}
