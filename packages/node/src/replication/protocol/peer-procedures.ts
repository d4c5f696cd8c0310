/** What nodes ask each other: it needs the cluster secret, and a replica. */

import type { Placeholder, TokenEntry } from '@mendlog/core';
import {
  type ApplyResult,
  allRows,
  type CatalogBallots,
  type CatalogEntry,
  type FramesResponse,
  type ItemsResponse,
  JOB_REASONS,
  LIMITS,
  type Listing,
  type PurgeDigest,
  type RangeDigest,
  type ReplicaSummary,
  type SymbolsResponse,
  type TimeRanges,
  VERIFIED_MAX,
} from '@mendlog/core';
import { z } from 'zod';
import { ClusterIdentityShape } from '../../common/cluster-identity-schema.js';
import { mutation, query } from './binary-call.js';
import type { CatalogResponse } from './catalog-messages.js';
import { FINGERPRINT_BYTES, type FingerprintResponse } from './fingerprint-check.js';
import type { Acknowledgement, Heartbeat } from './heartbeat.js';
import type { PackedKeyResponses } from './key-lookup.js';
import type { MerkleComparison, TreeView } from './merkle-messages.js';
import type { HeldChanges, NodeHistory, NodeTotals } from './node-status.js';
import type { PackedOutcomes } from './packed-outcomes.js';
import type { PackedPages } from './packed-pages.js';
import type { PackedRange, PackedSnapshots } from './packed-snapshots.js';
import type { PartitionDetails } from './partition-details.js';
import {
  BatchWriteInput,
  Bytes,
  Counter,
  NodeId,
  NoInput,
  PartitionId,
  partitionSettings,
  RangeShape,
  ReplicationFactor,
  VersionShape,
} from './schemas.js';
import { TokenEntryShape } from './token-schemas.js';

const PartitionOnly = z.object({ partition: PartitionId });
const Partitions = z.object({ partitions: z.array(PartitionId).max(LIMITS.batchGroupsMax) });
const PartitionAndCounter = z.object({ partition: PartitionId, counter: Counter });
const PageOfNames = z.object({
  after: z.string().max(LIMITS.partitionNameMax),
  limit: z.int().min(1).max(10_000),
});

const Position = z.object({
  storeId: z.string().max(100),
  generation: Counter,
  run: z.string().max(100),
  number: Counter,
});
const Versions = z.object({
  partition: PartitionId,
  versions: z.array(VersionShape).max(LIMITS.batchRecordsMax),
});

const HandshakeRequest = z.object({
  node: NodeId,
  storeId: z.string().max(100),
  votes: z.boolean(),
  process: z.string().max(100).optional(),
  at: z.string().max(1000).optional(),
  position: Position.optional(),
  seen: Position.optional(),
  cluster: z
    .object({
      identity: ClusterIdentityShape.optional(),
      store: z.string().max(100),
      isBlank: z.literal(true).optional(),
      stateMs: z.number().optional(),
    })
    .optional(),
  layout: z
    .object({
      nodes: z.array(NodeId).min(1).max(10_000).readonly(),
      replicationFactor: ReplicationFactor,
    })
    .optional(),
});

/** Where the records come from; a write or a hint unless told. */
const Source = z.union([z.literal('repair'), z.object({ purgedTo: Counter })]);
/**
 * How many replicas whoever asks counts on: 0 for all nodes. Where there are others, no answer counts, and writes are FENCED.
 * One of an older build does not say so.
 */
const ReplicaCount = z.int().min(0);
/** Of each group. */
const ReplicaCounts = z.array(ReplicaCount).max(LIMITS.batchGroupsMax).optional();
const RecordsToStore = z.object({ packed: Bytes, source: Source.optional(), replicas: ReplicaCounts });

const Ranges = z.object({
  partition: PartitionId,
  replicas: ReplicaCount.optional(),
  ranges: z.array(RangeShape).max(LIMITS.rangesMax),
});

const PartitionOptionsShape = z.object({
  replicationFactor: ReplicationFactor.optional(),
  ...partitionSettings,
});
const CatalogEntryShape = z.object({
  partition: PartitionId,
  version: VersionShape,
  exists: z.boolean(),
  options: PartitionOptionsShape,
  floor: Counter,
  chosen: z.boolean().optional(),
});
/** The replicas that a partition has, and those that it will have. */
const CATALOG_LISTS_MAX = 2;

const SideShape = z.object({
  root: Bytes,
  trimmedTo: Counter,
  purgedTo: Counter,
  retried: Bytes.optional(),
});

const Segment = z.int().min(0).max(allRows(0).to);

/** Frames, packed as one group. */
type Packed<Answered> = Omit<Answered, 'frames'> & { readonly packed: Uint8Array };

export const peer = {
  /** `from` is a peer that listens. Rejects with BAD_CONFIG where whoever greets is no peer of this node. */
  heartbeat: query(
    z.object({ from: NodeId.optional(), store: HandshakeRequest.optional() }),
  ).answers<Heartbeat>(),
  totals: query(NoInput).answers<NodeTotals>(),
  history: query(NoInput).answers<NodeHistory>(),

  /** Counters, or NO_VOTE. */
  heads: query(Partitions).answers<{
    readonly heads: number[];
  }>(),
  /** Writes that this node is to coordinate. */
  write: mutation(BatchWriteInput).answers<PackedOutcomes>(),
  /** Who holds the keys of these groups, and their records where they are asked for. */
  keys: query(
    z.object({ packed: Bytes, withRecords: z.boolean(), replicas: ReplicaCounts }),
  ).answers<PackedKeyResponses>(),
  /** Writes of a partition whose place is being decided, or is elsewhere, are FENCED. */
  store: mutation(RecordsToStore).answers<Acknowledgement>(),
  /** As `store`, where this replica knows no counter as high; else nothing is stored. */
  propose: mutation(z.object({ packed: Bytes, replicas: ReplicaCounts })).answers<{
    readonly stored: Acknowledgement | undefined;
  }>(),
  /**
   * What hints have kept for this replica: a busy one has it wait. What was acknowledged, or may have been, is taken in any
   * case.
   */
  replay: mutation(RecordsToStore).answers<ApplyResult>(),

  /** As those of Store. */
  trim: mutation(PartitionAndCounter.extend({ retried: Bytes.optional() })).answers<void>(),
  retriedAppends: query(PartitionOnly).answers<{ readonly packed: Uint8Array }>(),
  fence: mutation(PartitionAndCounter.extend({ purgedTo: Counter })).answers<{ readonly raised: boolean }>(),
  purge: mutation(PartitionAndCounter).answers<void>(),
  /** What this replica holds at or below a counter; without one, its fence and its purge watermark alone. */
  purgeDigest: query(z.object({ partition: PartitionId, upTo: Counter.optional() })).answers<PurgeDigest>(),

  list: query(
    z.object({
      ranges: z.array(z.object({ partition: PartitionId, range: RangeShape })).max(LIMITS.rangesMax),
      /** It is asked for to count as an answer: NO_VOTE where it cannot. */
      asVote: z.boolean().optional(),
      replicas: ReplicaCount.optional(),
    }),
  ).answers<{ readonly listings: Listing[] }>(),
  /** As many pages as fit one answer, one at least. Throws NO_VOTE, as `digests` and `timeRanges` do. */
  pages: query(Ranges).answers<PackedPages>(),
  digests: query(Ranges).answers<{ readonly digests: readonly RangeDigest[] }>(),
  frames: query(Versions).answers<Packed<FramesResponse>>(),
  /** For records of which no replica has an intact copy. */
  placeholders: query(Versions).answers<{ readonly placeholders: readonly Placeholder[] }>(),
  /** Where this replica holds records of a time, and whether it holds any of the partition. */
  timeRanges: query(
    z.object({
      partition: PartitionId,
      replicas: ReplicaCount.optional(),
      fromMs: z.number(),
      toMs: z.number(),
      from: Counter,
      limit: z.int().min(1).max(LIMITS.rangesMax),
    }),
  ).answers<TimeRanges & { readonly isKnown: boolean }>(),

  /** What stands for each of these partitions, and which of them this node is about to bring itself from whoever asks. */
  sides: query(Partitions.extend({ from: NodeId.optional() })).answers<{
    readonly sides: readonly ReplicaSummary[];
    readonly brought: readonly string[];
  }>(),
  /** All records of the first of these partitions, one at least. */
  wholes: query(Partitions).answers<PackedSnapshots>(),
  /** Stores all records of partitions, and says of each what is here then, and whether everything was taken. */
  fill: mutation(
    z.object({ packed: Bytes, sides: z.array(SideShape).max(LIMITS.batchGroupsMax).readonly() }),
  ).answers<{
    readonly sides: readonly ReplicaSummary[];
    readonly taken: readonly boolean[];
  }>(),

  /** The first records of these counters, and where to go on. */
  stretch: query(PartitionOnly.extend({ from: Counter, to: Counter })).answers<PackedRange>(),

  /** The records behind items of a session, as many as fit one answer. */
  items: query(z.object({ partition: PartitionId, items: Bytes })).answers<Packed<ItemsResponse>>(),
  /** No answer where the segments hold too much for a sketch. */
  symbols: query(
    z
      .object({
        partition: PartitionId,
        segments: z.array(z.object({ from: Segment, to: Segment })).max(LIMITS.rangesMax),
        first: z.int().min(0),
        symbols: z.int().min(1),
      })
      .refine(({ first, symbols }) => first + symbols <= LIMITS.sketchSymbolsMax, {
        error: `a sketch has at most ${LIMITS.sketchSymbolsMax} symbols`,
      }),
  ).answers<{ readonly answer: SymbolsResponse | undefined }>(),
  rows: query(
    z.object({
      partition: PartitionId,
      level: z.int().min(0).max(10),
      ranges: z.array(z.object({ from: Counter, to: Counter })).max(LIMITS.rowsMax),
    }),
  ).answers<{ readonly rows: Uint8Array }>(),
  root: query(PartitionOnly).answers<ReplicaSummary>(),
  /** Of the partitions that this replica holds, in order of name, after one. */
  roots: query(PageOfNames).answers<{
    readonly roots: (ReplicaSummary & { readonly partition: string })[];
  }>(),
  /** Responds when the writes that arrived before it are flushed. */
  verify: query(
    z.object({
      fingerprints: Bytes.refine(({ length }) => length <= VERIFIED_MAX * FINGERPRINT_BYTES),
      suspects: z.array(PartitionId).max(VERIFIED_MAX),
    }),
  ).answers<FingerprintResponse>(),
  held: query(
    z.object({ after: z.object({ process: z.string().max(100), revision: Counter }).optional() }),
  ).answers<HeldChanges>(),
  tree: query(z.object({ partition: PartitionId, reach: Counter })).answers<TreeView>(),
  /** This replica against another node's. */
  compare: query(z.object({ partition: PartitionId, other: NodeId })).answers<MerkleComparison>(),
  /** Queues a job here: another node knows that a replica lacks records, or was asked to have it compared. */
  repair: mutation(
    z.object({
      partition: PartitionId,
      reason: z.enum(JOB_REASONS),
      nodes: z.array(NodeId).optional(),
      priority: z.int().optional(),
    }),
  ).answers<{ readonly jobId: string }>(),

  /** Entries in order of name, after one; names that are missing were dropped, up to a counter. */
  catalog: query(PageOfNames).answers<{ readonly entries: CatalogEntry[]; readonly forgottenTo: number }>(),
  /** For a recovering node: accepted entries in order of name, after one. */
  ballots: query(PageOfNames).answers<CatalogBallots>(),
  /** A node of an older build answers with its entries alone. */
  mergeCatalog: mutation(
    z.object({
      /** In force already. */
      entries: z.array(CatalogEntryShape).max(LIMITS.batchRecordsMax),
      promise: z.object({ partition: PartitionId, version: VersionShape }).optional(),
      accept: CatalogEntryShape.extend({
        lists: z.array(z.array(NodeId)).max(CATALOG_LISTS_MAX).optional(),
      }).optional(),
      seal: Counter.optional(),
    }),
  ).answers<CatalogResponse>(),
  /** All that the node knows; one of an older build knows none. */
  tokens: query(NoInput).answers<{ readonly tokens: readonly TokenEntry[] }>(),
  /** Answered when they are on the disk. */
  learnTokens: mutation(z.object({ tokens: z.array(TokenEntryShape).max(LIMITS.tokensMax) })).answers<void>(),
  partition: query(PartitionOnly).answers<PartitionDetails>(),
  /** Carries a change out here, whatever this node thinks who leads. */
  changePartition: mutation(
    z.discriminatedUnion('change', [
      PartitionOnly.extend({ change: z.literal('create'), options: PartitionOptionsShape }),
      PartitionOnly.extend({ change: z.literal('configure'), options: PartitionOptionsShape }),
      PartitionOnly.extend({ change: z.literal('trim'), to: Counter }),
      PartitionOnly.extend({ change: z.literal('drop') }),
    ]),
  ).answers<PartitionDetails>(),
};
