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
import { FINGERPRINT_BYTES, type FingerprintResponse } from '../fingerprint-check.ts';
import type { MerkleComparison, TreeView } from '../merkle-messages.ts';
import type { PackedRange, PackedSnapshots } from '../packed-snapshots.ts';
import { mutation, query } from '../peer-call.ts';
import { Bytes, Counter, NodeId, PartitionId } from '../schemas.ts';
import {
  type PartitionVerification,
  type ScanProgress,
  ScanRequest,
  type VerificationReport,
} from '../verification-messages.ts';
import {
  type Packed,
  PageBytes,
  PageOfNames,
  PartitionAndCounter,
  PartitionOnly,
  Partitions,
  RecordsToStore,
  Versions,
} from './shapes.ts';

const ReplicaSummaryShape = z.object({
  root: Bytes,
  trimmedTo: Counter,
  purgedTo: Counter,
  retried: Bytes,
});

const Segment = z.int().min(0).max(allRows(0).to);

export const VERIFIED_TIMES_PER_PAGE = 10_000;
export const ABANDONED_RESERVATIONS_MAX = 256;

/** The ID (`claim`) under which a receiver reserves offered records for one sender, so that each is sent once. */
const ReservationId = z.string().max(100);

const OfferShape = z.object({
  claim: ReservationId,
  /** The sender's earlier reservations whose records it will not send after all. */
  abandoned: z.array(ReservationId).max(ABANDONED_RESERVATIONS_MAX),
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
  /** 0 if the records that the replica lacks may be sent now. Otherwise, the time after which to offer them again. */
  readonly waitMs: number;
  /** The page size that the replica's rate limit allows. */
  readonly bytesMax: number;
}

/** The length of a sketch of partitions, which suffices for about 6,000 that differ. */
export const PARTITION_SYMBOLS_MAX = 16_384;

const SketchShape = z.object({
  /** The caller, for the sketch of the partitions that it shares. Omitted for the sketch of all trim watermarks. */
  from: NodeId.optional(),
  symbols: z.int().min(1).max(PARTITION_SYMBOLS_MAX),
  message: Bytes,
});
export type SketchRequest = z.infer<typeof SketchShape>;

type Roots = readonly (ReplicaSummary & { readonly partition: string })[];

export interface SketchDifference {
  /** The replica's summaries that the caller's sketch lacks. */
  readonly roots: Roots;
  /** The IDs of the caller's partitions whose items the replica lacks. */
  readonly ids: readonly number[];
}

export const repairCalls = {
  /**
   * Offers records by version, to learn which the replica lacks and reserve those. The `replay` or `fill` that then sends
   * them ends the reservation. See repair/copying/receive-repairs.ts.
   */
  offer: mutation(OfferShape).returns<OfferResponse>(),
  /**
   * Stores a page of records from hints or an anti-entropy session. Unlike `store`, it does not check that the
   * partition is placed on this node, because the records may have been acknowledged. It yields to client requests
   * unless it is urgent.
   */
  replay: mutation(
    RecordsToStore.extend({ claim: ReservationId.optional(), isUrgent: z.boolean().optional() }),
    {
      priority: 'replay',
    },
  ).returns<ApplyResult>(),
  /**
   * Returns this replica's summary of each partition (`sides`), and the partitions that it will soon fetch from the
   * node `from` by itself (`brought`).
   */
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
      claim: ReservationId.optional(),
    }),
  ).returns<{
    readonly sides: readonly ReplicaSummary[];
    readonly taken: readonly boolean[];
    /** The number of new records in each partition. */
    readonly added: readonly number[];
  }>(),
  /** Range streaming: the first page of records in a counter range, and the counter to resume from. */
  stretch: query(
    PartitionOnly.extend({
      from: Counter,
      to: Counter,
      bytesMax: PageBytes,
      /** The caller's block format, if it can take compressed blocks as they are. */
      format: z.string().max(100).optional(),
    }),
  ).returns<PackedRange>(),
  /** Returns the records that an anti-entropy session asks for in `items`, as many as fit in a response. */
  items: query(z.object({ partition: PartitionId, items: Bytes, bytesMax: PageBytes })).returns<
    Packed<ItemsResponse>
  >(),
  /**
   * Returns symbols of a set reconciliation sketch, from which the caller decodes the differences in these segments.
   * `answer` is undefined if the segments hold too many records for a sketch.
   */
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
  roots: query(PageOfNames).returns<{ readonly roots: Roots }>(),
  /** Decodes the first symbols of the caller's sketch of its partitions. `found` is undefined if they are too few. */
  differingRoots: query(SketchShape).returns<{ readonly found: SketchDifference | undefined }>(),
  /**
   * Compares partition fingerprints (fingerprint-check.ts), once the writes that arrived before the call are flushed.
   */
  verify: query(
    z.object({
      fingerprints: Bytes.refine(({ length }) => length <= VERIFIED_MAX * FINGERPRINT_BYTES),
      suspects: z.array(PartitionId).max(VERIFIED_MAX),
    }),
  ).returns<FingerprintResponse>(),
  proofReport: query(z.object({})).returns<VerificationReport>(),
  /** Advances this node's part of a deep verification briefly, and returns its progress. */
  scanBytes: query(ScanRequest, { inAnyEpoch: true }).returns<ScanProgress>(),
  /** Returns when this node's partitions were last verified and scrubbed, in name order, starting at the given name. */
  proofs: query(
    z.object({
      from: z.string().max(LIMITS.storedNameMax),
      limit: z.int().min(1).max(VERIFIED_TIMES_PER_PAGE),
    }),
    { inAnyEpoch: true },
  ).returns<{ readonly proofs: readonly PartitionVerification[] }>(),
  /** Tells a replica whether these partitions were found equal, as of `ageMs` before the call was sent. */
  verified: mutation(
    Partitions.extend({ isEqual: z.boolean(), ageMs: z.number().min(0), sentAtMs: z.number() }),
  ).returns<void>(),
  /** Returns placeholders (version, key and hash, but no value) for records of which no replica has an intact copy. */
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
  /** Raises the fence, the counter at or below which this replica rejects new writes. See Store.fence(). */
  fence: mutation(PartitionAndCounter.extend({ purgedTo: Counter })).returns<{ readonly raised: boolean }>(),
  /** Raises the purge watermark. See Store.purge() and repair/anti-entropy/purge-adoption.ts. */
  purge: mutation(PartitionAndCounter).returns<void>(),
  /** Returns this replica's fence and purge watermark and, if `upTo` is given, a digest of its records up to it. */
  purgeDigest: query(z.object({ partition: PartitionId, upTo: Counter.optional() })).returns<PurgeDigest>(),
  tree: query(z.object({ partition: PartitionId, reach: Counter }), { inAnyEpoch: true }).returns<TreeView>(),
  /** Compares this replica with another node's. */
  compare: query(z.object({ partition: PartitionId, other: NodeId }), {
    inAnyEpoch: true,
  }).returns<MerkleComparison>(),
};

/** Gives the calls that transfer whole partitions and ranges descriptive names. Their wire names are released. */
export function bulkCalls<Peer extends Record<'sides' | 'wholes' | 'fill' | 'stretch', unknown>>(
  peer: Peer,
): {
  readonly summaries: Peer['sides'];
  readonly fetchSnapshots: Peer['wholes'];
  readonly storeSnapshots: Peer['fill'];
  readonly streamRange: Peer['stretch'];
} {
  return {
    summaries: peer.sides,
    fetchSnapshots: peer.wholes,
    storeSnapshots: peer.fill,
    streamRange: peer.stretch,
  };
}
