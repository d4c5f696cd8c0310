/** Renders the count of dropped log lines in the Prometheus text format, by hand because gateways do not load prom-client. */
import type { CountingLog } from '../../common/log.js';

const METRIC = 'mendlog_log_lines_dropped_total';

/** Renders the counts of a node, or those of a gateway, whose series have no `node` label. */
export function logMetricsText(log: CountingLog, node?: string): string {
  const nodeLabel = node === undefined ? '' : `,node=${JSON.stringify(node)}`;
  return [
    `# HELP ${METRIC} Log lines dropped because they could not be written`,
    `# TYPE ${METRIC} counter`,
    ...Object.entries(log.droppedLines()).map(
      ([kind, count]) => `${METRIC}{kind="${kind}"${nodeLabel}} ${count}`,
    ),
    '',
  ].join('\n');
}
