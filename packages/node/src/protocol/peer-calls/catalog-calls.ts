/** The peer calls for the catalog of partitions. */

import { LIMITS, TAG_BYTES } from '@mendlog/core';
import {
  CATALOG_ROWS,
  type CatalogBallots,
  type CatalogEntry,
  type EpochBallots,
} from '@mendlog/core/cluster';
import { z } from 'zod';
import {
  type CatalogDifferences,
  type CatalogOutcome,
  type CatalogResponse,
  COMPARED_ROWS_MAX,
  SHARED_REQUESTS_MAX,
} from '../catalog-messages.ts';
import type { PartitionDetails } from '../partition-details.ts';
import { mutation, query } from '../peer-call.ts';
import {
  Counter,
  NodeId,
  PartitionId,
  partitionSettings,
  ReplicationFactor,
  RuleShape,
  SettingsPatchShape,
  VersionShape,
} from '../schemas.ts';
import { FORWARDED, PageOfNames, PartitionAndCounter, PartitionOnly } from './shapes.ts';

const PartitionOptionsShape = z.object({
  replicationFactor: ReplicationFactor.optional(),
  ...partitionSettings,
});

const CatalogEntryShape = z.object({
  partition: PartitionId,
  version: VersionShape,
  exists: z.boolean(),
  options: PartitionOptionsShape.extend({
    rules: z.array(RuleShape).max(LIMITS.retentionRulesMax).readonly().optional(),
  }),
  floor: Counter,
  chosen: z.boolean().optional(),
});

/** The maximum number of replica lists in a proposal: the partition's current one and its future one. */
const CATALOG_LISTS_MAX = 2;

const CatalogRequestShape = z.object({
  /** Entries that are already committed. */
  entries: z.array(CatalogEntryShape).max(LIMITS.batchRecordsMax).readonly(),
  promise: z.object({ partition: PartitionId, version: VersionShape }).optional(),
  accept: CatalogEntryShape.extend({
    lists: z.array(z.array(NodeId).readonly()).max(CATALOG_LISTS_MAX).readonly().optional(),
  }).optional(),
  seal: Counter.optional(),
  newerThan: z
    .array(z.object({ partition: PartitionId, version: VersionShape }))
    .max(LIMITS.batchRecordsMax)
    .readonly()
    .optional(),
});

/** Far more entries than a bucket of a full catalog has. */
const ROW_HASHES_MAX = 1024;

const CatalogRowShape = z.object({
  index: z
    .int()
    .min(0)
    .max(CATALOG_ROWS - 1),
  isListed: z.boolean(),
  hashes: z.array(z.string().max(TAG_BYTES)).max(ROW_HASHES_MAX).readonly(),
});

export const catalogCalls = {
  compareCatalog: query(z.object({ rows: z.array(CatalogRowShape).max(COMPARED_ROWS_MAX) }), {
    inAnyEpoch: true,
  }).returns<CatalogDifferences>(),
  /** Returns a page of catalog entries in name order, for the previous release. See CatalogDifferences. */
  catalog: query(PageOfNames, { inAnyEpoch: true }).returns<{
    readonly entries: CatalogEntry[];
    readonly forgottenTo: number;
  }>(),
  /**
   * Returns Paxos state for a recovering node: a page of accepted catalog entries in name order, and the ballots for
   * the next membership epoch.
   */
  ballots: query(PageOfNames).returns<CatalogBallots & { readonly epochs?: EpochBallots }>(),
  /** Merges committed catalog entries, and handles the Paxos request that comes with them (see CatalogRequest). */
  mergeCatalog: mutation(CatalogRequestShape).returns<CatalogResponse>(),
  /** Handles several requests like `mergeCatalog`, each with its own outcome. */
  changeCatalog: mutation(
    z.object({ requests: z.array(CatalogRequestShape).max(SHARED_REQUESTS_MAX) }),
  ).returns<CatalogOutcome[]>(),
  /** Raises the fences of partitions that are being dropped. Returns for each whether that succeeded. */
  fenceAll: mutation(z.object({ fences: z.array(PartitionAndCounter).max(SHARED_REQUESTS_MAX) })).returns<
    boolean[]
  >(),
  partition: query(PartitionOnly, FORWARDED).returns<PartitionDetails>(),
  /** Executes a partition change on this node, whether or not it considers itself the partition's coordinator. */
  changePartition: mutation(
    z.discriminatedUnion('change', [
      PartitionOnly.extend({ change: z.literal('create'), options: PartitionOptionsShape }),
      PartitionOnly.extend({ change: z.literal('configure'), options: PartitionOptionsShape }),
      PartitionOnly.extend({ change: z.literal('update'), patch: SettingsPatchShape }),
      PartitionOnly.extend({ change: z.literal('trim'), to: Counter }),
      PartitionOnly.extend({ change: z.literal('drop') }),
    ]),
    FORWARDED,
  ).returns<PartitionDetails>(),
};
