import type { Pipeline, QueryRow, TimeTally } from '@mendlog/query';

/** A query and what it has found. */
export interface Answer {
  readonly text: string;
  readonly pipeline: Pipeline;
  readonly rows: readonly QueryRow[];
  /** Of the records behind the rows. Empty if there are none. */
  readonly tallies: readonly TimeTally[];
  /** There are other pages. */
  readonly isPartial: boolean;
}
