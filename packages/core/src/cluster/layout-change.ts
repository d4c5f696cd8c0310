/**
 * The inputs to partition placement, and which changes to them keep acknowledged records readable.
 *
 * Unlike a move (membership/membership.ts), editing the peer list or the replication factor copies no
 * records. One node may still be removed and one added, if every node holds every partition before and after:
 *
 *   - Anything a majority acknowledged is still on a remaining node, and a new node syncs with all of them
 *     before it counts toward quorums.
 *   - While nodes disagree about the list, any old majority intersects any new majority, because the removed
 *     node is down.
 *
 * If nodes hold only some partitions, a change can make an in-sync node the replica of a partition for which
 * it has no records. This cannot happen when all stores are new, as after a restore from backup: then it is
 * enough that one node of every old majority is still a replica.
 */
import type { ClusterLayout, KnownLayout } from '../ports/stored/membership.ts';
import { majorityOf } from '../quorum/consistency-levels.ts';

/**
 * The effect of a layout change: `none` if every partition keeps its replicas, `safe` if replicas change but
 * acknowledged records stay readable, and `unsafe` if reads may miss them.
 */
export type LayoutChange = 'none' | 'safe' | 'unsafe';

export interface LayoutFacts {
  /** The replication factors of partitions that have their own. */
  readonly ownFactors?: Iterable<number>;
  /** The store is still recovering, so it syncs with the other replicas before it counts. */
  readonly isNew?: boolean;
}

/** Classifies the change from one layout to another. After an `unsafe` one, reads may miss acknowledged records. */
export function layoutChange(
  before: KnownLayout,
  after: ClusterLayout,
  { ownFactors = [], isNew = false }: LayoutFacts = {},
): LayoutChange {
  const [old, now] = [new Set(before.nodes), new Set(after.nodes)];
  const gone = before.nodes.filter((id) => !now.has(id)).length;
  const fresh = after.nodes.filter((id) => !old.has(id)).length;
  const isOneNode = gone <= 1 && fresh <= 1 && gone < before.nodes.length;
  if (!isNew && before.former?.some((id) => now.has(id))) return 'unsafe';
  const own = [...ownFactors].map((factor) => [factor, factor] as const);

  let change: LayoutChange = 'none';
  for (const [factorBefore, factorAfter] of [[before.replicationFactor, after.replicationFactor], ...own]) {
    const replicasBefore = Math.min(factorBefore, before.nodes.length);
    const replicas = Math.min(factorAfter, after.nodes.length);
    if (gone + fresh === 0 && replicas === replicasBefore) continue;
    const allHoldAll = replicasBefore === before.nodes.length && replicas === after.nodes.length;
    // The most replicas that a partition can lose.
    const lost = Math.max(
      Math.min(gone, replicasBefore),
      replicasBefore - replicas + Math.min(fresh, replicas),
    );
    const isSafe = isNew ? allHoldAll || lost < majorityOf(replicasBefore) : allHoldAll && isOneNode;
    if (!isSafe) return 'unsafe';
    change = 'safe';
  }
  return change;
}

/**
 * Whether the previous layout can be forgotten once all nodes of the new one are in sync, because a majority
 * holds each record again. That is not guaranteed if a node was only removed.
 */
export function canForgetLayout(before: ClusterLayout, after: ClusterLayout): boolean {
  return after.nodes.length >= before.nodes.length;
}

const FORMER_MAX = 1000;

/** The layout to record once the previous one can be forgotten. */
export function layoutAfter(before: KnownLayout, after: ClusterLayout): KnownLayout {
  const gone = before.nodes.filter((id) => !after.nodes.includes(id));
  return { ...after, former: [...(before.former ?? []), ...gone].slice(-FORMER_MAX) };
}

export function layoutText({ nodes, replicationFactor }: ClusterLayout): string {
  return `${[...nodes].sort().join(', ')} with replication.factor ${replicationFactor}`;
}
