/** The pages of a serial partition's snapshot, which gateways and nodes request from its owner. */

import { LIMITS } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import { z } from 'zod';
import { Counter, PartitionId, RangeShape } from './schemas.ts';

/** How far a reader has got with a snapshot. It is all that a cursor needs, so any node can serve the next page. */
const Snapshot = z.object({
  head: Counter,
  /** A trim that reaches this counter would leave a hole between the pages that were read and the next. */
  floor: Counter,
});
export type Snapshot = z.output<typeof Snapshot>;

/** Without `versions` and `keys`, the page has no records, and only begins a snapshot. */
export const SnapshotRequest = z.object({
  partition: PartitionId,
  /** Taken from the previous page. Without it, a snapshot begins at the current head. */
  snapshot: Snapshot.optional(),
  versions: RangeShape.optional(),
  keys: z
    .object({ prefix: z.string(), after: z.string().optional(), limit: z.int().min(1).max(LIMITS.rangesMax) })
    .optional(),
  level: z.enum(['QUORUM', 'ALL']),
});
export type SnapshotRequest = z.output<typeof SnapshotRequest>;

export interface SnapshotPage {
  readonly snapshot: Snapshot;
  readonly trimmedTo: number;
  readonly packed: Uint8Array;
  /** The version at which the next page begins, or the key after which it does. Absent on the last page. */
  readonly next?: string | undefined;
}

/** The level of a snapshot's reads. Undefined for a read from one replica, which must work without a quorum. */
export function snapshotLevelOf(level: Level | undefined): SnapshotRequest['level'] | undefined {
  if (typeof level === 'object' ? level.r === 1 : level === 'ONE') return undefined;
  return level === 'ALL' ? 'ALL' : 'QUORUM';
}
