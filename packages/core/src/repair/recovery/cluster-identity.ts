/**
 * The identity of a cluster is the set of stores that founded it. Any two majorities of the same stores intersect, so
 * founders need no agreement: identities that share a store belong to one cluster, and are merged on contact.
 */
import type { ClusterIdentity, UndoneWindow } from '../../ports/stored/recovery.ts';

/** What a node reports to its peers about the lineage of its store. */
export interface IdentityReport {
  /** The identity of the store's cluster. Undefined until the store has founded or joined one. */
  readonly identity?: ClusterIdentity | undefined;
  /** The short hash of the store's id. */
  readonly store: string;
  /** The cluster has never stored anything, so it has no data to lose. */
  readonly isBlank?: true | undefined;
  /**
   * How recent the store's data was when it started, or began to recover: the time of its backup or of its last change.
   * 0 if it was empty.
   */
  readonly stateMs?: number | undefined;
  /** The store was restored from a backup, and has not recovered yet. */
  readonly isRestored?: true | undefined;
}

export type ClusterRelation =
  | 'same'
  /** This node's cluster has never stored anything, so the node abandons it and joins the peer's. */
  | 'join'
  /** The peer's cluster has never stored anything, so the peer must join this node's. */
  | 'absorb'
  | 'foreign'
  /** One node's data is from a period that the other's cluster discarded when all of its nodes were restored. */
  | 'undone';

export const FOUNDERS_MAX = 1024;
export const UNDONE_MAX = 16;

export function clusterRelation(own: IdentityReport, peer: IdentityReport): ClusterRelation {
  if (isUndoneBy(own, peer) || isUndoneBy(peer, own)) return isRelated(own, peer) ? 'undone' : 'foreign';
  if (isRelated(own, peer) || (own.isBlank && peer.isBlank)) return 'same';
  if (own.isBlank) return 'join';
  // @mutation histories-merged
  return peer.isBlank ? 'absorb' : 'foreign';
}

export function mergeIdentities(own: ClusterIdentity, peer: ClusterIdentity): ClusterIdentity {
  // A shortcut for the usual case, since this runs for every heartbeat request and response.
  if (isSameIdentity(own, peer)) return own;
  const undone = new Map<number, UndoneWindow>();
  for (const window of [...own.undone, ...peer.undone]) {
    const known = undone.get(window.fromMs);
    undone.set(window.fromMs, known === undefined ? window : mergeWindows(known, window));
  }
  return {
    founders: [...new Set([...own.founders, ...peer.founders])].sort().slice(0, FOUNDERS_MAX),
    origin: own.origin === peer.origin ? own.origin : 'upgraded',
    undone: [...undone.values()].sort((a, b) => a.fromMs - b.fromMs).slice(-UNDONE_MAX),
  };
}

function mergeWindows(a: UndoneWindow, b: UndoneWindow): UndoneWindow {
  const times = [a, b].flatMap(({ completeToMs }) => completeToMs ?? []);
  const toMs = Math.max(a.toMs, b.toMs);
  return { fromMs: a.fromMs, toMs, ...(times.length > 0 && { completeToMs: Math.min(...times) }) };
}

export function isSameIdentity(a: ClusterIdentity, b: ClusterIdentity): boolean {
  return (
    a.origin === b.origin &&
    a.founders.length === b.founders.length &&
    a.founders.every((founder, i) => founder === b.founders[i]) &&
    a.undone.length === b.undone.length &&
    a.undone.every(({ fromMs, toMs, completeToMs }, i) => {
      const other = b.undone[i];
      return fromMs === other?.fromMs && toMs === other.toMs && completeToMs === other.completeToMs;
    })
  );
}

function isRelated(
  { identity: a, store: storeOfA }: IdentityReport,
  { identity: b, store: storeOfB }: IdentityReport,
): boolean {
  if (a === undefined || b === undefined) return true;
  if (a.founders.length > 0 && a.founders[0] === b.founders[0]) return true;
  const origins = [a.origin, b.origin];
  if (origins.includes('unknown') && !origins.includes('founded')) return true;
  const stores = new Set([...a.founders, storeOfA]);
  return [...b.founders, storeOfB].some((store) => stores.has(store));
}

/**
 * Whether the data of `restored` is from a period that `other` lists as undone. False if `restored` lists that period
 * too: it then took part in the restore, whatever the clocks say.
 */
function isUndoneBy(restored: IdentityReport, other: IdentityReport): boolean {
  const { stateMs = 0 } = restored;
  const hasUndone = ({ identity }: IdentityReport) =>
    identity?.undone.some(({ fromMs, toMs }) => fromMs < stateMs && stateMs < toMs) ?? false;
  return hasUndone(other) && !hasUndone(restored);
}
