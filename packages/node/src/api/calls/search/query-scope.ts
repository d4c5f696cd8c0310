/** What one call of `query` may read: its partitions and its time range, at its consistency level. */

import type { TimeWindow } from '@mendlog/core';
import type { Collector, Confirmations, Matcher, PlanOptions } from '@mendlog/query';

export interface QueryScope {
  readonly matcher: Matcher;
  readonly window: TimeWindow;
  /** The tenant's prefix, which results omit. */
  readonly prefix: string;
  readonly shownName: (partition: string) => string;
  /** The partition's `timeZone` option. */
  zoneOf(partition: string): string | undefined;
  /** Resolves to the partitions that exist. */
  search(query: string, collector: Collector, options: PlanOptions): Promise<string[]>;
  confirmations(partition: string): Confirmations;
  /** The frames that were written last, whatever their times. */
  recent(partition: string, limit: number): Promise<readonly Uint8Array[]>;
}
