/** Renders a node's metrics. This is loaded by the first scrape, because prom-client is slow to load. */

import { AggregatorRegistry, collectDefaultMetrics, type PrometheusContentType, Registry } from 'prom-client';
import { registerLinkCounters } from './link-counters.js';
import { logMetricsText } from './log-metrics.js';
import { type MetricSources, registerStateGauges } from './state-gauges.js';
import type { Tally } from './tallies.js';
import { taskMetricsText } from './task-metrics.js';

/**
 * The sampling interval of the event-loop delay. It is long because each sample wakes the process, which is most of an
 * idle node's CPU cost.
 */
const LOOP_SAMPLE_MS = 50;

let sharedRegistry: Registry | undefined;

/** Memory, CPU and GC metrics. All nodes in a process share them, since the collectors cannot be stopped. */
function processRegistry(): Registry {
  if (sharedRegistry === undefined) {
    sharedRegistry = new Registry();
    collectDefaultMetrics({ register: sharedRegistry, eventLoopMonitoringPrecision: LOOP_SAMPLE_MS });
  }
  return sharedRegistry;
}

/** Renders all metrics of a node in the Prometheus text format. */
export async function metricsPage(
  node: string,
  tallies: readonly Tally[],
  sources: MetricSources | undefined,
): Promise<string> {
  const own = AggregatorRegistry.aggregate<PrometheusContentType>([
    tallies.map((tally) => ({ ...tally.description, values: tally.samples(), aggregator: 'first' })),
  ]);
  if (sources !== undefined) {
    registerStateGauges(own, sources);
    registerLinkCounters(own, node, sources);
  }
  const all = Registry.merge([own, processRegistry()]);
  all.setDefaultLabels({ node });
  // A gauge that cannot be read is left out, so that the others still show what is wrong.
  const texts = await Promise.all(
    all.getMetricsAsArray().map(({ name }) =>
      all.getSingleMetricAsString(name).catch((error: unknown) => {
        sources?.tasks.report('metrics', error);
        return [];
      }),
    ),
  );
  return [
    ...texts.flat(),
    sources?.refusals.metricsText(node) ?? '',
    sources === undefined ? '' : logMetricsText(sources.log, node),
    taskMetricsText(sources?.tasks.counts ?? [], node),
  ].join('\n\n');
}
