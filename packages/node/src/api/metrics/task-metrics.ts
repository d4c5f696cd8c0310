/**
 * Renders the metrics of background tasks in the Prometheus text format. It does not use prom-client, because gateways
 * export these metrics too and do not load it.
 */
import type { TaskCounts } from '@mendlog/transport/tasks';

const METRICS: readonly [name: string, type: string, help: string, (counts: TaskCounts) => number][] = [
  ['mendlog_task_failures_total', 'counter', 'Failures of a background task', ({ failures }) => failures],
  [
    'mendlog_task_last_success_timestamp_seconds',
    'gauge',
    'When a background task last succeeded; 0 if it has not yet',
    ({ succeededAtMs }) => succeededAtMs / 1000,
  ],
  [
    'mendlog_task_failing',
    'gauge',
    '1 while a periodic task keeps failing',
    ({ isFailing }) => Number(isFailing),
  ],
];

/** Renders the tasks of a node, or those of a gateway, whose series have no `node` label. */
export function taskMetricsText(tasks: readonly TaskCounts[], node?: string): string {
  const nodeLabel = node === undefined ? '' : `,node=${JSON.stringify(node)}`;
  return METRICS.flatMap(([name, type, help, sampleOf]) => [
    `# HELP ${name} ${help}`,
    `# TYPE ${name} ${type}`,
    ...tasks.map((counts) => `${name}{task="${counts.task}"${nodeLabel}} ${sampleOf(counts)}`),
    '',
  ]).join('\n');
}
