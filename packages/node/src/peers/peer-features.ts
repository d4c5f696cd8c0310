/** Knows which features (protocol/features.ts) each peer has announced in its last heartbeat response. */
import { type CompleteStore, MendlogError } from '@mendlog/core';
import { announces, type Feature } from '../protocol/features.js';
import type { Heartbeat } from '../protocol/heartbeat-messages.js';

export class PeerFeatures {
  /** The IDs of the other members. */
  readonly #peerIds: () => readonly string[];
  readonly #heartbeats = new Map<string, Heartbeat>();

  constructor(peerIds: () => readonly string[]) {
    this.#peerIds = peerIds;
  }

  record(heartbeat: Heartbeat): void {
    this.#heartbeats.set(heartbeat.node, heartbeat);
  }

  /**
   * Whether a peer supports a feature. False until the peer has responded to a heartbeat, which every live peer has.
   */
  has(nodeId: string, feature: Feature): boolean {
    const heartbeat = this.#heartbeats.get(nodeId);
    return heartbeat !== undefined && announces(heartbeat, feature);
  }

  /** Whether any node is known to lack the feature. */
  isLacking(feature: Feature): boolean {
    return this.#peerIds().some((nodeId) => this.#heartbeats.has(nodeId) && !this.has(nodeId, feature));
  }

  /** Throws UNAVAILABLE unless every node is known to have the feature. */
  expect(feature: Feature, what: string): void {
    const missing = this.#peerIds().filter((nodeId) => !this.has(nodeId, feature));
    if (missing.length === 0) return;
    const why = `${what} needs every node to run this release, which is not known of ${missing.join(', ')}: start or upgrade them`;
    throw new MendlogError('UNAVAILABLE', why, { details: { missing } });
  }
}

/** Throws UNAVAILABLE unless every node can store erasers. A gateway has no store. */
export function expectErasers(features: PeerFeatures, store?: Pick<CompleteStore, 'storesErasers'>): void {
  features.expect('hasWipes', 'erasing');
  if (store?.storesErasers === false || features.isLacking('hasErasers'))
    throw new MendlogError(
      'UNAVAILABLE',
      'a node has a storage engine that cannot erase: it lacks storesErasers',
    );
}
