/**
 * Prometheus counters and histograms for events that leave no state elsewhere. They are updated once per
 * group, read or job, never per record.
 */

import { CONSISTENCY_LEVELS, WRITE_LEVELS } from '@mendlog/core/quorum';
import { Counter, collectDefaultMetrics, Histogram, Registry } from 'prom-client';
import {
  type CountedReads,
  type CountedWrites,
  PURGE_OUTCOMES,
  READ_OUTCOMES,
  type ReplicationMetrics,
  SEARCH_SOURCES,
  WRITE_OUTCOMES,
} from '../../ports/metrics.js';
import type { History } from '../../protocol/node-status.js';
import { registerConsumerGauges } from './consumer-gauges.js';
import { RecentHistory } from './history.js';
import { type MetricSources, registerStateGauges } from './state-gauges.js';

/** Seconds; from a commit on a fast disk to the time-outs. */
const LATENCY_BUCKETS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** Seconds; from a comparison of equal roots to the streaming of a whole partition. */
const JOB_BUCKETS = [0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300];

/** Each event-loop delay sample wakes the process, which is most of an idle node's CPU cost. */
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

export class Metrics implements ReplicationMetrics {
  readonly #nodeId: string;
  readonly #registry = new Registry();
  readonly #jobsCompleted = this.#counter(
    'reconciliation_jobs_completed_total',
    'Completed anti-entropy jobs',
  );
  readonly #jobsFailed = this.#counter(
    'mendlog_reconciliation_jobs_failed_total',
    'Failed anti-entropy job attempts',
  );
  readonly #repairedRecords = this.#counter(
    'mendlog_records_repaired_total',
    'Records repaired by anti-entropy',
  );
  readonly #repairBytes = this.#counter('mendlog_repair_bytes_total', 'Anti-entropy traffic in bytes', [
    'direction',
  ]);
  readonly #readRepairs = this.#counter(
    'read_repairs_triggered_total',
    'Reads that repaired a record missing from a replica',
  );
  readonly #comparisons = this.#counter(
    'merkle_tree_comparisons_total',
    'Digest comparisons between this replica and another',
  );
  readonly #writes = this.#counter(
    'mendlog_writes_total',
    'Groups of records written through this coordinator',
    ['outcome', 'consistency'],
  );
  readonly #records = this.#counter(
    'mendlog_records_written_total',
    'Records acknowledged by this coordinator',
  );
  readonly #bytes = this.#counter(
    'mendlog_bytes_written_total',
    'Bytes of records acknowledged by this coordinator',
  );
  readonly #reads = this.#counter('mendlog_reads_total', 'Ranges and keys read through this coordinator', [
    'outcome',
    'consistency',
  ]);
  readonly #writeSeconds = this.#histogram(
    'mendlog_write_seconds',
    'Write latency, from submission to acknowledgement',
    LATENCY_BUCKETS,
  );
  readonly #readSeconds = this.#histogram('mendlog_read_seconds', 'Read latency', LATENCY_BUCKETS);
  readonly #jobSeconds = this.#histogram(
    'mendlog_reconciliation_job_seconds',
    'Duration of an anti-entropy job attempt',
    JOB_BUCKETS,
  );

  readonly #purges = this.#counter(
    'mendlog_tombstone_purges_total',
    'Tombstone purge rounds led by this node',
    ['outcome'],
  );

  readonly #searches = this.#counter(
    'mendlog_searches_total',
    'Search pages and counts through this coordinator',
    ['outcome'],
  );
  readonly #searchSeconds = this.#histogram(
    'mendlog_search_seconds',
    'Duration of a search page or count',
    JOB_BUCKETS,
  );
  readonly #searchedBytes = this.#counter(
    'mendlog_search_bytes_total',
    'Bytes of records and columns filtered on this node',
    ['source'],
  );

  readonly #recent = new RecentHistory();

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
    // Initialize every series to 0, because rate() misses the event that creates a series.
    for (const consistency of WRITE_LEVELS)
      for (const outcome of WRITE_OUTCOMES) this.#writes.inc({ outcome, consistency }, 0);
    for (const consistency of CONSISTENCY_LEVELS) {
      for (const outcome of READ_OUTCOMES) this.#reads.inc({ outcome, consistency }, 0);
    }
    for (const outcome of PURGE_OUTCOMES) this.#purges.inc({ outcome }, 0);
    for (const outcome of READ_OUTCOMES) this.#searches.inc({ outcome }, 0);
    for (const source of SEARCH_SOURCES) this.#searchedBytes.inc({ source }, 0);
    for (const direction of ['sent', 'received']) this.#repairBytes.inc({ direction }, 0);
  }

  /** Call once. The sources are read on each scrape. */
  observe(sources: MetricSources): void {
    registerStateGauges(this.#registry, sources);
    registerConsumerGauges(this.#registry, sources.consumers);
  }

  /** Records one write request. */
  wrote(counts: readonly CountedWrites[], seconds: number): void {
    const acknowledged = counts.filter(({ result }) => result === 'acknowledged');
    const written = acknowledged.reduce((sum, { records }) => sum + records, 0);
    const failed = counts.reduce(
      (sum, { result, groups }) => sum + (result === 'acknowledged' ? 0 : groups),
      0,
    );
    this.#recent.wrote(written, failed, seconds);
    for (const { result, level, groups, records, bytes } of counts) {
      this.#writes.inc({ outcome: result, consistency: level }, groups);
      if (result !== 'acknowledged') continue;
      this.#records.inc(records);
      this.#bytes.inc(bytes);
      this.#writeSeconds.observe(seconds);
    }
  }

  /** Records one read request. */
  read(counts: readonly CountedReads[], seconds: number): void {
    const count = (of: CountedReads['result']) =>
      counts.reduce((sum, { result, reads }) => sum + (result === of ? reads : 0), 0);
    this.#recent.read(count('answered'), count('failed'), seconds);
    for (const { result, level, reads } of counts) {
      this.#reads.inc({ outcome: result, consistency: level }, reads);
      if (result === 'answered') this.#readSeconds.observe(seconds);
    }
  }

  readRepair(): void {
    this.#readRepairs.inc();
    this.#recent.readRepair();
  }

  searched(outcome: (typeof READ_OUTCOMES)[number], seconds: number): void {
    this.#searches.inc({ outcome });
    if (outcome === 'answered') this.#searchSeconds.observe(seconds);
  }

  filtered(source: (typeof SEARCH_SOURCES)[number], bytes: number): void {
    this.#searchedBytes.inc({ source }, bytes);
  }

  compared(partitions: number): void {
    this.#comparisons.inc(partitions);
  }

  jobEnded(ended: 'completed' | 'failed', seconds: number): void {
    this.#jobSeconds.observe(seconds);
    if (ended === 'completed') this.#jobsCompleted.inc();
    else this.#jobsFailed.inc();
  }

  repaired(records: number, bytes: { sent: number; received: number }): void {
    this.#repairedRecords.inc(records);
    this.#repairBytes.inc({ direction: 'sent' }, bytes.sent);
    this.#repairBytes.inc({ direction: 'received' }, bytes.received);
  }

  purgeEnded(outcome: (typeof PURGE_OUTCOMES)[number]): void {
    this.#purges.inc({ outcome });
  }

  get history(): History {
    return this.#recent.history;
  }

  /** The Prometheus text format. */
  async text(): Promise<string> {
    const all = Registry.merge([this.#registry, processRegistry()]);
    all.setDefaultLabels({ node: this.#nodeId });
    return await all.metrics();
  }

  #counter<Label extends string>(name: string, help: string, labelNames: Label[] = []): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: [this.#registry] });
  }

  #histogram(name: string, help: string, buckets: number[]): Histogram {
    return new Histogram({ name, help, buckets, registers: [this.#registry] });
  }
}
