/**
 * What partitions are placed by, and which change of it leaves every acknowledged record where reads look for it.
 *
 * Nothing moves records when the list of nodes or the factor changes: nodes cannot join and leave properly yet. One node may
 * go and one may come all the same, as long as every node holds every partition, before and after:
 *
 *   - What a majority has acknowledged is still on one of those that stay, and a new node has compared itself with all
 *     of them before it votes.
 *   - While some nodes have the old list and others the new one, any majority of the one shares a node with any of the
 *     other, since the node that went is not there.
 *
 * Where nodes hold some of the partitions only, a change makes one a replica that has been voting all along and has none
 * of the partition's records. Stores that are all new, as those that a backup was restored to, are without this trouble: it
 * is enough that of each majority one node is still a replica.
 */
import { majorityOf } from './consistency.js';

export interface ClusterLayout {
  /** Ids, in any order. */
  readonly nodes: readonly string[];
  /** Of partitions that were not given another one. */
  readonly replicationFactor: number;
}

/** What a store remembers of its layout. */
export interface KnownLayout extends ClusterLayout {
  /** Nodes that were exchanged for others. Their folders miss what was written since, and would vote all the same. */
  readonly former?: readonly string[];
  /** The layout that the node was last started with, if it is another one. Newer partitions were placed by it. */
  readonly running?: ClusterLayout | undefined;
}

/** `none`: every partition keeps its replicas. */
export type LayoutChange = 'none' | 'safe' | 'unsafe';

export interface LayoutFacts {
  /** The factors of partitions that were given one. */
  readonly ownFactors?: Iterable<number>;
  /** The store does not vote yet: it compares itself with the other replicas first. */
  readonly isNew?: boolean;
}

/** Where it is `unsafe`, acknowledged records may not be found. */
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
    // So many of a partition's replicas are none any more, at most.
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
 * Whether the former layout can be forgotten once all nodes of the new one vote: then a majority of them holds each record
 * again. Where a node has only gone, fewer may.
 */
export function isMadeGood(before: ClusterLayout, after: ClusterLayout): boolean {
  return after.nodes.length >= before.nodes.length;
}

const FORMER_MAX = 1000;

/** What is to be remembered once the former layout can be forgotten. */
export function layoutAfter(before: KnownLayout, after: ClusterLayout): KnownLayout {
  const gone = before.nodes.filter((id) => !after.nodes.includes(id));
  return { ...after, former: [...(before.former ?? []), ...gone].slice(-FORMER_MAX) };
}

export function layoutText({ nodes, replicationFactor }: ClusterLayout): string {
  return `${[...nodes].sort().join(', ')} with replication.factor ${replicationFactor}`;
}
