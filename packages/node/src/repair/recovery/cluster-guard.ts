/** Stores the cluster identity (core's cluster-identity.ts) and rejects foreign peers. */

import { createHash } from 'node:crypto';
import { type Lineage, MendlogError } from '@mendlog/core';
import {
  type ClusterIdentity,
  type ClusterRelation,
  clusterRelation,
  FOUNDERS_MAX,
  type IdentityReport,
  isSameIdentity,
  mergeIdentities,
  type VoteNote,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import { newestRecordMs } from '../../peers/newest-record.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { HeartbeatRequest } from '../../protocol/heartbeat-messages.ts';

export interface ClusterGuardOptions extends CommonParts<'runtime' | 'log' | 'store'> {
  readonly lineage: Lineage;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'isAlive' | 'beatAll'>;
  /** The origin of the versions that this process assigns. */
  readonly incarnation: string;
  readonly isInSync: () => boolean;
  /** The catalog is empty and no write is in flight. */
  readonly isUnused: () => boolean;
  /** Makes the store recover like a lost disk. */
  readonly recover: () => void;
}

type PeerIdentity = Pick<HeartbeatRequest, 'node' | 'votes' | 'cluster'>;

export class ClusterGuard {
  readonly #options: ClusterGuardOptions;
  /** The last identity of each admitted peer. */
  readonly #identities = new Map<string, PeerIdentity>();
  /** How recent the store's data was when it started or began to recover. Reported as IdentityReport.stateMs. */
  #stateMs: number | undefined;
  /** The cached hash of the store ID, which every heartbeat needs several times. */
  #hashed: { readonly storeId: string; readonly hash: string } | undefined;
  #hasUndone = false;

  constructor(options: ClusterGuardOptions) {
    const { store, lineage } = options;
    this.#options = options;
    if (!lineage.hasData) {
      // Peers that hold no partition must learn at once that their cluster is no longer blank.
      const stop = store.onArrival(() => {
        stop();
        options.peers.beatAll();
      });
    }
    const marker = store.voteNote();
    const isInSync = marker?.storeId === store.storeId;
    if (isInSync) this.#stateMs = this.#timeOfState();
    else this.beginRecovery();
    if (lineage.cluster === undefined && marker !== undefined && marker.storeId !== '')
      this.#persist(identityOf(marker, isInSync ? 'upgraded' : 'unknown'));
  }

  beginRecovery(): void {
    this.#stateMs = this.#timeOfState();
    this.#hasUndone = false;
    this.#options.lineage.addRecoveryOrigin(this.#options.incarnation);
  }

  /** Whether the store has joined a cluster that others founded, in which case it must not found another one. */
  get hasJoined(): boolean {
    const { cluster, storeId } = this.#options.lineage;
    return cluster !== undefined && !cluster.founders.includes(storeHash(storeId));
  }

  get identity(): IdentityReport {
    const { lineage, isInSync, isUnused } = this.#options;
    const isBlank = !lineage.hasData && isUnused() && (isInSync() || !this.hasJoined);
    const { storeId } = lineage;
    if (this.#hashed?.storeId !== storeId) this.#hashed = { storeId, hash: storeHash(storeId) };
    return {
      identity: lineage.cluster,
      store: this.#hashed.hash,
      ...(isBlank && { isBlank }),
      ...(lineage.backupMs !== undefined && { isRestored: true }),
      ...(this.#stateMs !== undefined && { stateMs: this.#stateMs }),
    };
  }

  /**
   * Checks that a peer's heartbeat is from this cluster, and merges its identity. Throws BAD_CONFIG if it is not.
   * Returns false for a request from a peer that must abandon its empty cluster for this one. Such a request is not
   * refused, so that the peer can read this node's identity in the response.
   */
  admit(peer: PeerIdentity, as: 'request' | 'response'): boolean {
    const { lineage, peers, log, recover } = this.#options;
    const relation = peer.cluster === undefined ? 'same' : clusterRelation(this.identity, peer.cluster);
    if (relation === 'absorb' && as === 'request') return false;
    const identity = peer.cluster?.identity;
    if (relation === 'join' && identity !== undefined) {
      log.warn('this node had formed an empty cluster, and joins the existing cluster of a peer', {
        peer: peer.node,
      });
      recover();
      this.#persist(identity);
    } else if (relation !== 'same') {
      this.#identities.delete(peer.node);
      throw as === 'request'
        ? clusterMismatch(peer.node, peers.self, relation)
        : clusterMismatch(peers.self, peer.node, relation);
    } else if (identity !== undefined) this.#persist(mergeIdentities(lineage.cluster ?? identity, identity));
    if (peer.votes && peer.cluster?.isBlank !== true) lineage.markHasData();
    if (!peers.nodeIds.includes(peer.node)) return true;
    this.#identities.set(peer.node, peer);
    this.#noteFullRestore(peer.node);
    return true;
  }

  /**
   * Saves the cluster's identity and ends the recovery. Call just before the store is first in sync, whether it has
   * founded a cluster, joined one or recovered.
   */
  inSync(marker: VoteNote): void {
    this.#noteFullRestore(this.#options.peers.self);
    const { lineage } = this.#options;
    const { cluster = identityOf(marker, this.#hasOlderPeer ? 'upgraded' : 'founded') } = lineage;
    this.#persist(cluster.origin === 'unknown' ? { ...cluster, origin: 'upgraded' } : cluster);
    lineage.endRecovery();
    this.#stateMs = undefined;
  }

  get #hasOlderPeer(): boolean {
    return [...this.#identities.values()].some(({ cluster }) => cluster === undefined);
  }

  #timeOfState(): number {
    const { lineage, store } = this.#options;
    return lineage.backupMs ?? Math.max(lineage.partitionChangedMs, newestRecordMs(store) ?? 0);
  }

  /**
   * Detects a restore of the whole cluster. If all nodes are recovering at once, everything after the newest of their
   * states is undone.
   */
  #noteFullRestore(admitted: string): void {
    const { lineage, peers } = this.#options;
    const { cluster } = lineage;
    if (this.#hasUndone || this.#stateMs === undefined || cluster === undefined) return;
    const recovering = [...this.#identities.values()].filter(
      ({ node, votes }) => !votes && (node === admitted || peers.isAlive(node)),
    );
    const times = [this.#stateMs, ...recovering.flatMap((peer) => peer.cluster?.stateMs ?? [])];
    const fromMs = Math.max(...times);
    if (times.length < peers.nodeIds.length || fromMs === 0 || this.#options.isInSync()) return;
    const [, completeToMs = fromMs] = times.sort((a, b) => a - b);
    const undone = [{ fromMs, toMs: this.#options.runtime.wallMs(), completeToMs }];
    this.#persist(mergeIdentities(cluster, { ...cluster, undone }));
    this.#hasUndone = true;
  }

  #persist(identity: ClusterIdentity): void {
    const { lineage, log } = this.#options;
    if (lineage.cluster !== undefined && isSameIdentity(identity, lineage.cluster)) return;
    try {
      lineage.putCluster(identity);
    } catch (error) {
      log.warn('the identity of the cluster could not be stored', { error });
    }
  }
}

function identityOf({ storeId, known }: VoteNote, origin: ClusterIdentity['origin']): ClusterIdentity {
  const founders = [storeId, ...Object.values(known)].map(storeHash).sort().slice(0, FOUNDERS_MAX);
  return { founders, origin, undone: [] };
}

export function storeHash(storeId: string): string {
  return createHash('sha256').update(storeId).digest('base64url').slice(0, 12);
}

export function clusterMismatch(node: string, peer: string, relation: ClusterRelation): MendlogError {
  const problem =
    relation === 'undone'
      ? `one of ${node} and ${peer} has a snapshot or backup that is newer than the state which the whole cluster was restored to`
      : `the data directories of ${node} and ${peer} belong to different clusters`;
  return new MendlogError(
    'BAD_CONFIG',
    `${problem}, and merging them would lose records. On the node that differs from the majority, move the directory aside, start with an ` +
      'empty one, and bring the records in with "mendlog export" and "mendlog import --into" (docs/recovery.md)',
    { details: { refused: 'cluster' } },
  );
}
