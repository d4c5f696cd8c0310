/** Heartbeat checks that a store belongs to this cluster and was not rolled back. */

import { type Lineage, MendlogError } from '@mendlog/core';
import type {
  Heartbeat,
  HeartbeatRequest,
  HistoryFields,
  RunPosition,
} from '../../protocol/heartbeat-messages.js';
import { ClusterGuard, type ClusterGuardOptions } from './cluster-guard.js';
import { RollbackDetector, type RollbackDetectorOptions } from './rollback-detector.js';

interface HistoryChecksOptions extends Omit<ClusterGuardOptions, 'recover'> {
  /** The store has taken a new id. */
  readonly onRenewed: () => void;
}

/** Is told what heartbeats reveal about missing writes. */
export interface LossWitness extends Pick<RollbackDetectorOptions, 'onMissingWrites'> {
  onPeerState(peer: Pick<HeartbeatRequest, 'node' | 'votes' | 'cluster'>): void;
}

export class HistoryChecks {
  /** Set by the loss recorder, which starts later. */
  witness: LossWitness | undefined;
  readonly cluster: ClusterGuard;
  readonly rollback: RollbackDetector;
  readonly #lineage: Lineage;

  constructor(options: HistoryChecksOptions) {
    const { lineage, log, onRenewed } = options;
    const recover = (): void => {
      try {
        lineage.renew();
      } catch (error) {
        // Peers remember the new id, so the old one is recognised as rolled back after a restart.
        log.warn('the new store id could not be stored', { error });
      }
      this.cluster.beginRecovery();
      onRenewed();
    };
    this.#lineage = lineage;
    this.cluster = new ClusterGuard({ ...options, recover });
    this.rollback = new RollbackDetector({
      ...options,
      recover,
      onMissingWrites: (cause) => this.witness?.onMissingWrites(cause),
    });
  }

  /** The store's position in its current run, which acknowledgements carry. */
  get position(): RunPosition | undefined {
    return this.#lineage.position;
  }

  fieldsFor(nodeId: string | undefined): HistoryFields {
    return { cluster: this.cluster.claim, ...(nodeId !== undefined && this.rollback.fieldsFor(nodeId)) };
  }

  /**
   * Throws BAD_CONFIG, or UNAVAILABLE for a request that names no addressee and remembers another store, which may be
   * that of another node. If it is about this node, the response to this node's own heartbeat brings the same evidence,
   * and later requests pass.
   */
  onRequest(request: HeartbeatRequest, { mayBeMisdirected }: { readonly mayBeMisdirected: boolean }): void {
    this.cluster.admit(request, 'request');
    if (mayBeMisdirected && this.rollback.isRival(request.seen))
      throw new MendlogError('UNAVAILABLE', 'this heartbeat may be meant for another node');
    this.rollback.onRequest(request.node, request);
    this.witness?.onPeerState(request);
  }

  /** Throws BAD_CONFIG. */
  onResponse(heartbeat: Heartbeat): void {
    this.cluster.admit(heartbeat, 'response');
    this.rollback.onResponse(heartbeat.node, heartbeat);
    this.witness?.onPeerState(heartbeat);
  }
}
