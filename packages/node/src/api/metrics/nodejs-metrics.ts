/** The memory, CPU and GC metrics of Node.js. This is loaded by the first scrape, because prom-client is slow to load. */

import { collectDefaultMetrics, Registry } from 'prom-client';
import type { Metric } from './metric-text.ts';

/**
 * The sampling interval of the event-loop delay. It is long because each sample wakes the process, which is most of an
 * idle node's CPU cost.
 */
const LOOP_SAMPLE_MS = 50;

const registry = new Registry();
collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_SAMPLE_MS });

/** All nodes in a process share them, since the collectors cannot be stopped. */
export const nodejsMetrics: readonly Metric[] = registry.getMetricsAsArray().map(({ name, help, type }) => ({
  name,
  help,
  type: String(type),
  samples: async () => (await registry.getSingleMetric(name)?.get())?.values ?? [],
}));
