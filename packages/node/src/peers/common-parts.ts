/** The parts that most components of a replica take. Each component names those that it needs, and gets only them. */

import type { DigestKernel, Store } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../common/log.ts';
import type { ReplicationMetrics } from '../ports/metrics.ts';
import type { Clocks } from './clock-skew.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import type { MembershipView } from './membership-view.ts';
import type { Peers } from './peer-heartbeats.ts';
import type { Placement } from './replica-set-cache.ts';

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
