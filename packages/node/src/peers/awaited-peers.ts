/**
 * The peers that are up, but are not yet connected in both directions with this node since its start. A restarted node
 * may have a new address, for which its peers' DNS caches still give the old one. A rolling update that stopped the
 * next node then would leave the others without a quorum.
 *
 * The wait ends once for each start. Otherwise the restart of one node would make the others look unready.
 */
import { isBroken, linkTo } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../common/log.ts';
import { isMajorityAlive, type Peers } from './peer-heartbeats.ts';

/** Twice the time for which Kubernetes caches a name. A link that is still down then is taken to be blocked. */
const PEER_WAIT_MS_MAX = 60_000;

export class AwaitedPeers {
  readonly #peers: Peers;
  readonly #runtime: Runtime;
  readonly #log: Log;
  /** When this node first reached a majority. Until then it cannot tell which peers are up. */
  #sinceMs: number | undefined;
  #hasEnded = false;

  constructor(peers: Peers, runtime: Runtime, log: Log) {
    this.#peers = peers;
    this.#runtime = runtime;
    this.#log = log;
    peers.onHeartbeat(() => this.#review());
    this.#review();
  }

  get status(): { awaitedPeers?: string[] } {
    const awaitedPeers = this.#review();
    return awaitedPeers.length > 0 ? { awaitedPeers } : {};
  }

  /** Returns the IDs of the awaited peers, and ends the wait if there are none or its time is up. */
  #review(): string[] {
    const peers = this.#peers;
    if (this.#hasEnded || peers.view.standing !== 'member' || !isMajorityAlive(peers, peers.voters))
      return [];
    const nowMs = this.#runtime.now();
    this.#sinceMs ??= nowMs;
    const awaited = peers.nodeIds.filter((nodeId) => nodeId !== peers.self && this.#isAwaited(nodeId));
    if (awaited.length > 0 && nowMs - this.#sinceMs < PEER_WAIT_MS_MAX) return awaited;
    this.#hasEnded = true;
    if (awaited.length > 0)
      this.#log.warn(
        'stopped waiting for connections with peers: check DNS and firewalls before you stop another node',
        { peers: awaited },
      );
    return [];
  }

  #isAwaited(nodeId: string): boolean {
    const peers = this.#peers;
    // A report alone may describe the link to this node's previous process.
    if (peers.isAlive(nodeId)) return !peers.hasCalled(nodeId) || !this.#reaches(nodeId, peers.self);
    return peers.nodeIds.some((witness) => this.#reaches(witness, nodeId));
  }

  #reaches(from: string, to: string): boolean {
    const report = this.#peers.fitness.conditionOf(from);
    return report !== undefined && !isBroken(linkTo(report, to));
  }
}
