/** Replication's interfaces to the outside world. `createNode` supplies real ports, the simulator fakes. */

import type { DigestKernel, Lineage, NodeNotes, Store } from '@mendlog/core';
import type { LossStorage } from '@mendlog/core/repair';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { Log } from '../common/log.ts';
import type { Heartbeat } from '../protocol/heartbeat-messages.ts';
import type { ReplicationMetrics } from './metrics.ts';
import type { ReplicationObserver } from './observer.ts';

export interface StoragePorts {
  readonly store: Store;
  readonly notes: Required<NodeNotes>;
  /** The store's origin and position, for detecting rollbacks and foreign clusters. */
  readonly lineage: Lineage;
  /** Persists reports of lost data. */
  readonly lossStorage: LossStorage;
  /** The members of a cluster that responded at the URLs in `join`, if the store knew no membership when it opened. */
  readonly seedMembers?: readonly Heartbeat[] | undefined;
  /** Where the records are, for error messages. */
  readonly place: string;
}

export interface ReplicationPorts extends NetworkPorts, StoragePorts {
  readonly kernel: DigestKernel;
  readonly log: Log;
  readonly metrics: ReplicationMetrics;
  readonly observer?: ReplicationObserver | undefined;
}

/** libuv's thread pool, which a node shares with its application. */
export interface ThreadPool {
  isFull(): boolean;
  /** Whether the pool is full, and no write of this node is known to be waiting for the disk itself. */
  mayDelayWrites(): boolean;
  /** Calls `onChange` when the pool becomes full or has free threads again. Returns a function that stops watching. */
  watch(onChange: (isFull: boolean) => void): () => void;
}
