/** The peer calls for the catalog of partitions. */

import { LIMITS } from '@mendlog/core';
import type { CatalogBallots, CatalogEntry, EpochBallots } from '@mendlog/core/cluster';
import { z } from 'zod';
import type { CatalogResponse } from '../catalog-messages.js';
import type { PartitionDetails } from '../partition-details.js';
import { mutation, query } from '../peer-call.js';
import { RuleShape } from '../retention-messages.js';
import {
  Counter,
  NodeId,
  PartitionId,
  partitionSettings,
  ReplicationFactor,
  SettingsPatchShape,
  VersionShape,
} from '../schemas.js';
import { FORWARDED, PageOfNames, PartitionOnly } from './shapes.js';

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

/** A partition's current and future replica sets. */
const CATALOG_LISTS_MAX = 2;

export const catalogCalls = {
  /** A page of entries in name order. Missing names with counters up to `forgottenTo` were dropped. */
  catalog: query(PageOfNames, { inAnyEpoch: true }).returns<{
    readonly entries: CatalogEntry[];
    readonly forgottenTo: number;
  }>(),
  /** For a recovering node: a page of accepted entries in name order, and the ballots for the next epoch. */
  ballots: query(PageOfNames).returns<CatalogBallots & { readonly epochs?: EpochBallots }>(),
  /** A node of an earlier release responds with its entries only. */
  mergeCatalog: mutation(
    z.object({
      /** Entries that are already committed. */
      entries: z.array(CatalogEntryShape).max(LIMITS.batchRecordsMax),
      promise: z.object({ partition: PartitionId, version: VersionShape }).optional(),
      accept: CatalogEntryShape.extend({
        lists: z.array(z.array(NodeId)).max(CATALOG_LISTS_MAX).optional(),
      }).optional(),
      seal: Counter.optional(),
      newerThan: z
        .array(z.object({ partition: PartitionId, version: VersionShape }))
        .max(LIMITS.batchRecordsMax)
        .readonly()
        .optional(),
    }),
  ).returns<CatalogResponse>(),
  partition: query(PartitionOnly, FORWARDED).returns<PartitionDetails>(),
  /** Executes a change on this node, whether or not it considers itself the leader. */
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
