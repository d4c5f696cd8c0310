import type { DigestKernel, Store } from '@mendlog/core';
import type { ProgressReport } from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PeerConnection } from '../../peers/peers.js';
import type { HealingLink } from '../transfer/healing-link.js';

/** The two replicas of an anti-entropy session: this node's store, and a connection to its peer. */
export interface RepairPeers {
  readonly runtime: Runtime;
  readonly kernel: DigestKernel;
  readonly store: Store;
  readonly peer: PeerConnection;
  /** Called after each page, so that a transfer that fails later is counted too. Only new records count as repaired. */
  readonly onProgress: (partition: string, more: ProgressReport) => void;
  readonly link: HealingLink;
  /** Ends waits for the intake. The calls of `peer` must follow it too. */
  readonly signal?: AbortSignal | undefined;
  /** See PurgeAdoption. */
  readonly purges: {
    raise(partition: string, counter: number, onProgress: (more: ProgressReport) => void): Promise<number>;
  };
}
