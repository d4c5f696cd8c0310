/** Previews what a change of a retention rule would delete now. */

import { chunksOf, MendlogError } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { changedRules, type RetentionRule, ruleFor } from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import type { Uses } from '../../replica/extension-host.ts';
import { type Deletion, SURVEYED_MAX } from './messages.ts';
import type { RetentionPeers } from './peer-calls.ts';
import type { ReplicaUsage } from './replica-usage.ts';
import { groupByRule, type PlannedExpiry, type PlanParts, planRule } from './rule-planner.ts';

export interface PreviewParts extends PlanParts, Uses<'placement' | 'clocks' | 'catalog'> {
  readonly peers: RetentionPeers;
  readonly usage: ReplicaUsage;
}

export interface PartitionDeletion extends Deletion {
  readonly waitFor?: string | undefined;
}

/**
 * Returns what would be deleted from each partition of the changed rule that also matches `within`. If the change
 * removes a rule, these are the partitions of the broader rule that takes over. Rejects like the change itself.
 */
export async function previewChange(
  parts: PreviewParts,
  change: RetentionRule,
  within: readonly string[],
): Promise<{ partitions: PartitionDeletion[]; unreachable: string[] }> {
  const { rules, usageSurvey, placement, clocks } = parts;
  const changed = changedRules(await rules.current(), change);
  const rule = ruleFor(changed, change.pattern);
  if (rule === undefined) return { partitions: [], unreachable: [] };
  const { partitions, unreachable } = await usageSurvey.all({ patterns: [rule.pattern], checkpoints: true });
  if (unreachable.length > placement.replicationFactor - majorityOf(placement.replicationFactor))
    throw new MendlogError(
      'UNAVAILABLE',
      `${unreachable.join(', ')} cannot be reached, so it is unknown what would be deleted`,
      { details: { missing: unreachable } },
    );
  await rules.current(partitions.map(({ partition }) => partition));
  // Use the current time. Enforcement uses the trusted time, which may lag, but soon deletes the same records.
  const plans = await planRule(
    parts,
    [rule, groupByRule(rules, changed, partitions).get(rule) ?? []],
    clocks.stampMs(),
  );
  const visible = plans.filter(({ size }) => within.some((pattern) => covers(pattern, size.partition)));
  const deletions = await Promise.all(
    parts.peers.nodeIds.map((nodeId) => deletionsOn(parts, nodeId, visible)),
  );
  return { partitions: deletions.flat(), unreachable };
}

async function deletionsOn(
  { peers, usage, catalog }: PreviewParts,
  nodeId: string,
  plans: readonly PlannedExpiry[],
): Promise<PartitionDeletion[]> {
  const own = plans.filter(({ size }) => size.nodeId === nodeId).map(({ expiry }) => expiry);
  const all: PartitionDeletion[] = [];
  for (const expiries of chunksOf(own, SURVEYED_MAX)) {
    const deletions = await (nodeId === peers.self
      ? usage.deletions(expiries)
      : peers.connectionTo(nodeId).call.peer.deletions.query({ expiries }));
    for (const deletion of deletions) {
      const { waitFor } = catalog.optionsOf(deletion.partitionId);
      all.push({ ...deletion, ...(waitFor !== undefined && { waitFor }) });
    }
  }
  return all;
}
