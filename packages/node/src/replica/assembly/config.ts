/** The settings of replication, with defaults applied. See docs/configuration.md. */

import type { ClusterLayout } from '@mendlog/core/cluster';
import type { PeerKey } from '../../common/cluster-secret.ts';
import type { DiskMonitor } from '../../peers/disk-monitor.ts';
import type { ReplicationPorts } from '../../ports/ports.ts';
import type { PeerCallTable } from '../../protocol/peer-procedures.ts';
import type { HoldsFile } from '../../repair/anti-entropy/partition-holds.ts';
import type { DeliveryCounter } from '../../repair/history/delivery-counter.ts';
import type { HealingRecorder } from '../../repair/history/healing-recorder.ts';
import type { NodeSettings, RequestSettings } from '../../settings/node-settings.ts';

export interface ReplicationConfig extends RequestSettings {
  readonly self: string;
  /** URL by node id, including this node. */
  readonly nodes: ReadonlyMap<string, string>;
  /** Where this node listens, for error messages. */
  readonly address: string;
  /** Whether nodes on other machines can reach this one. */
  readonly isOnNetwork: boolean;
  readonly layout: ClusterLayout;
  /** The URLs in `join`. A node that has any never founds a cluster, and announces itself there while it waits. */
  readonly seeds: readonly string[];
  readonly zone: string | undefined;
  readonly settings: NodeSettings;
}

/**
 * Whether the node waits to be added, unless it has stored its membership. With `join`, only a single node that has
 * founded a cluster before does not: it is about to add the nodes in `join`, provided that they are in no cluster yet.
 */
export function waitsToBeAdded({
  self,
  nodes,
  seeds,
  seedMembers = [],
  store,
  notes,
}: ReplicationContext): boolean {
  if (seeds.length === 0) return false;
  const hasFounded = store.voteNote()?.storeId === store.storeId && notes.layout()?.nodes.join() === self;
  return !hasFounded || nodes.size > 1 || seedMembers.length > 0;
}

export interface ReplicationContext extends ReplicationConfig, ReplicationPorts {
  /** The peer calls of the extensions. */
  readonly extensionCalls: PeerCallTable;
  /** Times the writes to `store`. */
  readonly diskMonitor: DiskMonitor;
  /** Records the healing history. Undefined if the node keeps none. */
  readonly recorder?: HealingRecorder;
  /** Counts delivered records for the healing history. Undefined if the node keeps none. */
  readonly deliveries?: DeliveryCounter;
  readonly holdsFile?: HoldsFile | undefined;
  /** The secret with which record hashes are keyed. */
  readonly secret: Uint8Array;
  /** The credentials for other nodes, in the order in which they are tried. */
  readonly keys: readonly [PeerKey, ...PeerKey[]];
  readonly secretCheck: string;
  /** The hash secret, encrypted under each accepted cluster secret. Undefined while it is the cluster secret itself. */
  readonly sealedSecret?: readonly string[] | undefined;
}
