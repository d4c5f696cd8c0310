/** Replication's interfaces to the outside world. `createNode` supplies real ports, the simulator fakes. */

import type { DigestKernel, Lineage, NodeNotes, Store } from '@mendlog/core';
import type { LossStorage } from '@mendlog/core/repair';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { Log } from '../common/log.ts';
import type { ReplicationMetrics } from './metrics.ts';
import type { ReplicationObserver } from './observer.ts';

export interface StoragePorts {
  readonly store: Store;
  readonly notes: NodeNotes;
  /** The store's origin and position, for detecting rollbacks and foreign clusters. Missing for a custom engine. */
  readonly lineage?: Lineage | undefined;
  /** Persists reports of lost data. Missing for a custom engine, whose node remembers losses only while it runs. */
  readonly lossStorage?: LossStorage | undefined;
  /** Where the records are, for error messages. */
  readonly place: string;
}

export interface ReplicationPorts extends NetworkPorts, StoragePorts {
  readonly kernel: DigestKernel;
  readonly log: Log;
  readonly metrics: ReplicationMetrics;
  readonly observer?: ReplicationObserver | undefined;
}
