/** Packed record batches, sent by the Mendlog client and gateways over a binary connection. */

import { type ErrorShape, LIMITS, type Version } from '@mendlog/core';
import type { SerialOutcome } from '@mendlog/core/extensions';
import type { ChangesPage, FollowPage } from '@mendlog/transport/tail';
import { z } from 'zod';
import { mutation, query, subscription } from '../../../protocol/binary-call.ts';
import { ConditionalWritesInput } from '../../../protocol/conditional-writes.ts';
import type { PackedKeyOutcomes, PackedOutcomes } from '../../../protocol/packed-writes.ts';
import type { KeyedResult } from '../../../protocol/record-service.ts';
import {
  AnyLevel,
  BatchWriteInput,
  Bytes,
  Counter,
  CursorShape,
  KeyedAppendInput,
  PartitionId,
  PartitionPatterns,
  RangeShape,
  RecordIdText,
} from '../../../protocol/schemas.ts';

const READ = { needs: 'read', route: 'local', scope: 'custom' } as const;
const SMALL_READ = { ...READ, takesSlot: false };
const WRITE = { needs: 'token', route: 'local', scope: 'custom', audit: false } as const;
const APPEND = { ...WRITE, needs: 'append' } as const;

const IdReads = z.object({
  partition: PartitionId,
  ids: z.array(RecordIdText).min(1).max(LIMITS.rangesMax),
  consistency: AnyLevel.optional(),
});
export type IdReads = z.output<typeof IdReads>;

/** The records of each requested ID, in order. */
export interface ReadRecords {
  readonly records: { readonly frames: readonly Uint8Array[]; readonly repaired: boolean }[];
}

export const batches = {
  /** Writes a batch of records. Permissions are checked per record, since a batch can mix appends, puts and deletes. */
  write: mutation(BatchWriteInput, WRITE).returns<PackedOutcomes>(),

  /** Finds appends whose outcome is unknown, and gives none a new version (see `WriteOptions.settles`). */
  settle: mutation(
    BatchWriteInput.pick({ packed: true, consistency: true }),
    WRITE,
  ).returns<PackedOutcomes>(),

  appendOnce: mutation(KeyedAppendInput, APPEND).returns<KeyedResult>(),

  /**
   * Performs several independent appends of one value each, every one with its own idempotency key and outcome. The
   * rate limit counts them as one request.
   */
  appendEachOnce: mutation(
    z.object({
      appends: z
        .array(KeyedAppendInput.extend({ values: z.array(Bytes).length(1).readonly() }))
        .min(1)
        .refine(
          (all) => all.reduce((sum, { rest = [] }) => sum + 1 + rest.length, 0) <= LIMITS.keyedAppendsMax,
        ),
    }),
    APPEND,
  ).returns<(KeyedResult | { readonly ok: false; readonly error: ErrorShape })[]>(),

  /**
   * Performs independent writes to serial partitions, each all or none and with its own conditions and outcome.
   * Permissions are checked per record.
   */
  writeAll: mutation(ConditionalWritesInput, WRITE).returns<SerialOutcome[]>(),

  /** Returns a serial partition's highest counter. */
  head: query(z.object({ partition: PartitionId }), SMALL_READ).returns<number>(),

  /** Does nothing. A client times it to compare its links to the nodes. */
  probe: query(z.object({ padding: Bytes }), { ...SMALL_READ, needs: 'token' }).returns<null>(),

  /** Reads the latest record of each key. `packed` holds the keys, grouped by partition. */
  get: query(
    z.object({ packed: Bytes, consistency: AnyLevel.optional() }),
    SMALL_READ,
  ).returns<PackedKeyOutcomes>(),

  read: query(IdReads, READ).returns<ReadRecords>(),

  /**
   * Performs the small reads of several partitions, each with its own outcome. Those that do not fit in the response
   * fail with TOO_LARGE.
   */
  readEach: query(
    z.object({
      reads: z
        .array(IdReads)
        .min(1)
        .refine((all) => all.reduce((sum, { ids }) => sum + ids.length, 0) <= LIMITS.sharedReadsMax),
    }),
    READ,
  ).returns<(ReadRecords | { readonly error: ErrorShape })[]>(),

  scan: query(
    z.object({
      partition: PartitionId,
      range: RangeShape,
      /** Also returns erasers (the markers that replace erased records), which a backup needs. */
      withErasers: z.boolean().optional(),
      time: z.object({ fromMs: z.int().optional(), toMs: z.int().optional() }).optional(),
      consistency: AnyLevel.optional(),
    }),
    READ,
  ).returns<{
    readonly packed: Uint8Array;
    readonly next?: Version | undefined;
    readonly isKnown: boolean;
    readonly repaired: boolean;
  }>(),

  entries: query(
    z.object({
      partition: PartitionId,
      range: z.object({
        prefix: z.string(),
        after: z.string().optional(),
        limit: z.int().min(1).max(LIMITS.rangesMax),
        except: z.array(z.string()).max(LIMITS.rangesMax).readonly().optional(),
        since: z.object({ counter: Counter, timeMs: z.int() }).optional(),
      }),
      consistency: AnyLevel.optional(),
    }),
    READ,
  ).returns<{ readonly packed: Uint8Array; readonly next?: string | undefined }>(),

  /** Streams a partition's records from a cursor. */
  follow: subscription(
    z.object({
      partition: PartitionId,
      cursor: CursorShape,
      knownState: z.string().max(100).optional(),
      consistency: AnyLevel.optional(),
      here: z.enum(['unless behind', 'even if behind']).optional(),
    }),
    READ,
  ).returns<FollowPage>(),

  /** Streams the names of the partitions that change. */
  changes: subscription(
    z.object({
      patterns: PartitionPatterns,
      sinceMs: Counter.optional(),
      everyMs: z.int().min(10).max(10_000).optional(),
      here: z.boolean().optional(),
    }),
    READ,
  ).returns<ChangesPage>(),

  /** Returns the time that this process would give a write now. */
  time: query(z.object({}), SMALL_READ).returns<number>(),
};
