/** Heartbeat checks that a store belongs to this cluster and was not rolled back. */

import type { Heartbeat, HeartbeatRequest, LineageFields } from '../../protocol/heartbeat-messages.ts';
import { ClusterGuard, type ClusterGuardOptions } from './cluster-guard.ts';
import { RollbackDetector, type RollbackDetectorOptions } from './rollback-detector.ts';
import { StrangerGuard, type StrangerGuardOptions } from './stranger-guard.ts';

interface LineageChecksOptions
  extends Omit<ClusterGuardOptions, 'recover' | 'peers'>,
    Omit<StrangerGuardOptions, 'cluster'> {
  /** Called when the store has taken a new ID, and so must recover. */
  readonly onRenewed: () => void;
}

/** Receives the evidence of missing writes that heartbeats reveal. */
export interface LossWitness extends Pick<RollbackDetectorOptions, 'onMissingWrites'> {
  onPeerState(peer: Pick<HeartbeatRequest, 'node' | 'votes' | 'cluster'>): void;
}

export class LineageChecks {
  /** The loss recorder. It starts later, so this is undefined until then. */
  witness: LossWitness | undefined;
  readonly cluster: ClusterGuard;
  readonly strangers: StrangerGuard;
  readonly rollback: RollbackDetector;

  constructor(options: LineageChecksOptions) {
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
    this.cluster = new ClusterGuard({ ...options, recover });
    this.strangers = new StrangerGuard({ ...options, cluster: this.cluster });
    this.rollback = new RollbackDetector({
      ...options,
      recover,
      onMissingWrites: (cause) => this.witness?.onMissingWrites(cause),
    });
  }

  fieldsFor(nodeId: string | undefined): LineageFields {
    return { cluster: this.cluster.identity, ...(nodeId !== undefined && this.rollback.fieldsFor(nodeId)) };
  }

  /** Checks an incoming heartbeat request. Throws BAD_CONFIG if the sender belongs to another cluster. */
  onRequest(request: HeartbeatRequest): void {
    this.cluster.admit(request, 'request');
    this.rollback.onRequest(request.node, request);
    this.witness?.onPeerState(request);
  }

  /** Checks a peer's heartbeat response. Throws BAD_CONFIG if the peer belongs to another cluster. */
  onResponse(heartbeat: Heartbeat): void {
    this.cluster.admit(heartbeat, 'response');
    this.rollback.onResponse(heartbeat.node, heartbeat);
    this.witness?.onPeerState(heartbeat);
  }
}
