/** Knows what the release of each peer supports, for features that a single older node would defeat. */
import { MendlogError } from '@mendlog/core';
import type { Heartbeat } from '../protocol/heartbeat.js';
import type { Peers } from './peers.js';

const FEATURES = [
  'hasConsumers',
  'hasRestrictions',
  'hasQueries',
  'hasRules',
] as const satisfies readonly (keyof Heartbeat)[];
type Feature = (typeof FEATURES)[number];

export class PeerFeatures {
  readonly #peers: Peers;
  readonly #known = new Map<string, readonly Feature[]>();

  constructor(peers: Peers) {
    this.#peers = peers;
    peers.onHeartbeat((nodeId, heartbeat) =>
      this.#known.set(
        nodeId,
        FEATURES.filter((feature) => heartbeat[feature]),
      ),
    );
  }

  /** Whether any node is known to lack the feature. */
  isLacking(feature: Feature): boolean {
    return this.#peers.nodeIds.some((nodeId) => this.#known.get(nodeId)?.includes(feature) === false);
  }

  /** Throws UNAVAILABLE unless every node is known to have the feature. */
  expect(feature: Feature, what: string): void {
    const { nodeIds, self } = this.#peers;
    const missing = nodeIds.filter(
      (nodeId) => nodeId !== self && !this.#known.get(nodeId)?.includes(feature),
    );
    if (missing.length === 0) return;
    const why = `${what} needs every node to run this release, which is not known of ${missing.join(', ')}: start or upgrade them`;
    throw new MendlogError('UNAVAILABLE', why, { details: { missing } });
  }
}
