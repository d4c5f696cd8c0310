/** The calls behind backups, restores, exports and imports of a running cluster. */

import { LIMITS } from '@mendlog/core';
import type { PartitionOptions, TokenEntry } from '@mendlog/core/cluster';
import { TokenEntryShape } from '@mendlog/storage/formats';
import { z } from 'zod';
import { mutation, query } from '../../../protocol/binary-call.js';
import { Bytes, Counter, Level, PartitionId, RangeShape } from '../../../protocol/schemas.js';
import type { LostRun } from '../../../quorum/find-lost.js';

const AtLevel = z.object({ partition: PartitionId, consistency: Level });

export interface Described {
  /** Absent if a write created the partition. */
  readonly options?: PartitionOptions | undefined;
  readonly head: number;
  readonly trimmedTo: number;
  readonly purgedTo: number;
  /** Every write with an earlier timestamp has been acknowledged or has timed out. */
  readonly settledMs: number;
  /** Identifies all of its records. Absent if the replicas differ. */
  readonly digest?: string | undefined;
}

export interface Segment {
  /** The first of the segment's counters that are not trimmed. `to` is the last. */
  readonly from: number;
  readonly to: number;
  /** Absent if the replicas differ, or if it is partly trimmed. */
  readonly digest?: Uint8Array | undefined;
}

export interface Loaded {
  readonly added: number;
  /** The watermarks, if they have kept records out; otherwise 0. */
  readonly trimmedTo: number;
  readonly fencedTo: number;
}

export interface Segments {
  readonly segments: readonly Segment[];
  /** The highest trim watermark that the replicas had when they listed them. */
  readonly trimmedTo: number;
}

const READ = { needs: 'read', route: 'partition', scope: 'partition' } as const;

export const transfer = {
  describe: query(AtLevel, READ).returns<Described>(),
  /** The next segments that hold records, from that of a counter on. There are none after the last. */
  segments: query(AtLevel.extend({ from: Counter }), READ).returns<Segments>(),
  /** The records at the start of a range of which no live replica has an intact copy. */
  lost: query(z.object({ partition: PartitionId, range: RangeShape }), READ).returns<LostRun>(),
  /** The stores that founded the cluster, which identify it. Custom engines know of none. */
  founders: query(z.object({}), { needs: 'token', route: 'any node', scope: 'owner' }).returns<
    readonly string[]
  >(),

  /** Stores frames under their own versions on a majority. */
  load: mutation(z.object({ partition: PartitionId, packed: Bytes, trimTo: Counter.optional() }), {
    needs: 'token',
    route: 'partition',
    scope: 'owner',
    // Like other writes, the records are not audited.
    audit: ({ partition, trimTo = 0 }) => (trimTo > 0 ? { partitionId: partition, trimTo } : undefined),
  }).returns<Loaded>(),
  /** A page of the valid tokens in order of ID, with their hashes. */
  tokens: query(z.object({ after: z.string().max(100) }), {
    needs: 'token',
    route: 'any node',
    scope: 'owner',
  }).returns<{
    readonly tokens: readonly TokenEntry[];
  }>(),
  loadTokens: mutation(z.object({ tokens: z.array(TokenEntryShape).max(LIMITS.tokensMax) }), {
    needs: 'token',
    route: 'any node',
    scope: 'owner',
    // An empty list only checks the caller's permission.
    audit: ({ tokens }) =>
      tokens.length > 0 ? { tokens: tokens.map(({ id, name }) => ({ id, name })) } : undefined,
    isCancellable: false,
  }).returns<void>(),
};
