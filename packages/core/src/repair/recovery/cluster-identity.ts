/**
 * The identity of a cluster is the set of stores that founded it. Any two majorities of the same stores intersect, so
 * founders need no agreement: identities that share a store belong to one cluster, and are merged on contact.
 */
import type { TimeWindow } from '../../ports/store.js';

export interface ClusterIdentity {
  /** Short hashes of store ids, sorted. */
  readonly founders: readonly string[];
  /**
   * `upgraded`: the cluster is older than identities, and its founders are the stores that it had at the upgrade.
   * `unknown`: from a backup that is older than identities. All its stores may have been replaced before the upgrade.
   */
  readonly origin: 'founded' | 'upgraded' | 'unknown';
  /** Periods that a restore of all nodes has undone. Their counters have been reused since. */
  readonly undone: readonly TimeWindow[];
}

/** What a node reports to its peers about the history of its store. */
export interface ClusterClaim {
  /** Missing until the store has founded or joined a cluster. */
  readonly identity?: ClusterIdentity | undefined;
  /** The short hash of the store's id. */
  readonly store: string;
  /** The cluster has never stored anything, so it has no history to lose. */
  readonly isBlank?: true | undefined;
  /** The time of the state that the store started, or began to recover, with; 0 if it was empty. */
  readonly stateMs?: number | undefined;
  /** The store was restored from a backup, and has not recovered yet. */
  readonly isRestored?: true | undefined;
}

export type ClusterRelation =
  | 'same'
  /** This node's blank cluster gives way to the peer's. */
  | 'join'
  /** The peer's blank cluster gives way to this node's. */
  | 'absorb'
  | 'foreign'
  /** One of the two was restored from a period that the other has undone. */
  | 'undone';

export const FOUNDERS_MAX = 1024;
export const UNDONE_MAX = 16;

export function clusterRelation(own: ClusterClaim, peer: ClusterClaim): ClusterRelation {
  if (isUndoneBy(own, peer) || isUndoneBy(peer, own)) return isRelated(own, peer) ? 'undone' : 'foreign';
  if (isRelated(own, peer) || (own.isBlank && peer.isBlank)) return 'same';
  if (own.isBlank) return 'join';
  // @mutation histories-merged
  return peer.isBlank ? 'absorb' : 'foreign';
}

export function mergeIdentities(own: ClusterIdentity, peer: ClusterIdentity): ClusterIdentity {
  // Every heartbeat comes here, in both directions.
  if (isSameIdentity(own, peer)) return own;
  const undone = new Map<number, number>();
  for (const { fromMs, toMs } of [...own.undone, ...peer.undone])
    undone.set(fromMs, Math.max(toMs, undone.get(fromMs) ?? 0));
  return {
    founders: [...new Set([...own.founders, ...peer.founders])].sort().slice(0, FOUNDERS_MAX),
    origin: own.origin === peer.origin ? own.origin : 'upgraded',
    undone: [...undone]
      .sort(([a], [b]) => a - b)
      .slice(-UNDONE_MAX)
      .map(([fromMs, toMs]) => ({ fromMs, toMs })),
  };
}

export function isSameIdentity(a: ClusterIdentity, b: ClusterIdentity): boolean {
  return (
    a.origin === b.origin &&
    a.founders.length === b.founders.length &&
    a.founders.every((founder, i) => founder === b.founders[i]) &&
    a.undone.length === b.undone.length &&
    a.undone.every(({ fromMs, toMs }, i) => fromMs === b.undone[i]?.fromMs && toMs === b.undone[i].toMs)
  );
}

function isRelated(
  { identity: a, store: storeOfA }: ClusterClaim,
  { identity: b, store: storeOfB }: ClusterClaim,
): boolean {
  if (a === undefined || b === undefined) return true;
  if (a.founders.length > 0 && a.founders[0] === b.founders[0]) return true;
  const origins = [a.origin, b.origin];
  if (origins.includes('unknown') && !origins.includes('founded')) return true;
  const stores = new Set([...a.founders, storeOfA]);
  return [...b.founders, storeOfB].some((store) => stores.has(store));
}

/**
 * Whether a store was restored from a period that the other has undone. A store that knows of the period has lived
 * through the restore, whatever the clocks say.
 */
function isUndoneBy(restored: ClusterClaim, other: ClusterClaim): boolean {
  const { stateMs = 0 } = restored;
  const hasUndone = ({ identity }: ClusterClaim) =>
    identity?.undone.some(({ fromMs, toMs }) => fromMs < stateMs && stateMs < toMs) ?? false;
  return hasUndone(other) && !hasUndone(restored);
}
