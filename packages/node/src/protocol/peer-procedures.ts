/** The RPCs between nodes. They require the cluster secret, and are served by nodes, not gateways. */

import {
  type ApplyResult,
  type ArrivalCursor,
  allRows,
  LIMITS,
  type Listing,
  type Placeholder,
  type RecordKey,
  type TimeRanges,
} from '@mendlog/core';
import type {
  CatalogBallots,
  CatalogEntry,
  EpochBallots,
  TokenEntry,
  TokenStatus,
} from '@mendlog/core/cluster';
import type { Handled } from '@mendlog/core/logs';
import { CONSISTENCY_LEVELS, type FramesResponse, type RangeDigest } from '@mendlog/core/quorum';
import {
  type ItemsResponse,
  JOB_REASONS,
  type PurgeDigest,
  type ReplicaSummary,
  type SymbolsResponse,
  VERIFIED_MAX,
} from '@mendlog/core/repair';
import type { FilterResponse, Outline } from '@mendlog/query';
import { ClusterIdentityShape, TokenEntryShape, TokenId } from '@mendlog/storage/formats';
import { z } from 'zod';
import type { CatalogResponse } from './catalog-messages.js';
import { ArrivalShape } from './consumer-messages.js';
import { FINGERPRINT_BYTES, type FingerprintResponse } from './fingerprint-check.js';
import type { Acknowledgement, Heartbeat } from './heartbeat.js';
import type { PackedKeyResponses } from './key-lookup.js';
import {
  type BallotResponse,
  EpochRequest,
  type MemberReport,
  MembershipShape,
  NodeIds,
  NodeUrl,
  RosterShape,
  type Transfer,
  Zone,
} from './membership-messages.js';
import type { MerkleComparison, TreeView } from './merkle-messages.js';
import type { HeldChanges, NodeHistory, NodeTotals } from './node-status.js';
import type { PackedOutcomes } from './packed-outcomes.js';
import type { PackedPages } from './packed-pages.js';
import type { PackedRange, PackedSnapshots } from './packed-snapshots.js';
import type { PartitionDetails } from './partition-details.js';
import { mutation, query } from './peer-call.js';
import {
  type Clearance,
  ClearanceRequest,
  type Deletion,
  Expiry,
  type ReplicaSize,
  type ReplicaSlices,
  RuleShape,
  SizesRequest,
  SlicesRequest,
  SURVEYED_MAX,
} from './retention-messages.js';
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
  SettingsPatchShape,
  VersionShape,
} from './schemas.js';
import { FilterInput, OutlineInput } from './search-schemas.js';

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
  hasEpochs: z.literal(true).optional(),
  secretCheck: z.string().max(100).optional(),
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

/** Where the records come from. If omitted, they are a write or a hint. */
const Source = z.union([z.literal('repair'), z.object({ purgedTo: Counter })]);
/**
 * The replica count that the caller assumes; 0 for all nodes. If this node disagrees, its responses do not
 * count and writes are FENCED. Earlier releases omit it.
 */
const ReplicaCount = z.int().min(0);
/** One count per group. */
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
  options: PartitionOptionsShape.extend({
    rules: z.array(RuleShape).max(LIMITS.retentionRulesMax).readonly().optional(),
  }),
  floor: Counter,
  chosen: z.boolean().optional(),
});
/** A partition's current and future replica sets. */
const CATALOG_LISTS_MAX = 2;

const ReplicaSummaryShape = z.object({
  root: Bytes,
  trimmedTo: Counter,
  purgedTo: Counter,
  retried: Bytes.optional(),
});

const Segment = z.int().min(0).max(allRows(0).to);

/** Frames, packed as one group. */
type Packed<Result> = Omit<Result, 'frames'> & { readonly packed: Uint8Array };

/** A client's request that another node passes on. */
const FORWARDED = { inAnyEpoch: true, servedBy: 'members' } as const;

export const peer = {
  /** `from` names a sender that is listening. Rejects with BAD_CONFIG if the sender is not a valid peer. */
  heartbeat: query(
    z.object({
      from: NodeId.optional(),
      store: HandshakeRequest.optional(),
      membership: EpochRequest.optional(),
    }),
    { inAnyEpoch: true, priority: 'heartbeat' },
  ).returns<Heartbeat>(),
  totals: query(NoInput, { inAnyEpoch: true }).returns<NodeTotals>(),
  history: query(NoInput, { inAnyEpoch: true }).returns<NodeHistory>(),

  /** The highest counter of each partition, or NO_VOTE if this replica is not in sync on it. */
  heads: query(Partitions).returns<{
    readonly heads: number[];
  }>(),
  /** Forwarded writes for this node to coordinate. */
  write: mutation(BatchWriteInput, FORWARDED).returns<PackedOutcomes>(),
  /** Looks up the current version of each key and, if requested, its record. */
  keys: query(
    z.object({ packed: Bytes, withRecords: z.boolean(), replicas: ReplicaCounts }),
  ).returns<PackedKeyResponses>(),
  /** Corresponds to Store.listKeys(). Throws NO_VOTE. */
  listKeys: query(
    PartitionOnly.extend({
      replicas: ReplicaCount,
      range: z.object({
        prefix: Bytes,
        after: Bytes.optional(),
        limit: z.int().min(1).max(LIMITS.rangesMax),
      }),
    }),
  ).returns<{ readonly keys: readonly RecordKey[] }>(),
  /** Writes are FENCED if the partition is placed elsewhere, or its placement is being decided. */
  store: mutation(RecordsToStore).returns<Acknowledgement>(),
  /** A fast-path write: like `store`, but stores nothing unless this replica knows only lower counters. */
  propose: mutation(z.object({ packed: Bytes, replicas: ReplicaCounts })).returns<{
    readonly stored: Acknowledgement | undefined;
  }>(),
  /**
   * Hint replay, which a busy replica defers. Unlike `store`, it does not check placement, because the
   * records may have been acknowledged.
   */
  replay: mutation(RecordsToStore, { priority: 'replay' }).returns<ApplyResult>(),

  /** These four correspond to the methods of Store. */
  trim: mutation(PartitionAndCounter.extend({ retried: Bytes.optional() })).returns<void>(),
  retriedAppends: query(PartitionOnly).returns<{ readonly packed: Uint8Array }>(),
  fence: mutation(PartitionAndCounter.extend({ purgedTo: Counter })).returns<{ readonly raised: boolean }>(),
  purge: mutation(PartitionAndCounter).returns<void>(),
  /** A digest of this replica's records up to `upTo`. Without it, only the fence and the purge watermark. */
  purgeDigest: query(z.object({ partition: PartitionId, upTo: Counter.optional() })).returns<PurgeDigest>(),

  /** For retention rules: see ReplicaUsage. */
  sizes: query(SizesRequest).returns<ReplicaSize[]>(),
  slices: query(SlicesRequest).returns<ReplicaSlices[]>(),
  clearance: mutation(ClearanceRequest).returns<Clearance>(),
  deletions: query(z.object({ expiries: z.array(Expiry).max(SURVEYED_MAX) })).returns<Deletion[]>(),

  /** How far a consumer at this place has handled the records of some counters. Throws NO_VOTE. */
  handled: query(
    PartitionOnly.extend({ place: ArrivalShape, from: Counter, to: Counter }),
  ).returns<Handled>(),

  list: query(
    z.object({
      ranges: z.array(z.object({ partition: PartitionId, range: RangeShape })).max(LIMITS.rangesMax),
      /** The response is to count towards a quorum: rejects with NO_VOTE if this replica is not in sync. */
      asVote: z.boolean().optional(),
      replicas: ReplicaCount.optional(),
      /** Also asks for the first records of the first listing. Earlier releases ignore it. */
      withFrames: z.boolean().optional(),
    }),
  ).returns<{ readonly listings: Listing[]; readonly packed?: Uint8Array }>(),
  /** As many pages as fit in a response, at least one. Throws NO_VOTE, as do `digests` and `timeRanges`. */
  pages: query(Ranges).returns<PackedPages>(),
  digests: query(Ranges).returns<{ readonly digests: readonly RangeDigest[] }>(),
  frames: query(Versions).returns<Packed<FramesResponse>>(),
  /** For records of which no replica has an intact copy. */
  placeholders: query(Versions).returns<{ readonly placeholders: readonly Placeholder[] }>(),
  /** The counter ranges that hold records of a time window, and whether the partition has any records. */
  timeRanges: query(
    z.object({
      partition: PartitionId,
      replicas: ReplicaCount.optional(),
      fromMs: z.number(),
      toMs: z.number(),
      from: Counter,
      limit: z.int().min(1).max(LIMITS.rangesMax),
    }),
  ).returns<TimeRanges & { readonly isKnown: boolean }>(),

  /** Digest rows that count towards the quorum of a search. Throws NO_VOTE. */
  outline: query(OutlineInput).returns<Outline>(),
  /** Searches segments. The digests prove the result, so the replica need not be in sync. */
  filter: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
  /** The same with `detection`, which the `filter` of an earlier release would ignore. */
  evaluate: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),

  /** Partition summaries (`sides`), and the partitions this node will soon fetch from `from` (`brought`). */
  sides: query(Partitions.extend({ from: NodeId.optional() })).returns<{
    readonly sides: readonly ReplicaSummary[];
    readonly brought: readonly string[];
  }>(),
  /** Snapshots of as many of these partitions as fit in a response, at least one. */
  wholes: query(Partitions).returns<PackedSnapshots>(),
  /** Stores snapshots. Returns each partition's new summary (`sides`), and whether all of it was stored. */
  fill: mutation(
    z.object({ packed: Bytes, sides: z.array(ReplicaSummaryShape).max(LIMITS.batchGroupsMax).readonly() }),
  ).returns<{
    readonly sides: readonly ReplicaSummary[];
    readonly taken: readonly boolean[];
  }>(),

  /** Range streaming: the first page of records in a counter range, and the counter to resume from. */
  stretch: query(
    PartitionOnly.extend({
      from: Counter,
      to: Counter,
      /** The caller's BlockShipping format. Earlier releases ignore it. */
      format: z.string().max(100).optional(),
    }),
  ).returns<PackedRange>(),

  /** The records for the items of a session, as many as fit in a response. */
  items: query(z.object({ partition: PartitionId, items: Bytes })).returns<Packed<ItemsResponse>>(),
  /** `answer` holds the sketch symbols; it is undefined if the segments hold too much for a sketch. */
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
  ).returns<{ readonly answer: SymbolsResponse | undefined }>(),
  rows: query(
    z.object({
      partition: PartitionId,
      level: z.int().min(0).max(10),
      ranges: z.array(z.object({ from: Counter, to: Counter })).max(LIMITS.rowsMax),
    }),
  ).returns<{ readonly rows: Uint8Array }>(),
  root: query(PartitionOnly).returns<ReplicaSummary>(),
  /** The summaries of this replica's partitions in name order, starting after the given name. */
  roots: query(PageOfNames).returns<{
    readonly roots: (ReplicaSummary & { readonly partition: string })[];
  }>(),
  /** Responds when the writes that arrived before it are flushed. */
  verify: query(
    z.object({
      fingerprints: Bytes.refine(({ length }) => length <= VERIFIED_MAX * FINGERPRINT_BYTES),
      suspects: z.array(PartitionId).max(VERIFIED_MAX),
    }),
  ).returns<FingerprintResponse>(),
  held: query(z.object({ after: z.object({ process: z.string().max(100), revision: Counter }).optional() }), {
    inAnyEpoch: true,
  }).returns<HeldChanges>(),
  tree: query(z.object({ partition: PartitionId, reach: Counter }), { inAnyEpoch: true }).returns<TreeView>(),
  /** Compares this replica with another node's. */
  compare: query(z.object({ partition: PartitionId, other: NodeId }), {
    inAnyEpoch: true,
  }).returns<MerkleComparison>(),
  /** Queues a repair job here, for a node that found missing records or received a repair request. */
  repair: mutation(
    z.object({
      partition: PartitionId,
      reason: z.enum(JOB_REASONS),
      nodes: z.array(NodeId).optional(),
      priority: z.int().optional(),
    }),
  ).returns<{ readonly jobId: string }>(),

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
  /** The node's token ids and revocations, omitted if its digest equals `unless`. */
  tokenSummary: query(z.object({ unless: z.string().max(100).optional() })).returns<{
    readonly digest: string;
    readonly summary?: readonly TokenStatus[] | undefined;
    readonly isComplete: boolean;
  }>(),
  /** The known tokens among the first `count` of these ids: as many as fit in a page. */
  tokenPage: query(z.object({ ids: z.array(TokenId).max(LIMITS.tokensMax) }), { inAnyEpoch: true }).returns<{
    readonly tokens: readonly TokenEntry[];
    readonly count: number;
  }>(),
  /** All access tokens in one response, for earlier releases. */
  tokens: query(NoInput, { inAnyEpoch: true }).returns<{ readonly tokens: readonly TokenEntry[] }>(),
  /** Responds when the tokens are flushed. */
  learnTokens: mutation(z.object({ tokens: z.array(TokenEntryShape).max(LIMITS.tokensMax) })).returns<void>(),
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

  /** From a node that was started with `join`. */
  announce: mutation(
    z.object({
      id: NodeId,
      url: NodeUrl,
      zone: Zone,
      storeId: z.string().max(100),
      consistency: z.enum(CONSISTENCY_LEVELS),
      obstacle: z.string().max(1000).optional(),
    }),
    { inAnyEpoch: true },
  ).returns<void>(),
  report: query(z.object({})).returns<MemberReport>(),
  transfers: query(z.object({ to: RosterShape, gone: NodeIds })).returns<Transfer[]>(),
  /** A Paxos request for the next epoch: to accept the value, or without one, to promise. */
  ballot: mutation(
    z.object({ epoch: Counter.optional(), ballot: VersionShape, value: MembershipShape.optional() }),
  ).returns<BallotResponse>(),
  /** Responds with the store's ID once it has all that it acknowledges in earlier epochs. Throws NO_VOTE. */
  barrier: mutation(z.object({})).returns<string>(),
  /** The records that have arrived after a cursor. Without one, only the end of the log. */
  arrivals: query(
    PartitionOnly.extend({
      after: z.object({ storeId: z.string().max(100), arrival: Counter, ordinal: Counter }).optional(),
    }),
  ).returns<{
    readonly packed: Uint8Array;
    readonly purgedTo: number;
    readonly cursor: ArrivalCursor;
    readonly atEnd: boolean;
  }>(),
  /** Trims, and returns the highest trimmed append key of each partition that has one. */
  trimmedKeys: mutation(
    z.object({ trims: z.array(PartitionAndCounter).max(LIMITS.batchGroupsMax) }),
  ).returns<{
    readonly keys: readonly { readonly partition: string; readonly key: RecordKey }[];
  }>(),
};

/** The calls that carry the caller's epoch. */
export const EPOCH_CALLS: readonly string[] = Object.entries(peer).flatMap(([name, call]) =>
  call.inAnyEpoch ? [] : name,
);
