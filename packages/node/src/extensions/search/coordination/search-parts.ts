/** The dependencies and types that the steps of a search share. */

import type { TimeWindow } from '@mendlog/core';
import type { EventTimeCache, Extent, OutlineRow } from '@mendlog/query';
import type { Uses } from '../../../replica/extension-host.ts';
import type { SearchPeers } from '../peer-calls.ts';
import type { ReplicaFilter, ReplicaFilterOptions } from './replica-filter.ts';

export interface SearchParts
  extends ReplicaFilterOptions,
    Uses<'log' | 'kernel' | 'placement' | 'catalog' | 'ranges' | 'survey'> {
  /** Lists a partition's keys, if the storage engine can. */
  readonly entries: Uses<'records'>['records']['entries'] | undefined;
  readonly peers: Pick<SearchPeers, 'self' | 'connectionTo'>;
  readonly replicaFilter: ReplicaFilter;
  readonly spanTimes: EventTimeCache;
  readonly segmentTimes: EventTimeCache;
  /** How many requests for records a search may have in flight: its share of the node's. */
  readonly requestsMax: () => number;
}

/** A row of a partition's digest tree: a span (64,000 counters) or a segment (250 counters). */
export interface Row extends Extent, OutlineRow {
  /** The row's own event times, if known. `times` falls back to wider bounds. */
  exactTimes: TimeWindow | undefined;
}

export type AgreedRow = Row & { readonly digest: Uint8Array };

/**
 * The number of concurrent scans per set of replicas. With several in flight, neither a replica's main thread nor its
 * scan thread waits for the other, or for the network.
 */
export const SCANS_MAX = 6;

export function isAgreed<One extends Row>(row: One): row is One & AgreedRow {
  return row.digest !== undefined;
}
