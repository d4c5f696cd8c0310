/** Packed record batches, sent by the Mendlog client and gateways over a binary connection. */

import { type ArrivalCursor, LIMITS, type Version } from '@mendlog/core';
import { z } from 'zod';
import { mutation, query, subscription } from '../../replication/protocol/binary-call.js';
import type { PackedKeyOutcomes, PackedOutcomes } from '../../replication/protocol/packed-outcomes.js';
import {
  AnyLevel,
  BatchWriteInput,
  Bytes,
  Counter,
  PartitionId,
  RangeShape,
  RecordIdText,
  VersionShape,
} from '../../replication/protocol/schemas.js';
import type { TailEnd } from '../../replication/protocol/tail-end.js';

const CursorShape = z.object({
  storeId: z.string().min(1).max(100),
  arrival: Counter,
  ordinal: z.int().min(0).max(0xffff),
});
/** If omitted, starts at the first arrival. */
const after = CursorShape.optional();

export interface TailItem {
  readonly packed: Uint8Array;
  /** One entry per record. */
  readonly arrivals: number[];
  readonly ordinals: number[];
  readonly cursor: ArrivalCursor;
}

export const batches = {
  /** Permissions are checked per record, since a batch can mix operations. */
  write: mutation(BatchWriteInput, 'token').returns<PackedOutcomes>(),

  /** Groups of record keys. */
  get: query(
    z.object({ packed: Bytes, consistency: AnyLevel.optional() }),
    'read',
  ).returns<PackedKeyOutcomes>(),

  read: query(
    z.object({
      partition: PartitionId,
      ids: z.array(RecordIdText).min(1).max(LIMITS.rangesMax),
      consistency: AnyLevel.optional(),
    }),
    'read',
  ).returns<{ readonly records: { readonly frames: readonly Uint8Array[]; readonly repaired: boolean }[] }>(),

  scan: query(
    z.object({
      partition: PartitionId,
      range: RangeShape,
      time: z.object({ fromMs: z.int().optional(), toMs: z.int().optional() }).optional(),
      consistency: AnyLevel.optional(),
    }),
    'read',
  ).returns<{
    readonly packed: Uint8Array;
    readonly next?: Version | undefined;
    readonly isKnown: boolean;
    readonly repaired: boolean;
  }>(),

  /** Streams pages of records as they arrive at this node. Sends nothing while there are none. */
  tail: subscription(
    z.object({
      partition: PartitionId,
      after,
      /** Skips records with lower versions. */
      fromVersion: VersionShape.optional(),
    }),
    'read',
  ).returns<TailItem>(),

  /** Returns the current end of this node's arrival order. */
  tailEnd: query(z.object({ partition: PartitionId, after }), 'read').returns<TailEnd>(),
};
