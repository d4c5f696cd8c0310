/**
 * Pauses all repair jobs, on this node or in the whole cluster. The cluster's pause and the holds on single partitions
 * (core's paused-job-holds.ts) spread with heartbeats. A node that restarts therefore learns of them from the same response
 * that marks a peer as alive, before it can repair with that peer.
 */
import type { PartitionHold } from '@mendlog/core/repair';
import type { Log } from '../../common/log.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { ClusterPause, Heartbeat } from '../../protocol/heartbeat-messages.ts';
import type { NodeTotals } from '../../protocol/node-status.ts';
import type { AntiEntropy } from './anti-entropy.ts';

interface RepairPauseOptions {
  readonly peers: Pick<Peers, 'onHeartbeat' | 'isAlive'>;
  readonly log: Log;
  readonly antiEntropy: AntiEntropy;
}

export class RepairPause {
  readonly #options: RepairPauseOptions;
  #ofCluster: ClusterPause | undefined;
  /** The holds in each peer's last heartbeat. */
  readonly #heard = new Map<string, readonly PartitionHold[]>();

  constructor(options: RepairPauseOptions) {
    this.#options = options;
    options.peers.onHeartbeat((nodeId, { repairPause, holds = [] }) => {
      // Adopt the pause state first. Resuming repair may end every hold that an operator created by cancelling a job, so
      // in the other order it would also end the holds created after that resume.
      if (repairPause) this.adopt(repairPause);
      for (const hold of holds) options.antiEntropy.holds.adopt(hold);
      this.#heard.set(nodeId, holds);
    });
  }

  /** This node's part of a heartbeat. */
  get announcement(): Pick<Heartbeat, 'repairPause' | 'holds'> {
    const { peers, antiEntropy } = this.#options;
    for (const nodeId of this.#heard.keys()) if (!peers.isAlive(nodeId)) this.#heard.delete(nodeId);
    const holds = antiEntropy.holds.announced([...this.#heard.values()].flat());
    return { ...(this.#ofCluster && { repairPause: this.#ofCluster }), ...(holds.length > 0 && { holds }) };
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

  /**
   * Pauses or resumes repair on this node. Resuming also ends a pause of the whole cluster, which would otherwise
   * return with this node's next restart.
   */
  setHere(isPaused: boolean): void {
    if (isPaused || !this.#ofCluster?.isPaused) this.#apply(isPaused);
    else this.adopt({ isPaused, revision: this.#ofCluster.revision + 1 });
  }

  #apply(isPaused: boolean): void {
    const { antiEntropy, log } = this.#options;
    if (isPaused !== antiEntropy.isPaused) log.info(isPaused ? 'repair is paused' : 'repair is resumed');
    antiEntropy.setPaused(isPaused);
    if (isPaused) antiEntropy.stopCopying();
  }
}

function isLater(a: ClusterPause, b: ClusterPause): boolean {
  return (a.revision - b.revision || Number(a.isPaused) - Number(b.isPaused)) > 0;
}
