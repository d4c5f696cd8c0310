/** Abandons the repeatable calls to a live but unhealthy peer, so that their callers retry them on another node. */

import { type ClusterFitness, isBroken, linkTo } from '@mendlog/core/cluster';
import { canFailOver, majorityOf } from '@mendlog/core/quorum';
import type { Connection } from '@mendlog/transport/connection';
import { needsOnlyMajority } from '../protocol/call-routing.ts';

export interface BypassOptions {
  readonly self: string;
  readonly voters: () => readonly string[];
  /** Returns the cluster's default replication factor. */
  readonly replicationFactor: () => number;
}

interface Peer {
  readonly id: string;
  readonly connection: Pick<Connection<object>, 'abandon'>;
}

/** The reasons for bypassing a peer. Each text completes an error message that begins with the peer's address. */
const CAUSES = {
  silent: 'has stopped responding',
  slow: 'is behind a slow link',
  stuck: 'cannot reach a quorum in time',
  stalled: 'has a stalled disk or a full thread pool',
} as const;
type Cause = keyof typeof CAUSES;

export class Bypass {
  readonly #options: BypassOptions;
  readonly #cluster: ClusterFitness;
  readonly #causes = new WeakMap<Peer, { readonly cause: Cause; readonly brokenLinks: number }>();

  constructor(options: BypassOptions, cluster: ClusterFitness) {
    this.#options = options;
    this.#cluster = cluster;
  }

  has(peer: Peer): boolean {
    return this.#causes.has(peer);
  }

  /** Whether a node's links are too broken or slow for it to reach a quorum in time, for some or all partitions. */
  isStuck(nodeId: string): boolean {
    const [voters, report] = [this.#options.voters(), this.#cluster.conditionOf(nodeId)];
    const states = voters.map((other) => linkTo(report, other)?.state ?? 'up');
    const count = (wanted: string): number => states.filter((state) => state === wanted).length;
    return count('up') < majorityOf(voters) || 2 * count('slow') > this.#options.replicationFactor();
  }

  /**
   * Checks a peer's condition, and abandons its pending calls if it has become unhealthy. This happens once for each
   * cause, and only if a majority of the nodes is healthy and can take the calls.
   */
  review(peer: Peer): void {
    const { id, connection } = peer;
    const cause = this.#cluster.isAlive(id) ? this.#causeOf(id) : undefined;
    if (cause === undefined) this.#causes.delete(peer);
    // A stuck node still gets calls for the partitions in which it has a quorum, so abandon its calls again whenever it
    // loses another link.
    const brokenLinks =
      cause === 'stuck' ? (this.#cluster.conditionOf(id)?.links.filter(isBroken).length ?? 0) : 0;
    const last = this.#causes.get(peer);
    if (cause === undefined || (cause === last?.cause && brokenLinks <= last.brokenLinks)) return;
    const voters = this.#options.voters();
    if (voters.filter((nodeId) => this.#causeOf(nodeId) === undefined).length < majorityOf(voters)) return;
    // With fewer than three replicas, most quorums need this peer, and a slow response is better than none.
    if (this.#options.replicationFactor() < 3 && (cause === 'slow' || cause === 'stuck')) return;
    this.#causes.set(peer, { cause, brokenLinks });
    // Calls to a peer with a stalled disk can stay: a coordinator completes its writes without its own disk.
    if (cause !== 'stalled') connection.abandon(canFailOver, CAUSES[cause]);
    if (cause === 'silent' || this.#cluster.conditionOf(id)?.disk === 'stalled')
      connection.abandon(needsOnlyMajority, CAUSES[cause]);
  }

  #causeOf(nodeId: string): Cause | undefined {
    const link = linkTo(this.#cluster.conditionOf(this.#options.self), nodeId);
    if (isBroken(link)) return 'silent';
    if (link?.state === 'slow') return 'slow';
    if (this.isStuck(nodeId)) return 'stuck';
    return this.#cluster.conditionOf(nodeId)?.disk === 'stalled' ? 'stalled' : undefined;
  }
}
