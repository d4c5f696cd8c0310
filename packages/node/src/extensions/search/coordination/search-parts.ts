/** The dependencies and types that the steps of a search share. */

import type { DigestKernel, TimeWindow } from '@mendlog/core';
import type { EventTimeCache, Extent, Matcher } from '@mendlog/query';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Catalog } from '../../../cluster/catalog/catalog.js';
import type { Log } from '../../../common/log.js';
import type { Placement } from '../../../peers/placement.js';
import type { ReplicationMetrics } from '../../../ports/metrics.js';
import type { PartitionSurvey } from '../../../quorum/partition-survey.js';
import type { RangeCoordinator } from '../../../quorum/range-coordinator.js';
import type { SearchPeers } from '../peer-calls.js';
import type { ReplicaFilter } from './replica-filter.js';

export interface SearchParts {
  readonly runtime: Runtime;
  readonly kernel: DigestKernel;
  readonly matcher: Matcher;
  readonly peers: Pick<SearchPeers, 'self' | 'connectionTo'>;
  readonly placement: Pick<Placement, 'replicaSet'>;
  readonly catalog: Pick<Catalog, 'exists'>;
  readonly survey: Pick<PartitionSurvey, 'outlines'>;
  readonly ranges: Pick<RangeCoordinator, 'read'>;
  readonly replicaFilter: ReplicaFilter;
  readonly spanTimes: EventTimeCache;
  readonly segmentTimes: EventTimeCache;
  /** How many requests for records a search may have in flight: its share of the node's. */
  readonly requestsMax: () => number;
  readonly metrics: Pick<ReplicationMetrics, 'searched' | 'filtered'>;
  readonly log: Log;
  readonly readTimeoutMs: number;
}

/** A row of a partition's digest tree: a span (64,000 counters) or a segment (250 counters). */
export interface Row extends Extent {
  readonly index: number;
  /** The digest of the row's records, or undefined if the replicas disagree. */
  readonly digest: Uint8Array | undefined;
  /** The row's own event times, if known. `times` falls back to wider bounds. */
  exactTimes: TimeWindow | undefined;
}

export type AgreedRow = Row & { readonly digest: Uint8Array };

/**
 * The number of concurrent scans per set of replicas. With several in flight, neither a replica's main thread nor its
 * scan thread waits for the other, or for the network.
 */
export const SCANS_MAX = 6;

export function isAgreed(row: Row): row is AgreedRow {
  return row.digest !== undefined;
}
