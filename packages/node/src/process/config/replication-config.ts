/** Applies defaults to the replication options. */

import { checkMerkleOptions } from '@mendlog/core';
import { responsesNeeded } from '@mendlog/core/quorum';
import type { ReplicationConfig } from '../../replica/assembly/config.js';
import { NODE_SETTINGS, REQUEST_SETTINGS } from '../../settings/node-settings.js';
import { valuesOf } from '../../settings/setting.js';
import type { NodeOptions } from './node-options.js';

/** Throws BAD_CONFIG. This node's URL is empty if neither `advertise` nor `peers` has it. */
export function replicationConfigOf(options: NodeOptions, hostname: string): ReplicationConfig {
  const { id } = options;
  const settings = valuesOf(NODE_SETTINGS, options);
  const { replicationFactor, consistency } = settings;
  const nodes = new Map(Object.entries(options.peers ?? {}));
  // A founder that is started with the same options as the later nodes has nothing to join.
  const seeds = nodes.has(id) ? [] : [options.join ?? []].flat();
  nodes.set(id, options.advertise ?? nodes.get(id) ?? '');
  checkMerkleOptions(settings.merkle);
  if (seeds.length === 0) responsesNeeded(consistency, Math.min(replicationFactor, nodes.size));
  return {
    self: id,
    nodes,
    address: `${options.listen} on ${hostname}`,
    layout: { nodes: [...nodes.keys()].sort(), replicationFactor },
    seeds,
    zone: options.zone,
    ...valuesOf(REQUEST_SETTINGS, options),
    settings,
  };
}
