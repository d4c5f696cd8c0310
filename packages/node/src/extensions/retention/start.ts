/** Retention: trims partitions by their own age and size limits, and by rules that cover many partitions. */

import { gauge, type Metric } from '../../api/metrics/metric-text.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { NodeTotals } from '../../protocol/node-status.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';
import type { ConsumerLimit } from '../consumers/hold-back-retention.ts';
import { retentionOnNode } from './handlers.ts';
import type { retentionCalls } from './peer-calls.ts';
import type { retention } from './procedures.ts';
import { ReplicaUsage } from './replica-usage.ts';
import { RetentionWorker } from './retention-worker.ts';
import { RuleEnforcer } from './rule-enforcer.ts';
import { RuleRegistry } from './rule-registry.ts';
import { UsageSurvey } from './usage-survey.ts';

export interface Retention {
  readonly rules: RuleRegistry;
  /** Measures the partitions on all nodes. */
  readonly usageSurvey: UsageSurvey;
  readonly handlers: Handlers<typeof retention>;
  readonly peerHandlers: Handlers<typeof retentionCalls>;
  /** The partitions that retention cannot trim as far as it should, for the node's health. */
  status(): Pick<NodeTotals, 'heldBack' | 'heldByKeys'>;
  readonly gauges: readonly Metric[];
}

export function startRetention(
  host: HostWith<typeof retentionCalls>,
  { intervalMs, idempotencyKeysMs }: NodeSettings['retention'],
  consumerLimit: ConsumerLimit,
): Retention {
  const compare = (partition: string, nodeId: string) => host.antiEntropy.compareNow(partition, nodeId);
  const usage = new ReplicaUsage(host);
  const rules = new RuleRegistry(host);
  const usageSurvey = new UsageSurvey({ ...host, usage });
  const planning = { ...host, rules, usageSurvey, consumerLimit, usage };
  const worker = new RetentionWorker({
    ...host,
    compare,
    intervalMs,
    idempotencyKeysMs,
    enforcer: new RuleEnforcer({ ...planning, compare }),
    trimLimit: (partition) => consumerLimit.trimLimit(partition),
  });
  host.hooks.closeOnStop(worker);
  return {
    rules,
    usageSurvey,
    handlers: retentionOnNode(planning),
    peerHandlers: {
      sizes: (request) => usage.sizes(request),
      slices: (request) => usage.slices(request),
      clearance: (request) => usage.clearance(request),
      deletions: ({ expiries }) => usage.deletions(expiries),
    },
    status: () => ({ heldBack: worker.heldBack, heldByKeys: worker.heldByKeys }),
    gauges: [
      gauge(
        'mendlog_retention_held_partitions',
        'Partitions in which retention is waiting for a consumer',
        () => worker.heldBack?.count ?? 0,
      ),
      gauge(
        'mendlog_retention_key_held_partitions',
        'Partitions in which a retention rule has stopped at a live key',
        () => worker.heldByKeys?.count ?? 0,
      ),
    ],
  };
}
