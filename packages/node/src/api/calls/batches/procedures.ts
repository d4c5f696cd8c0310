/** Packed record batches, sent by the Mendlog client and gateways over a binary connection. */

import { type ErrorShape, LIMITS, type Version } from '@mendlog/core';
import type { SerialOutcome } from '@mendlog/core/extensions';
import type { TailEnd, TailItem } from '@mendlog/transport/tail';
import { z } from 'zod';
import { mutation, query, subscription } from '../../../protocol/binary-call.ts';
import { ConditionalWritesInput } from '../../../protocol/conditional-writes.ts';
import type { PackedKeyOutcomes, PackedOutcomes } from '../../../protocol/packed-writes.ts';
import type { KeyedResult } from '../../../protocol/record-service.ts';
import {
  AnyLevel,
  ArrivalShape,
  BatchWriteInput,
  Bytes,
  Counter,
  KeyedAppendInput,
  PartitionId,
  RangeShape,
  RecordIdText,
  VersionShape,
} from '../../../protocol/schemas.ts';

/** The position in the node's arrival order after which to read. Defaults to the start. */
const after = ArrivalShape.optional();

const READ = { needs: 'read', route: 'local', scope: 'custom' } as const;
const SMALL_READ = { ...READ, takesSlot: false };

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
  write: mutation(BatchWriteInput, {
    needs: 'token',
    route: 'local',
    scope: 'custom',
    audit: false,
  }).returns<PackedOutcomes>(),

  /** Finds appends whose outcome is unknown, and gives none a new version (see `WriteOptions.settles`). */
  settle: mutation(BatchWriteInput.pick({ packed: true, consistency: true }), {
    needs: 'token',
    route: 'local',
    scope: 'custom',
    audit: false,
  }).returns<PackedOutcomes>(),

  appendOnce: mutation(KeyedAppendInput, {
    needs: 'append',
    route: 'local',
    scope: 'custom',
    audit: false,
  }).returns<KeyedResult>(),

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
    { needs: 'append', route: 'local', scope: 'custom', audit: false },
  ).returns<(KeyedResult | { readonly ok: false; readonly error: ErrorShape })[]>(),

  /**
   * Performs independent writes to serial partitions, each all or none and with its own conditions and outcome.
   * Permissions are checked per record.
   */
  writeAll: mutation(ConditionalWritesInput, {
    needs: 'token',
    route: 'local',
    scope: 'custom',
    audit: false,
  }).returns<SerialOutcome[]>(),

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

  /** Streams pages of records as they arrive at this node. */
  tail: subscription(
    z.object({
      partition: PartitionId,
      after,
      fromVersion: VersionShape.optional(),
      fromTimeMs: z.int().optional(),
      withProgress: z.boolean().optional(),
    }),
    READ,
  ).returns<TailItem>(),

  /** Returns the current end of this node's arrival order. */
  tailEnd: query(
    z.object({
      partition: PartitionId,
      after,
      fingerprints: z.array(z.int()).max(LIMITS.rangesMax).optional(),
      withNext: z.boolean().optional(),
      versions: Bytes.optional(),
    }),
    SMALL_READ,
  ).returns<TailEnd>(),
};
