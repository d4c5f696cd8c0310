/** Reads a cluster's retention rules, and restores those of a backup. */
import { MendlogError } from '@mendlog/core';
import { type RetentionRule, ruleFor } from '@mendlog/core/extensions';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import type { Manifest } from './manifest.ts';
import type { RestoreParts } from './partition-loader.ts';

export async function rulesOf(calls: ClusterCalls): Promise<readonly RetentionRule[]> {
  return (await calls.call('', (call) => call.retention.list.query(undefined))).rules;
}

/** Throws BAD_CONFIG if one of the cluster's rules would trim the backup's records as they arrive. */
export function expectNoRuleFor({ partitions }: Manifest, existing: readonly RetentionRule[]): void {
  for (const { name } of partitions) {
    const rule = ruleFor(existing, name);
    if (rule !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `a retention rule of this cluster would trim ${name} during the restore: remove it first, with mendlog retention remove '${rule.pattern}'`,
      );
  }
}

/** Sets the most specific rules first, so that a broad rule never covers the partitions of one that is yet to be set. */
export async function restoreRules(
  rules: readonly RetentionRule[],
  { client, calls }: RestoreParts,
): Promise<void> {
  const isPrefix = ({ pattern }: RetentionRule): number => Number(pattern.endsWith('*'));
  const sorted = rules.toSorted((a, b) => isPrefix(a) - isPrefix(b) || b.pattern.length - a.pattern.length);
  for (const { pattern, ...limits } of sorted)
    await calls.retried(() => client.retention.set(pattern, limits));
}
