/**
 * Prometheus counters and histograms for events that leave no state elsewhere. They are updated once per
 * group, read or job, never per record.
 */

import { CONSISTENCY_LEVELS, WRITE_LEVELS } from '@mendlog/core/quorum';
import { ENTRY_KINDS, type EntryKind } from '@mendlog/core/repair';
import {
  type CountedReads,
  type CountedWrites,
  PURGE_OUTCOMES,
  READ_OUTCOMES,
  type ReplicationMetrics,
  SEARCH_SOURCES,
  WRITE_OUTCOMES,
} from '../../ports/metrics.ts';
import type { Activity } from '../../protocol/node-status.ts';
import type { Labels, Metric, Sample } from './metric-text.ts';
import { RecentActivity } from './recent-activity.ts';

/** Histogram buckets for reads and writes, in seconds: from a commit on a fast disk up to the request timeouts. */
const LATENCY_BUCKETS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/**
 * Histogram buckets for repair jobs and searches, in seconds: from a comparison of equal Merkle roots up to the
 * streaming of a whole partition.
 */
const JOB_BUCKETS = [0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300];

export class Metrics implements ReplicationMetrics {
  /** The metrics that a scrape renders: these, and those of the node's state once it has started. */
  readonly all: Metric[] = [];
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
    'Repairs that reads triggered on replicas that lacked a record',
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
    'Duration of a search page or aggregate',
    JOB_BUCKETS,
  );
  readonly #searchedBytes = this.#counter(
    'mendlog_search_bytes_total',
    'Bytes of records and columns filtered on this node',
    ['source'],
  );

  readonly #healingEvents = this.#counter(
    'mendlog_healing_events_total',
    'Events in the healing history, by kind',
    ['kind'],
  );
  readonly #healingRecords = this.#counter(
    'mendlog_healing_records_total',
    'Records in the events of the healing history, by kind',
    ['kind'],
  );

  readonly #recent = new RecentActivity();

  constructor() {
    // Initialize every series to 0, because rate() misses the event that creates a series.
    for (const consistency of WRITE_LEVELS)
      for (const outcome of WRITE_OUTCOMES) this.#writes.add(0, { outcome, consistency });
    for (const consistency of CONSISTENCY_LEVELS) {
      for (const outcome of READ_OUTCOMES) this.#reads.add(0, { outcome, consistency });
    }
    for (const outcome of PURGE_OUTCOMES) this.#purges.add(0, { outcome });
    for (const outcome of READ_OUTCOMES) this.#searches.add(0, { outcome });
    for (const source of SEARCH_SOURCES) this.#searchedBytes.add(0, { source });
    for (const kind of ENTRY_KINDS)
      for (const counter of [this.#healingEvents, this.#healingRecords]) counter.add(0, { kind });
    for (const direction of ['sent', 'received']) this.#repairBytes.add(0, { direction });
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
      this.#writes.add(groups, { outcome: result, consistency: level });
      if (result !== 'acknowledged') continue;
      this.#records.add(records);
      this.#bytes.add(bytes);
      this.#writeSeconds.observe(seconds);
    }
  }

  /** Records one read request. */
  read(counts: readonly CountedReads[], seconds: number): void {
    const count = (of: CountedReads['result']) =>
      counts.reduce((sum, { result, reads }) => sum + (result === of ? reads : 0), 0);
    this.#recent.read(count('answered'), count('failed'), seconds);
    for (const { result, level, reads } of counts) {
      this.#reads.add(reads, { outcome: result, consistency: level });
      if (result === 'answered') this.#readSeconds.observe(seconds);
    }
  }

  readRepair(): void {
    this.#readRepairs.add(1);
    this.#recent.readRepair();
  }

  searched(outcome: (typeof READ_OUTCOMES)[number], seconds: number): void {
    this.#searches.add(1, { outcome });
    if (outcome === 'answered') this.#searchSeconds.observe(seconds);
  }

  filtered(source: (typeof SEARCH_SOURCES)[number], bytes: number): void {
    this.#searchedBytes.add(bytes, { source });
  }

  compared(partitions: number): void {
    this.#comparisons.add(partitions);
  }

  jobEnded(ended: 'completed' | 'failed', seconds: number): void {
    this.#jobSeconds.observe(seconds);
    if (ended === 'completed') this.#jobsCompleted.add(1);
    else this.#jobsFailed.add(1);
  }

  repaired(records: number, bytes: { sent: number; received: number }): void {
    this.#repairedRecords.add(records);
    this.#repairBytes.add(bytes.sent, { direction: 'sent' });
    this.#repairBytes.add(bytes.received, { direction: 'received' });
  }

  healed(kind: EntryKind, records: number): void {
    this.#healingEvents.add(1, { kind });
    this.#healingRecords.add(records, { kind });
  }

  purgeEnded(outcome: (typeof PURGE_OUTCOMES)[number]): void {
    this.#purges.add(1, { outcome });
  }

  get activity(): Activity {
    return this.#recent.activity;
  }

  #counter<Label extends string>(name: string, help: string, labelNames: Label[] = []): Counter<Label> {
    const counter = new Counter(name, help, labelNames);
    this.all.push(counter);
    return counter;
  }

  #histogram(name: string, help: string, buckets: number[]): Histogram {
    const histogram = new Histogram(name, help, buckets);
    this.all.push(histogram);
    return histogram;
  }
}

export class Counter<Label extends string> implements Metric {
  readonly name: string;
  readonly help: string;
  readonly type = 'counter';
  readonly #labelNames: readonly Label[];
  readonly #series = new Map<string, { readonly labels: Labels; value: number }>();

  constructor(name: string, help: string, labelNames: readonly Label[]) {
    this.name = name;
    this.help = help;
    this.#labelNames = labelNames;
    if (labelNames.length === 0) this.add(0);
  }

  add(value: number, labels?: Readonly<Record<Label, string>>): void {
    const id = this.#labelNames.map((name) => labels?.[name]).join();
    const series = this.#series.get(id);
    if (series === undefined) this.#series.set(id, { labels: labels ?? {}, value });
    else series.value += value;
  }

  samples(): Sample[] {
    return [...this.#series.values()];
  }
}

class Histogram implements Metric {
  readonly name: string;
  readonly help: string;
  readonly type = 'histogram';
  readonly #buckets: readonly { readonly le: number; count: number }[];
  #sum = 0;
  #count = 0;

  constructor(name: string, help: string, bounds: readonly number[]) {
    this.name = name;
    this.help = help;
    this.#buckets = bounds.map((le) => ({ le, count: 0 }));
  }

  observe(value: number): void {
    this.#sum += value;
    this.#count++;
    for (const bucket of this.#buckets) if (value <= bucket.le) bucket.count++;
  }

  samples(): Sample[] {
    const { name } = this;
    const buckets = [...this.#buckets, { le: '+Inf', count: this.#count }];
    return [
      ...buckets.map(({ le, count }) => ({ metricName: `${name}_bucket`, labels: { le }, value: count })),
      { metricName: `${name}_sum`, value: this.#sum },
      { metricName: `${name}_count`, value: this.#count },
    ];
  }
}
