/** What one call of `query` may read: its partitions and its time range, at its consistency level. */

import type { PackedGroup, TimeWindow } from '@mendlog/core';
import type { Collector, Confirmations, Matcher, PlanOptions, Reading } from '@mendlog/query';
import type { NeighbourRequest, Neighbours } from './coordination/neighbours.ts';
import type { Findings } from './diagnosis/findings.ts';

export interface QueryScope {
  readonly matcher: Matcher;
  readonly window: TimeWindow;
  /** When the call began. */
  readonly nowMs: number;
  readonly findings: Findings;
  /** The tenant's prefix, which results omit. */
  readonly prefix: string;
  readonly shownName: (partition: string) => string;
  /** The partition's time zone and format. */
  readingOf(partition: string): Reading;
  /**
   * Runs a search into the collector, and resolves to the searched partitions that exist. `only` restricts it to some
   * of the partitions that an earlier search returned.
   */
  search(
    query: string,
    collector: Collector,
    options: PlanOptions,
    only?: readonly string[],
  ): Promise<string[]>;
  /** Yields to the event loop if searches have used up their time slice. */
  pace(): Promise<void> | undefined;
  neighbours(request: NeighbourRequest): Promise<Neighbours>;
  confirmations(partition: string): Confirmations;
  /** Visits the records that were written last to each partition, whatever their times, in any order. */
  sample(partitions: readonly string[], visit: (sample: PackedGroup) => void): Promise<void>;
}
