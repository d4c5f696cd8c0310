import type { DigestKernel, Store } from '@mendlog/core';
import type { ProgressReport } from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';
import type { HealingLink } from '../copying/healing-link.ts';

/** The two replicas of an anti-entropy session: this node's store, and a connection to its peer. */
export interface RepairPeers {
  readonly runtime: Runtime;
  readonly kernel: DigestKernel;
  readonly store: Store;
  readonly peer: PeerConnection;
  /** Called after each page, so that a transfer that fails later is counted too. Only new records count as repaired. */
  readonly onProgress: (partition: string, more: ProgressReport) => void;
  readonly link: HealingLink;
  /** Aborts the transfer while it waits for a reservation or the rate limit. Calls through `peer` must abort on it too. */
  readonly signal?: AbortSignal | undefined;
  /** Raises the local purge watermark, after fetching a peer's records if necessary. See PurgeAdoption. */
  readonly purges: {
    raise(partition: string, counter: number, onProgress: (more: ProgressReport) => void): Promise<number>;
  };
}
