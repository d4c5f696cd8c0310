/** The settings of replication, with defaults applied. See docs/configuration.md. */

import type {
  ClusterLayout,
  ConsistencyLevel,
  HintPolicy,
  MerkleOptions,
  ReadRepairMode,
} from '@mendlog/core';
import type { PeerKey } from '../../common/cluster-secret.js';
import type { ReplicationPorts } from '../ports/ports.js';
import type { ScrubOptions } from '../scrub/scrubber.js';

export interface ReplicationConfig {
  readonly self: string;
  /** URL by node id, including this node. */
  readonly nodes: ReadonlyMap<string, string>;
  /** Where this node listens, for error messages. */
  readonly address: string;
  readonly layout: ClusterLayout;
  /** The URLs to which a node that waits to be added announces itself. Empty for any other node. */
  readonly seeds: readonly string[];
  readonly zone: string | undefined;
  readonly consistency: ConsistencyLevel;
  readonly writeTimeoutMs: number;
  readonly readTimeoutMs: number;
  readonly readRepair: ReadRepairMode;
  readonly readRepairChance: number;
  readonly merkleOptions: MerkleOptions;
  readonly hintPolicy: HintPolicy;
  readonly scrub: ScrubOptions;
  readonly reconciliationIntervalMs: number;
  readonly retentionIntervalMs: number;
  readonly purgeIntervalMs: number;
}

export interface ReplicationContext extends ReplicationConfig, ReplicationPorts {
  /** Keys the record hashes. */
  readonly secret: Uint8Array;
  /** The credentials for other nodes, in the order in which they are tried. */
  readonly keys: readonly [PeerKey, ...PeerKey[]];
  readonly secretCheck: string;
  /** See Heartbeat. */
  readonly sealedSecret?: readonly string[] | undefined;
}
