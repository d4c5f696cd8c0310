/** The parts that most components of a replica take. Each component names those that it needs, and gets only them. */

import type { DigestKernel, Store } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../common/log.js';
import type { ReplicationMetrics } from '../ports/metrics.js';
import type { Clocks } from './clocks.js';
import type { DiskMonitor } from './disk-monitor.js';
import type { MembershipView } from './membership-view.js';
import type { Peers } from './peers.js';
import type { Placement } from './placement.js';

/** Names some of the parts, as in `CommonParts<'runtime' | 'store'>`. */
export type CommonParts<Name extends keyof Parts> = Pick<Parts, Name>;

interface Parts {
  /** This node's ID. */
  readonly self: string;
  /** A random ID that is new at each start. */
  readonly incarnation: string;
  readonly runtime: Runtime;
  readonly log: Log;
  readonly kernel: DigestKernel;
  readonly metrics: ReplicationMetrics;
  readonly store: Store;
  readonly diskMonitor: DiskMonitor;
  readonly peers: Peers;
  readonly view: MembershipView;
  readonly placement: Placement;
  readonly clocks: Clocks;
  /** The secret with which record hashes are keyed. */
  readonly secret: Uint8Array;
  readonly readTimeoutMs: number;
  readonly writeTimeoutMs: number;
}
