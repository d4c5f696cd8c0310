/** Applies defaults to the replication options. */

import { checkMerkleOptions } from '@mendlog/core';
import { responsesNeeded } from '@mendlog/core/quorum';
import { isLoopback } from '@mendlog/transport/psk';
import { parseListen } from '../../common/parse-addresses.ts';
import type { ReplicationConfig } from '../../replica/assembly/config.ts';
import { NODE_SETTINGS, REQUEST_SETTINGS } from '../../settings/node-settings.ts';
import { valuesOf } from '../../settings/setting.ts';
import type { NodeOptions } from './node-options.ts';

/**
 * Builds the replication configuration from a node's options. This node's URL is empty if neither `advertise` nor
 * `peers` has it. Throws BAD_CONFIG.
 */
export function replicationConfigOf(options: NodeOptions, hostname: string): ReplicationConfig {
  const { id } = options;
  const settings = valuesOf(NODE_SETTINGS, options);
  const { replicationFactor, consistency } = settings;
  const nodes = new Map(Object.entries(options.peers ?? {}));
  // A node that `peers` lists is a founding member and ignores `join`, so it can share its options with later nodes.
  const seeds = nodes.has(id) ? [] : [options.join ?? []].flat();
  nodes.set(id, options.advertise ?? nodes.get(id) ?? '');
  checkMerkleOptions(settings.merkle);
  if (seeds.length === 0) responsesNeeded(consistency, Math.min(replicationFactor, nodes.size));
  return {
    self: id,
    nodes,
    address: `${options.listen} on ${hostname}`,
    isOnNetwork: !isLoopback(parseListen(options.listen).host),
    layout: { nodes: [...nodes.keys()].sort(), replicationFactor },
    seeds,
    zone: options.zone,
    ...valuesOf(REQUEST_SETTINGS, options),
    settings,
  };
}
