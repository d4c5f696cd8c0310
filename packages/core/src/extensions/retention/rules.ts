/** Retention rules apply limits to partitions by name, including partitions that do not exist yet. */

import { LIMITS } from '../../common/limits.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { RetentionRule, RuleLimits } from '../../ports/stored/catalog.ts';
import { covers } from '../../record/partition-name.ts';
import { INTERNAL_PREFIX } from '../internal-partitions.ts';

/**
 * The name of the catalog entry that holds all retention rules. With one entry, no node can learn a broad rule without
 * the exceptions that were made before it.
 */
export const RULES_ENTRY = '__mendlog.retention';

/** The rule with the partition's exact name, or else with the longest matching prefix. */
export function ruleFor(rules: readonly RetentionRule[], partition: string): RetentionRule | undefined {
  if (partition.startsWith(INTERNAL_PREFIX)) return undefined;
  let longest: RetentionRule | undefined;
  for (const rule of rules) {
    if (rule.pattern === partition) return rule;
    if (rule.pattern.length > (longest?.pattern.length ?? 0) && covers(rule.pattern, partition))
      longest = rule;
  }
  return longest;
}

export function hasLimits({ maxAgeMs, maxTotalBytes }: RuleLimits): boolean {
  return maxAgeMs !== undefined || maxTotalBytes !== undefined;
}

/** Adds or replaces a rule, or removes it if `change` has no limits. Throws BAD_REQUEST, NOT_FOUND or TOO_LARGE. */
export function changedRules(rules: readonly RetentionRule[], change: RetentionRule): RetentionRule[] {
  const { pattern, maxAgeMs, maxTotalBytes } = change;
  const others = rules.filter((rule) => rule.pattern !== pattern);
  if (!hasLimits(change)) {
    if (others.length < rules.length) return others;
    throw new MendlogError('NOT_FOUND', 'there is no retention rule with this pattern');
  }
  if (pattern.startsWith(INTERNAL_PREFIX))
    throw new MendlogError('BAD_REQUEST', `retention rules never apply to ${INTERNAL_PREFIX}*`);
  if (others.length >= LIMITS.retentionRulesMax)
    throw new MendlogError(
      'TOO_LARGE',
      `a cluster can have at most ${LIMITS.retentionRulesMax} retention rules`,
    );
  const rule = {
    pattern,
    ...(maxAgeMs !== undefined && { maxAgeMs }),
    ...(maxTotalBytes !== undefined && { maxTotalBytes }),
  };
  return [...others, rule].sort((a, b) => (a.pattern < b.pattern ? -1 : 1));
}

export function rulesText(rules: readonly RetentionRule[]): string {
  return rules
    .map(({ pattern, maxAgeMs, maxTotalBytes }) => [pattern, maxAgeMs, maxTotalBytes].join(':'))
    .join();
}
