/**
 * The pause of all jobs, on this node or in the whole cluster. The cluster's pause spreads with heartbeats. A node that
 * restarts therefore learns of it from the response that makes a peer alive, before it can repair with that peer.
 */
import type { Log } from '../../common/log.js';
import type { Peers } from '../../peers/peers.js';
import type { ClusterPause } from '../../protocol/heartbeat-messages.js';
import type { NodeTotals } from '../../protocol/node-status.js';
import type { AntiEntropy } from './anti-entropy.js';

interface RepairPauseOptions {
  readonly peers: Pick<Peers, 'onHeartbeat'>;
  readonly log: Log;
  readonly antiEntropy: AntiEntropy;
}

export class RepairPause {
  readonly #options: RepairPauseOptions;
  #ofCluster: ClusterPause | undefined;

  constructor(options: RepairPauseOptions) {
    this.#options = options;
    options.peers.onHeartbeat((_, { repairPause }) => repairPause && this.adopt(repairPause));
  }

  get ofCluster(): ClusterPause | undefined {
    return this.#ofCluster;
  }

  /** This node's part of a health report. */
  get status(): Pick<NodeTotals, 'isRepairPaused' | 'pausedJobs'> {
    const { isPaused, control } = this.#options.antiEntropy;
    const pausedJobs = control.paused;
    return { ...(isPaused && { isRepairPaused: true }), ...(pausedJobs && { pausedJobs }) };
  }

  /** Keeps the later of this state and the known one, and returns it. */
  adopt(pause: ClusterPause): ClusterPause {
    if (this.#ofCluster !== undefined && !isLater(pause, this.#ofCluster)) return this.#ofCluster;
    this.#ofCluster = pause;
    this.#apply(pause.isPaused);
    return pause;
  }

  /** Resuming also ends the cluster's pause, which would otherwise return with this node's next restart. */
  setHere(isPaused: boolean): void {
    if (isPaused || !this.#ofCluster?.isPaused) this.#apply(isPaused);
    else this.adopt({ isPaused, revision: this.#ofCluster.revision + 1 });
  }

  #apply(isPaused: boolean): void {
    const { antiEntropy, log } = this.#options;
    if (isPaused !== antiEntropy.isPaused) log.info(isPaused ? 'repair is paused' : 'repair is resumed');
    antiEntropy.setPaused(isPaused);
    if (isPaused) antiEntropy.stopTransfers();
  }
}

function isLater(a: ClusterPause, b: ClusterPause): boolean {
  return (a.revision - b.revision || Number(a.isPaused) - Number(b.isPaused)) > 0;
}
