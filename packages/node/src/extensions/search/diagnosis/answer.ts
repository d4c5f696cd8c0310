import type { Pipeline, QueryRow, TimeTally } from '@mendlog/query';

/** A query and what it has found. */
export interface Answer {
  readonly text: string;
  readonly pipeline: Pipeline;
  readonly rows: readonly QueryRow[];
  /** Counts the result's records by partition and by the source of their time. Empty if there are no records. */
  readonly tallies: readonly TimeTally[];
  /** Whether the result has other pages besides this one. */
  readonly isPartial: boolean;
}
