/** Gives up the calls that wait for an unfit peer, so that their callers repeat them on another node. */

import { type ClusterConditions, isBroken, linkTo } from '@mendlog/core/cluster';
import { canFailOver, majorityOf } from '@mendlog/core/quorum';
import type { Connection } from '@mendlog/transport/connection';
import { needsOnlyMajority } from '../protocol/call-routing.js';

export interface BypassOptions {
  readonly self: string;
  readonly voters: () => readonly string[];
  /** The cluster's default. */
  readonly replicationFactor: () => number;
}

interface Peer {
  readonly id: string;
  readonly connection: Pick<Connection<object>, 'abandon'>;
}

/** Each completes an error message that begins with the peer's address. */
const CAUSES = {
  silent: 'has stopped responding',
  slow: 'is behind a slow link',
  stuck: 'cannot reach a quorum in time',
  stalled: 'has a stalled disk or a full thread pool',
} as const;
type Cause = keyof typeof CAUSES;

export class Bypass {
  readonly #options: BypassOptions;
  readonly #cluster: ClusterConditions;
  readonly #causes = new WeakMap<Peer, { readonly cause: Cause; readonly brokenLinks: number }>();

  constructor(options: BypassOptions, cluster: ClusterConditions) {
    this.#options = options;
    this.#cluster = cluster;
  }

  has(peer: Peer): boolean {
    return this.#causes.has(peer);
  }

  /** The node lacks a prompt quorum for all or some of its partitions. */
  isStuck(nodeId: string): boolean {
    const [voters, report] = [this.#options.voters(), this.#cluster.conditionOf(nodeId)];
    const states = voters.map((other) => linkTo(report, other)?.state ?? 'up');
    const count = (wanted: string): number => states.filter((state) => state === wanted).length;
    return count('up') < majorityOf(voters) || 2 * count('slow') > this.#options.replicationFactor();
  }

  /** Acts once for each cause, and only if other nodes are left to take the calls. */
  review(peer: Peer): void {
    const { id, connection } = peer;
    const cause = this.#cluster.isAlive(id) ? this.#causeOf(id) : undefined;
    if (cause === undefined) this.#causes.delete(peer);
    // A stuck node gets the calls of the partitions for which it still has a quorum, until it loses those links too.
    const brokenLinks =
      cause === 'stuck' ? (this.#cluster.conditionOf(id)?.links.filter(isBroken).length ?? 0) : 0;
    const last = this.#causes.get(peer);
    if (cause === undefined || (cause === last?.cause && brokenLinks <= last.brokenLinks)) return;
    const voters = this.#options.voters();
    if (voters.filter((nodeId) => this.#causeOf(nodeId) === undefined).length < majorityOf(voters)) return;
    // With fewer replicas, the quorums of most partitions need it, and a slow response is better than none.
    if (this.#options.replicationFactor() < 3 && (cause === 'slow' || cause === 'stuck')) return;
    this.#causes.set(peer, { cause, brokenLinks });
    // A coordinator completes its writes without its own disk.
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
