/** The events that replication reports for metrics. */

/** The outcomes of a write. `refused`: nothing was written. `unknown`: the records may or may not be stored. */
export const WRITE_OUTCOMES = ['acknowledged', 'refused', 'unknown'] as const;

export const READ_OUTCOMES = ['answered', 'failed'] as const;

/** The outcomes of a tombstone purge. `idle`: nothing was old enough. `unproven`: the replicas still differed. */
export const PURGE_OUTCOMES = ['purged', 'idle', 'unproven', 'failed'] as const;

/** Where a search got its records. `replica`: a replica filtered its own. `merged`: they came from a range read. */
export const SEARCH_SOURCES = ['replica', 'merged'] as const;

/** Totals for the write groups of one request that have the same result and consistency level. */
export interface CountedWrites {
  readonly result: (typeof WRITE_OUTCOMES)[number];
  readonly level: string;
  groups: number;
  records: number;
  bytes: number;
}

/** The number of ranges or keys in one request that have the same result and consistency level. */
export interface CountedReads {
  readonly result: (typeof READ_OUTCOMES)[number];
  readonly level: string;
  reads: number;
}

export interface ReplicationMetrics {
  wrote(counts: readonly CountedWrites[], seconds: number): void;
  read(counts: readonly CountedReads[], seconds: number): void;
  readRepair(): void;
  searched(outcome: (typeof READ_OUTCOMES)[number], seconds: number): void;
  filtered(source: (typeof SEARCH_SOURCES)[number], bytes: number): void;
  compared(partitions: number): void;
  jobEnded(ended: 'completed' | 'failed', seconds: number): void;
  repaired(records: number, bytes: { sent: number; received: number }): void;
  purgeEnded(outcome: (typeof PURGE_OUTCOMES)[number]): void;
}
