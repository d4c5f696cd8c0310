/** The calls behind backups, restores, exports and imports of a running cluster. */

import type { Loaded } from '@mendlog/core';
import { LIMITS } from '@mendlog/core';
import type { PartitionOptions, TokenEntry } from '@mendlog/core/cluster';
import { TokenEntryShape } from '@mendlog/storage/formats';
import { z } from 'zod';
import { mutation, query } from '../../../protocol/binary-call.ts';
import { LastRecordsInput } from '../../../protocol/conditional-writes.ts';
import { Bytes, Counter, Level, PartitionId, RangeShape } from '../../../protocol/schemas.ts';
import { type SnapshotPage, SnapshotRequest } from '../../../protocol/snapshot-pages.ts';
import type { LostRun } from '../../../quorum/find-lost.ts';
import type { LastRecords } from '../../../replica/extension-host.ts';

const AtLevel = z.object({ partition: PartitionId, consistency: Level });

export interface Described {
  /** The partition's options. Absent if the partition was created implicitly by a write. */
  readonly options?: PartitionOptions | undefined;
  readonly head: number;
  readonly trimmedTo: number;
  readonly purgedTo: number;
  /** Every write with an earlier timestamp has been acknowledged or has timed out. */
  readonly settledMs: number;
  /** A digest of all the partition's records. Absent if the replicas differ. */
  readonly digest?: string | undefined;
}

export interface WholePartition extends Described {
  /** All records that `digest` covers. Absent if they are too large, or if the called node lacks an intact copy. */
  readonly packed?: Uint8Array | undefined;
}

export interface Segment {
  /** The segment's first counter that is not trimmed. `to` is its last counter. */
  readonly from: number;
  readonly to: number;
  /** A digest of the segment's records. Absent if the replicas differ, or if the segment is partly trimmed. */
  readonly digest?: Uint8Array | undefined;
}

export type { Loaded };

export interface Segments {
  readonly segments: readonly Segment[];
  /** The highest trim watermark that any replica had when it listed its segments. */
  readonly trimmedTo: number;
}

const READ = { needs: 'read', route: 'partition', scope: 'partition' } as const;
const OWNER = { needs: 'token', route: 'any node', scope: 'owner' } as const;

export const transfer = {
  describe: query(AtLevel, READ).returns<Described>(),
  /** Describes a small partition and returns its records, as they were at one moment. */
  whole: query(AtLevel, { ...OWNER, route: 'partition' }).returns<WholePartition>(),
  /**
   * Lists the next segments (fixed ranges of counters) that hold records, starting with the one that contains `from`.
   * Returns none once `from` is past the last.
   */
  segments: query(AtLevel.extend({ from: Counter }), READ).returns<Segments>(),
  /** Returns the records of a serial partition above a counter, as they are at one moment. */
  lastRecords: query(LastRecordsInput, READ).returns<LastRecords>(),
  /** Returns a page of a serial partition as it was at one head. */
  snapshotPage: query(SnapshotRequest, READ).returns<SnapshotPage | undefined>(),
  /** Returns the run of lost records at the start of a range: those of which no live replica has an intact copy. */
  lost: query(z.object({ partition: PartitionId, range: RangeShape }), READ).returns<LostRun>(),
  /**
   * Returns the hashed IDs of the stores that founded the cluster, which identify it. Empty with a custom storage
   * engine.
   */
  founders: query(z.object({}), OWNER).returns<readonly string[]>(),

  /** Stores encoded records on a majority of the replicas, keeping their original versions. */
  load: mutation(z.object({ partition: PartitionId, packed: Bytes, trimTo: Counter.optional() }), {
    needs: 'token',
    route: 'partition',
    scope: 'owner',
    // Like other writes, the records are not audited.
    audit: ({ partition, trimTo = 0 }) => (trimTo > 0 ? { partitionId: partition, trimTo } : undefined),
  }).returns<Loaded>(),
  /** A page of the valid tokens in order of ID, with their hashes. */
  tokens: query(z.object({ after: z.string().max(100) }), OWNER).returns<{
    readonly tokens: readonly TokenEntry[];
  }>(),
  loadTokens: mutation(z.object({ tokens: z.array(TokenEntryShape).max(LIMITS.tokensMax) }), {
    ...OWNER,
    // An empty list only checks the caller's permission.
    audit: ({ tokens }) =>
      tokens.length > 0 ? { tokens: tokens.map(({ id, name }) => ({ id, name })) } : undefined,
    isCancellable: false,
  }).returns<void>(),
};
