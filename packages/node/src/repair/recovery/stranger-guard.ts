/**
 * Keeps the heartbeats of a stranger (a node of another cluster) from having any effect. They arrive when this node has
 * taken over the address of a member of that cluster, and may even carry the ID of one of this node's peers.
 *
 * Identities tell clusters apart, but an empty node has none, and a cluster without data gives up its own. So a sender
 * with an unrelated identity counts only if this node's own options lead to it.
 */
import { MendlogError } from '@mendlog/core';
import { type Membership, membersOf } from '@mendlog/core/cluster';
import { type ClusterIdentity, clusterRelation, type IdentityReport } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Heartbeat, HeartbeatRequest } from '../../protocol/heartbeat-messages.ts';
import { type ClusterGuard, clusterMismatch } from './cluster-guard.ts';

export interface StrangerGuardOptions extends CommonParts<'peers' | 'view' | 'store'> {
  readonly cluster: Pick<ClusterGuard, 'identity'>;
  readonly isInSync: () => boolean;
  /** What the members in `join` responded when this node started. */
  readonly seedMembers?: readonly Heartbeat[] | undefined;
}

const PROBE_TIMEOUT_MS = 1500;

export class StrangerGuard {
  readonly #options: StrangerGuardOptions;

  constructor(options: StrangerGuardOptions) {
    this.#options = options;
  }

  /** Whether a node belongs to a cluster, and nothing shows that it is this node's. */
  #isUnrelated(theirs: IdentityReport | undefined): theirs is IdentityReport & { identity: ClusterIdentity } {
    const own = this.#options.cluster.identity;
    // A custom store keeps no identity, even when it is in sync.
    if (own.identity === undefined && this.#options.isInSync()) return false;
    return theirs?.identity !== undefined && !isRelated(own, theirs);
  }

  /** Returns the error for a response whose sender belongs to another cluster than this node. */
  errorOf({ node, cluster: theirs }: Heartbeat): MendlogError | undefined {
    const { peers, cluster } = this.#options;
    const isStranger = cluster.identity.identity !== undefined && this.#isUnrelated(theirs);
    return isStranger ? strangerError(node, peers.urlOf(node)) : undefined;
  }

  /**
   * Checks the sender of a heartbeat, which carries `membership` if the sender is in another epoch. Rejects with
   * BAD_CONFIG for a stranger, and with UNAVAILABLE if that cannot be told yet.
   */
  async expectOwn(
    { node, process, cluster: theirs }: HeartbeatRequest,
    membership?: Membership,
  ): Promise<void> {
    const { peers, view, cluster } = this.#options;
    // @mutation stranger-believed
    if (!this.#isUnrelated(theirs) || view.standing === 'removed') return;
    if (view.standing === 'waiting' || node === peers.self || !peers.nodeIds.includes(node)) {
      if (this.#mayBelongTo(theirs, membership)) return;
      throw strangerError(peers.self, peers.urlOf(peers.self));
    }
    const found = await peers.processAt(node, PROBE_TIMEOUT_MS);
    if (found === process) return;
    if (found !== undefined) throw strangerError(peers.self, peers.urlOf(peers.self));
    if (clusterRelation(cluster.identity, theirs) === 'foreign')
      throw clusterMismatch(node, peers.self, 'foreign');
    throw new MendlogError(
      'UNAVAILABLE',
      `${peers.self} has not reached ${node} at ${peers.urlOf(node)} yet`,
    );
  }

  /** Whether this node may be a member of a cluster whose sender it does not know, as after it has lost its disk. */
  #mayBelongTo(
    theirs: IdentityReport & { identity: ClusterIdentity },
    membership: Membership | undefined,
  ): boolean {
    const { peers, view, store, cluster, seedMembers = [] } = this.#options;
    if (view.standing === 'waiting')
      return (
        seedMembers.length === 0 ||
        seedMembers.some((seed) => seed.cluster === undefined || isRelated(seed.cluster, theirs)) ||
        membership?.move?.stores.includes(store.storeId) === true
      );
    if (membership === undefined || view.epoch > 0) return false;
    const members = membersOf(membership);
    // A single node without `join` can only be the first node of a cluster that has grown.
    if (peers.nodeIds.length === 1) {
      const { founders, origin } = theirs.identity;
      const isFirst = members.some(({ id, joined }) => id === peers.self && joined === 0);
      return isFirst && (founders.length === 1 || origin !== 'founded');
    }
    // Founders that have all lost their disks have founded a second cluster at their old addresses.
    const isListed = members.some(
      ({ id, url }) => id !== peers.self && peers.nodeIds.includes(id) && url === peers.urlOf(id),
    );
    return cluster.identity.identity === undefined || isListed;
  }
}

function strangerError(nodeId: string, url: string): MendlogError {
  const why = `the node ${nodeId} at ${url} belongs to another cluster: give it an address that no member of this one uses`;
  return new MendlogError('BAD_CONFIG', why, { details: { refused: 'cluster' } });
}

/** Whether two stores are known to be of one cluster, whether or not it has data. */
function isRelated(own: IdentityReport, theirs: IdentityReport): boolean {
  if (own.identity === undefined) return theirs.identity?.founders.includes(own.store) === true;
  return clusterRelation({ ...own, isBlank: undefined }, { ...theirs, isBlank: undefined }) !== 'foreign';
}
