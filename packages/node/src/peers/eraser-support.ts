/** Knows which peers can store erasers, as their heartbeat responses say. A custom storage engine may not. */
import { MendlogError, type Store } from '@mendlog/core';
import type { Heartbeat } from '../protocol/heartbeat-messages.ts';

export class EraserSupport {
  /** The IDs of the other members. */
  readonly #peerIds: () => readonly string[];
  readonly #byNode = new Map<string, boolean>();

  constructor(peerIds: () => readonly string[]) {
    this.#peerIds = peerIds;
  }

  record({ node, hasErasers }: Pick<Heartbeat, 'node' | 'hasErasers'>): void {
    this.#byNode.set(node, hasErasers === true);
  }

  /** Throws UNAVAILABLE unless this node's store and every peer are known to store erasers. */
  expect(store: Pick<Store, 'storesErasers'>): void {
    const missing = this.#peerIds().filter((nodeId) => !this.#byNode.has(nodeId));
    if (missing.length > 0) {
      const why = `erasing needs every node to have responded since this one started, but ${missing.join(', ')} has not: start it`;
      throw new MendlogError('UNAVAILABLE', why, { details: { missing } });
    }
    if (!store.storesErasers || this.#peerIds().some((nodeId) => !this.#byNode.get(nodeId)))
      throw new MendlogError(
        'UNAVAILABLE',
        'a node has a storage engine that cannot erase: it lacks storesErasers',
      );
  }
}
