/** The peer calls for hint replay, anti-entropy, tombstone purges and the Merkle view. */

import { type ApplyResult, allRows, LIMITS, type Placeholder, VERSION_BYTES } from '@mendlog/core';
import {
  type ItemsResponse,
  JOB_REASONS,
  type PurgeDigest,
  type ReplicaSummary,
  type SymbolsResponse,
  VERIFIED_MAX,
} from '@mendlog/core/repair';
import { z } from 'zod';
import { FINGERPRINT_BYTES, type FingerprintResponse } from '../fingerprint-check.js';
import type { MerkleComparison, TreeView } from '../merkle-messages.js';
import type { PackedRange, PackedSnapshots } from '../packed-snapshots.js';
import { mutation, query } from '../peer-call.js';
import type { PartitionProof, ProofReport, ScanProgress } from '../proof-messages.js';
import { Bytes, Counter, NodeId, PartitionId } from '../schemas.js';
import {
  type Packed,
  PageBytes,
  PageOfNames,
  PartitionAndCounter,
  PartitionOnly,
  Partitions,
  RecordsToStore,
  Versions,
} from './shapes.js';

const ReplicaSummaryShape = z.object({
  root: Bytes,
  trimmedTo: Counter,
  purgedTo: Counter,
  retried: Bytes.optional(),
});

const Segment = z.int().min(0).max(allRows(0).to);

export const PROOFS_PER_PAGE = 10_000;
export const ABANDONED_CLAIMS_MAX = 256;

const ClaimId = z.string().max(100);

const OfferShape = z.object({
  claim: ClaimId,
  /** Earlier claims of the sender whose pages will not arrive. */
  abandoned: z.array(ClaimId).max(ABANDONED_CLAIMS_MAX),
  groups: z
    .array(z.object({ partition: PartitionId, versions: Bytes }))
    .max(LIMITS.batchGroupsMax)
    .refine(
      (groups) =>
        groups.reduce((sum, { versions }) => sum + versions.length, 0) <=
        LIMITS.batchRecordsMax * VERSION_BYTES,
    ),
});
export type Offer = z.infer<typeof OfferShape>;

export interface OfferResponse {
  /** A byte for each offered record: 1 if the replica holds it. Empty if it holds none. */
  readonly held: Uint8Array;
  /** 0 if the others may be sent. Otherwise, offer them again after this time. */
  readonly waitMs: number;
  /** The page size that the replica's rate limit allows. */
  readonly bytesMax: number;
}

export const repairCalls = {
  /** Precedes `replay` and `fill`, which release the claim. See repair/transfer/intake.ts. */
  offer: mutation(OfferShape).returns<OfferResponse>(),
  /**
   * A page of hints or of a session. Unlike `store`, it does not check placement, because the records may have been
   * acknowledged. It yields to calls, unless it is urgent.
   */
  replay: mutation(RecordsToStore.extend({ claim: ClaimId.optional(), isUrgent: z.boolean().optional() }), {
    priority: 'replay',
  }).returns<ApplyResult>(),
  /** Partition summaries (`sides`), and the partitions this node will soon fetch from `from` (`brought`). */
  sides: query(Partitions.extend({ from: NodeId.optional() })).returns<{
    readonly sides: readonly ReplicaSummary[];
    readonly brought: readonly string[];
  }>(),
  /** Snapshots of as many of these partitions as fit in a response, at least one. */
  wholes: query(Partitions.extend({ bytesMax: PageBytes })).returns<PackedSnapshots>(),
  /** Stores snapshots. Returns each partition's new summary (`sides`), and whether all of it was stored. */
  fill: mutation(
    z.object({
      packed: Bytes,
      sides: z.array(ReplicaSummaryShape).max(LIMITS.batchGroupsMax).readonly(),
      claim: ClaimId.optional(),
    }),
  ).returns<{
    readonly sides: readonly ReplicaSummary[];
    readonly taken: readonly boolean[];
    /** The number of new records of each. Earlier releases omit it. */
    readonly added?: readonly number[];
  }>(),
  /** Range streaming: the first page of records in a counter range, and the counter to resume from. */
  stretch: query(
    PartitionOnly.extend({
      from: Counter,
      to: Counter,
      bytesMax: PageBytes,
      /** The caller's BlockShipping format. Earlier releases ignore it. */
      format: z.string().max(100).optional(),
    }),
  ).returns<PackedRange>(),
  /** The records for the items of a session, as many as fit in a response. */
  items: query(z.object({ partition: PartitionId, items: Bytes, bytesMax: PageBytes })).returns<
    Packed<ItemsResponse>
  >(),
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
  proofReport: query(z.object({})).returns<ProofReport>(),
  /** Continues a deep verification for a moment. It needs the feature `hasLosses`. */
  scanBytes: query(
    z.object({
      id: z.string().max(100),
      partitionId: z.string().max(LIMITS.partitionNameMax).optional(),
      within: z.string().optional(),
      bytesPerSecondMax: Counter,
    }),
    { inAnyEpoch: true },
  ).returns<ScanProgress>(),
  /** This node's proof ledger in name order, starting at the given name. */
  proofs: query(
    z.object({ from: z.string().max(LIMITS.partitionNameMax), limit: z.int().min(1).max(PROOFS_PER_PAGE) }),
    { inAnyEpoch: true },
  ).returns<{ readonly proofs: readonly PartitionProof[] }>(),
  /** The result of a verification, as of `ageMs` before it was sent. */
  verified: mutation(
    Partitions.extend({ isEqual: z.boolean(), ageMs: z.number().min(0), sentAtMs: z.number() }),
  ).returns<void>(),
  /** For records of which no replica has an intact copy. */
  placeholders: query(Versions).returns<{ readonly placeholders: readonly Placeholder[] }>(),
  /** Queues a repair job here, for a node that found missing records or received a repair request. */
  repair: mutation(
    z.object({
      partition: PartitionId,
      reason: z.enum(JOB_REASONS),
      nodes: z.array(NodeId).optional(),
      priority: z.int().optional(),
    }),
  ).returns<{ readonly jobId: string }>(),
  /** This and the next correspond to the methods of Store. */
  fence: mutation(PartitionAndCounter.extend({ purgedTo: Counter })).returns<{ readonly raised: boolean }>(),
  purge: mutation(PartitionAndCounter).returns<void>(),
  /** A digest of this replica's records up to `upTo`. Without it, only the fence and the purge watermark. */
  purgeDigest: query(z.object({ partition: PartitionId, upTo: Counter.optional() })).returns<PurgeDigest>(),
  tree: query(z.object({ partition: PartitionId, reach: Counter }), { inAnyEpoch: true }).returns<TreeView>(),
  /** Compares this replica with another node's. */
  compare: query(z.object({ partition: PartitionId, other: NodeId }), {
    inAnyEpoch: true,
  }).returns<MerkleComparison>(),
};
