/** The use of the limits on consumers and tails, as gauges of a node and as text for a gateway. */
import type { LimitUsage } from '@mendlog/core/extensions';
import type { ExtensionGauge } from './state-gauges.js';

const GAUGES = [
  { name: 'mendlog_limit_used', help: 'Consumers or tails that count toward a limit', field: 'used' },
  { name: 'mendlog_limit_max', help: 'The value of a limit on consumers or tails', field: 'max' },
] as const;

/** Returns a node's gauges. A limit that applies to each partition has one series, for the fullest partition. */
export function limitGauges(usages: () => Promise<readonly LimitUsage[]>): ExtensionGauge[] {
  return GAUGES.map(({ name, help, field }) => ({
    name,
    help,
    labelNames: ['limit'],
    // Of the samples with the same labels, the last one counts.
    samples: async () =>
      [...(await usages())]
        .sort((a, b) => a.used - b.used)
        .map((usage) => ({ labels: { limit: usage.limit }, value: usage[field] })),
  }));
}

/** Renders a gateway's series, which have no `node` label, by hand because gateways do not load prom-client. */
export function limitMetricsText(usages: readonly LimitUsage[]): string {
  return GAUGES.flatMap(({ name, help, field }) => [
    `# HELP ${name} ${help}\n`,
    `# TYPE ${name} gauge\n`,
    ...usages.map((usage) => `${name}{limit="${usage.limit}"} ${usage[field]}\n`),
  ]).join('');
}
