/**
 * The peer calls for quorum reads of keys and ranges. A replica that is recovering a partition may lack acknowledged
 * writes, so it rejects the calls that count toward a quorum with NO_VOTE.
 */

import {
  type ArrivalCursor,
  type ErrorShape,
  LIMITS,
  type Listing,
  type PartitionSummary,
  RUN_BITS,
  type TimeRanges,
} from '@mendlog/core';
import type { FramesResponse, RangeDigest } from '@mendlog/core/quorum';
import type { Outline } from '@mendlog/query';
import { z } from 'zod';
import type { ListedKeys, PackedKeyResponses } from '../key-lookup.ts';
import type { PackedPages } from '../packed-pages.ts';
import { query } from '../peer-call.ts';
import { Bytes, Counter, PartitionId, RangeShape } from '../schemas.ts';
import { type Packed, PageBytes, PartitionOnly, ReplicaCount, ReplicaCounts, Versions } from './shapes.ts';

const Ranges = z.object({
  partition: PartitionId,
  replicas: ReplicaCount.optional(),
  ranges: z.array(RangeShape).max(LIMITS.rangesMax),
});

export type DigestsRequest = z.input<typeof Ranges>;
export type DigestsOutcome = { readonly digests: readonly RangeDigest[] } | { readonly error: ErrorShape };

const Prefixes = PartitionOnly.extend({
  replicas: ReplicaCount,
  prefixes: z.array(z.string()).max(LIMITS.rangesMax),
});
export type PrefixesRequest = z.output<typeof Prefixes>;

const OutlineInput = z.object({
  partition: PartitionId,
  /** The replica count that the caller assumes; 0 for all nodes. */
  replicas: z.int().min(0),
  level: z.int().min(0).max(1),
  range: z.object({ from: Counter, to: Counter }),
  wantsEntry: z.boolean().optional(),
  wantsCleanedTo: z.boolean().optional(),
});

const OutlinesInput = z.object({
  requests: z.array(OutlineInput).min(1).max(LIMITS.searchOutlinesMax),
});

export type OutlineOutcome = Outline | { readonly error: ErrorShape };

/** The partitions, each with the replica count that the caller assumes, and a head for which the witness waits briefly. */
const StatesInput = z.object({
  asked: z.array(z.tuple([PartitionId, ReplicaCount, Counter])).max(LIMITS.rangesMax),
});
export type StatesRequest = z.output<typeof StatesInput>;

/** What a replica holds of a partition. */
export interface ReplicaState extends Pick<PartitionSummary, 'head' | 'records' | 'trimmedTo' | 'purgedTo'> {
  /** 48 bits of the root digest. */
  readonly root: number;
}

export interface StatesResponse {
  /** The store's position at the time of the states. */
  readonly end: ArrivalCursor;
  /** Null where the replica is not in sync. */
  readonly states: readonly (ReplicaState | null)[];
}

export const readCalls = {
  /** Returns this replica's states, as a witness for the readers of another (replica/tails/watch.ts). */
  states: query(StatesInput).returns<StatesResponse>(),
  /** Looks up the current version of each key and, if requested, its record. */
  keys: query(
    z.object({ packed: Bytes, withRecords: z.boolean(), replicas: ReplicaCounts }),
  ).returns<PackedKeyResponses>(),
  /**
   * Returns, for each prefix, whether a put key begins with it, and then the same for the partitions in `more`, which an
   * older node leaves out. Throws NO_VOTE while recovering any of them.
   */
  hasPrefixes: query(
    Prefixes.extend({
      more: z
        .array(Prefixes)
        .max(LIMITS.rangesMax)
        .refine((all) => all.reduce((sum, { prefixes }) => sum + prefixes.length, 0) <= LIMITS.rangesMax)
        .optional(),
    }),
  ).returns<readonly boolean[]>(),

  /**
   * Returns a page of keys, as Store.listKeys() does, or with `scan` as Store.scanKeys() does. Engines without
   * that method ignore `scan`. Throws NO_VOTE while recovering.
   */
  listKeys: query(
    PartitionOnly.extend({
      replicas: ReplicaCount,
      range: z.object({
        prefix: Bytes,
        after: Bytes.optional(),
        limit: z.int().min(1).max(LIMITS.rangesMax),
      }),
      scan: z
        .object({
          runBits: z.int().min(0).max(RUN_BITS.long),
          spans: z
            .array(z.object({ first: Bytes, last: Bytes }))
            .max(LIMITS.rangesMax)
            .readonly()
            .optional(),
        })
        .optional(),
    }),
  ).returns<ListedKeys>(),
  list: query(
    z.object({
      ranges: z.array(z.object({ partition: PartitionId, range: RangeShape })).max(LIMITS.rangesMax),
      /** Whether the response counts toward a quorum. If so, a replica that is not in sync rejects with NO_VOTE. */
      asVote: z.boolean().optional(),
      replicas: ReplicaCount.optional(),
      /** Also asks for the first records of the first listing. */
      withFrames: z.boolean().optional(),
    }),
  ).returns<{ readonly listings: Listing[]; readonly packed?: Uint8Array }>(),
  /**
   * Returns the records of as many ranges as fit in a response, at least one. Throws NO_VOTE while recovering, as do
   * `digests` and `timeRanges`.
   */
  pages: query(Ranges).returns<PackedPages>(),
  digests: query(Ranges).returns<{ readonly digests: readonly RangeDigest[] }>(),
  /** Serves several `digests` requests, each with its own outcome. */
  digestsOfEach: query(
    z.object({
      requests: z
        .array(Ranges)
        .max(LIMITS.rangesMax)
        .refine((all) => all.reduce((sum, { ranges }) => sum + ranges.length, 0) <= LIMITS.rangesMax),
    }),
  ).returns<DigestsOutcome[]>(),
  frames: query(Versions.extend({ bytesMax: PageBytes })).returns<Packed<FramesResponse>>(),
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
  /**
   * Returns outlines: this replica's digests for parts of partitions, which searches and backups compare across a quorum. Serves as
   * many requests, from the first, as fit in a response; at least one. An outcome is NO_VOTE while recovering.
   */
  outlines: query(OutlinesInput).returns<OutlineOutcome[]>(),
};
