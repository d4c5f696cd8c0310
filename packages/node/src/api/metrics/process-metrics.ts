/** The metrics of this process's own work, which nodes and gateways both export. */
import type { LimitUsage } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import { type TaskCounts, tasksOf } from '@mendlog/transport/tasks';
import type { CountingLog } from '../../common/log.ts';
import type { TokenRefusals } from '../access/token-refusals.ts';
import { counterBy, gauge, gaugeBy, type Metric } from './metric-text.ts';

export function processMetrics(
  runtime: Runtime,
  log: CountingLog,
  refusals: TokenRefusals,
  certificateExpiresAt: () => string | undefined,
): Metric[] {
  const byTask = (read: (counts: TaskCounts) => number) => (): [string, number][] =>
    tasksOf(runtime).counts.map((counts) => [counts.task, read(counts)]);
  return [
    gauge('mendlog_certificate_expiring', '1 if the HTTPS certificate expires soon', () =>
      Number(certificateExpiresAt() !== undefined),
    ),
    counterBy(
      'reason',
      'mendlog_token_refusals_total',
      'Requests and connections refused because of their token',
      () => Object.entries(refusals.counts),
    ),
    counterBy(
      'kind',
      'mendlog_log_lines_dropped_total',
      'Log lines dropped because they could not be written',
      () => Object.entries(log.droppedLines()),
    ),
    counterBy(
      'task',
      'mendlog_task_failures_total',
      'Failures of a background task',
      byTask(({ failures }) => failures),
    ),
    gaugeBy(
      'task',
      'mendlog_task_last_success_timestamp_seconds',
      'When a background task last succeeded; 0 if it has not yet',
      byTask(({ succeededAtMs }) => succeededAtMs / 1000),
    ),
    gaugeBy(
      'task',
      'mendlog_task_failing',
      '1 while a periodic task keeps failing',
      byTask(({ isFailing }) => Number(isFailing)),
    ),
  ];
}

const LIMIT_GAUGES = [
  { name: 'mendlog_limit_used', help: 'Consumers or tails that count toward a limit', field: 'used' },
  { name: 'mendlog_limit_max', help: 'The value of a limit on consumers or tails', field: 'max' },
] as const;

/** A limit that applies to each partition has one series, for the fullest partition. */
export function limitGauges(usages: () => Promise<readonly LimitUsage[]>): Metric[] {
  return LIMIT_GAUGES.map(({ name, help, field }) => ({
    name,
    help,
    type: 'gauge',
    async samples() {
      const ascending = (await usages()).toSorted((a, b) => a.used - b.used);
      const fullest = new Map(ascending.map((usage) => [usage.limit, usage[field]]));
      return Array.from(fullest, ([limit, value]) => ({ labels: { limit }, value }));
    },
  }));
}
