/** Computes which records a retention rule expires in each of its partitions. Used by enforcement and by previews. */
import { type RetentionRule, sizeCuts } from '@mendlog/core/extensions';
import type { ConsumerLimit } from '../consumers/hold-back-retention.ts';
import type { Expiry } from './messages.ts';
import type { RuleRegistry } from './rule-registry.ts';
import type { PartitionSize, UsageSurvey } from './usage-survey.ts';

export interface PlanParts {
  readonly rules: RuleRegistry;
  readonly usageSurvey: UsageSurvey;
  readonly consumerLimit: Pick<ConsumerLimit, 'handledTo'>;
}

export type HeldBy = 'key' | 'consumer';

export interface PlannedExpiry {
  readonly size: PartitionSize;
  readonly expiry: Expiry;
  /** Set if the partitions exceed the size limit, and this one has records that the limit cannot remove. */
  readonly heldBy?: HeldBy | undefined;
}

/**
 * A consumer is reported as holding back retention only if it lags by more than this share of the size limit. With less
 * lag, it is just reading the latest records.
 */
const LAG_SHARE_MAX = 0.1;

export function groupByRule(
  registry: RuleRegistry,
  rules: readonly RetentionRule[],
  sizes: readonly PartitionSize[],
): Map<RetentionRule, PartitionSize[]> {
  const groups = new Map<RetentionRule, PartitionSize[]>(rules.map((rule) => [rule, []]));
  for (const size of sizes) {
    const rule = registry.ruleOf(rules, size.partition);
    if (rule !== undefined) groups.get(rule)?.push(size);
  }
  return groups;
}

/** Returns what the rule expires in each matching partition. Without `nowMs`, nothing expires by age. */
export async function planRule(
  { rules, usageSurvey, consumerLimit }: PlanParts,
  [rule, matching]: readonly [RetentionRule, readonly PartitionSize[]],
  nowMs: number | undefined,
): Promise<PlannedExpiry[]> {
  const { maxAgeMs, maxTotalBytes = Number.POSITIVE_INFINITY } = rule;
  const beforeMs = maxAgeMs === undefined || nowMs === undefined ? undefined : nowMs - maxAgeMs;
  const expiryOf = ({ partition, trimmedTo, head }: PartitionSize, sizeCut = 0): Expiry => ({
    partition,
    from: trimmedTo + 1,
    to: head,
    sizeCut,
    beforeMs,
  });
  if (matching.reduce((sum, { storedBytes }) => sum + storedBytes, 0) <= maxTotalBytes)
    return matching.map((size) => ({ size, expiry: expiryOf(size) }));

  // Refresh the partitions' options: one that now has its own retention must not count toward the rule's size limit.
  await rules.current(matching.map(({ partition }) => partition));
  const sizes = matching.filter(({ partition }) => rules.ruleOf([rule], partition) !== undefined);
  const heldBy = new Map<string, HeldBy>();
  const ranges = [];
  for (const { partition, trimmedTo, head, storedBytes } of sizes) {
    const from = trimmedTo + 1;
    const to = await consumerLimit.handledTo(partition, { from, to: head }).catch(() => trimmedTo);
    if ((storedBytes * (head - to)) / (head - trimmedTo) > LAG_SHARE_MAX * maxTotalBytes)
      heldBy.set(partition, 'consumer');
    ranges.push({ partition, from, to });
  }
  const sliced = await usageSurvey.slices(ranges, maxTotalBytes);
  for (const { partition, isHeldByKey } of sliced) if (isHeldByKey) heldBy.set(partition, 'key');
  const cuts = sizeCuts(sliced, maxTotalBytes);
  return sizes.map((size) => ({
    size,
    expiry: { ...expiryOf(size, cuts.get(size.partition)), eraserBytesMax: maxTotalBytes },
    heldBy: heldBy.get(size.partition),
  }));
}
