/** The healing traffic between a node and its peers. The node that drives a transfer counts it. */
import { Counter, type Registry } from 'prom-client';
import type { MetricSources } from './state-gauges.js';

export function registerLinkCounters(registry: Registry, self: string, sources: MetricSources): void {
  const bytes = new Counter({
    name: 'mendlog_healing_link_bytes_total',
    help: 'Bytes of hints and repairs between two nodes, in the transfers that this node drives',
    labelNames: ['from', 'to', 'mechanism'],
    registers: [registry],
  });
  for (const { id } of sources.peers()) {
    const { hintBytes, pushedBytes, pulledBytes } = sources.traffic(id);
    bytes.inc({ from: self, to: id, mechanism: 'hints' }, hintBytes);
    bytes.inc({ from: self, to: id, mechanism: 'merkle' }, pushedBytes);
    bytes.inc({ from: id, to: self, mechanism: 'merkle' }, pulledBytes);
  }
}
