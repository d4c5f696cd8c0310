/** Applies defaults to the replication options. */

import { checkMerkleOptions, HINT_POLICY_DEFAULT, MERKLE_DEFAULT, responsesNeeded } from '@mendlog/core';
import { NODE_DEFAULTS } from '../common/node-defaults.js';
import { withDefaults } from '../common/with-defaults.js';
import type { ReplicationConfig } from '../replication/assembly/config.js';
import type { NodeOptions } from './node-options.js';

/** Throws BAD_CONFIG. This node's URL is empty if neither `advertise` nor `peers` has it. */
export function replicationConfigOf(options: NodeOptions, hostname: string): ReplicationConfig {
  const {
    id,
    replicationFactor = NODE_DEFAULTS.replicationFactor,
    consistency = NODE_DEFAULTS.consistency,
  } = options;
  const nodes = new Map(Object.entries(options.peers ?? {}));
  // A founder that is started with the same options as the later nodes has nothing to join.
  const seeds = nodes.has(id) ? [] : [options.join ?? []].flat();
  nodes.set(id, options.advertise ?? nodes.get(id) ?? '');
  const merkleOptions = withDefaults(MERKLE_DEFAULT, options.merkle);
  checkMerkleOptions(merkleOptions);
  if (seeds.length === 0) responsesNeeded(consistency, Math.min(replicationFactor, nodes.size));
  return {
    self: id,
    nodes,
    address: `${options.listen} on ${hostname}`,
    layout: { nodes: [...nodes.keys()].sort(), replicationFactor },
    seeds,
    zone: options.zone,
    consistency,
    writeTimeoutMs: options.writeTimeoutMs ?? NODE_DEFAULTS.writeTimeoutMs,
    readTimeoutMs: options.readTimeoutMs ?? NODE_DEFAULTS.readTimeoutMs,
    readRepair: options.readRepair ?? NODE_DEFAULTS.readRepair,
    readRepairChance: options.readRepairChance ?? NODE_DEFAULTS.readRepairChance,
    merkleOptions,
    hintPolicy: withDefaults(HINT_POLICY_DEFAULT, options.hints),
    scrub: {
      bytesPerSecondMax: options.scrub?.bytesPerSecondMax ?? NODE_DEFAULTS.scrubBytesPerSecondMax,
      pauseMs: options.scrub?.pauseMs ?? NODE_DEFAULTS.scrubPauseMs,
    },
    reconciliationIntervalMs: options.reconciliation?.intervalMs ?? NODE_DEFAULTS.reconciliationIntervalMs,
    retentionIntervalMs: options.retention?.intervalMs ?? NODE_DEFAULTS.retentionIntervalMs,
    purgeIntervalMs: options.tombstones?.purgeIntervalMs ?? NODE_DEFAULTS.tombstonePurgeIntervalMs,
  };
}
