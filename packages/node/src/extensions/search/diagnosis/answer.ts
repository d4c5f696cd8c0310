import type { Pipeline, QueryRow, TimeTally } from '@mendlog/query';
import type { Evidence } from './evidence.ts';

/** A query and what it has found. */
export interface Answer {
  readonly evidence: Evidence;
  readonly text: string;
  readonly pipeline: Pipeline;
  readonly rows: readonly QueryRow[];
  /** Counts the result's records by partition and by the source of their time. Empty if there are no records. */
  readonly tallies: readonly TimeTally[];
  /** Whether the result has other pages besides this one. */
  readonly isPartial: boolean;
}

/** An answer that is being checked. */
export interface Inquiry extends Answer {
  /** The partitions that the filter does not exclude by name. */
  readonly partitions: readonly string[];
  /** Receives the warnings that show that the result is not what was meant. */
  readonly mistakes: Set<string>;
}
