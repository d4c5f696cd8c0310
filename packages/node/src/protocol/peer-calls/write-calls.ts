import { z } from 'zod';
import type { Acknowledgement } from '../heartbeat-messages.ts';
import type { PackedOutcomes } from '../packed-writes.ts';
import { mutation, query } from '../peer-call.ts';
import { BatchWriteInput, Bytes } from '../schemas.ts';
import {
  FORWARDED,
  PartitionAndCounter,
  PartitionOnly,
  Partitions,
  RecordsToStore,
  ReplicaCounts,
} from './shapes.ts';

export const writeCalls = {
  /** The highest counter of each partition, or NOT_IN_SYNC if this replica is not in sync on it. */
  heads: query(Partitions).returns<{
    readonly heads: number[];
  }>(),
  /** Forwarded writes for this node to coordinate. */
  write: mutation(BatchWriteInput, FORWARDED).returns<PackedOutcomes>(),
  /**
   * Stores versioned records on this replica, and responds when they are flushed. Writes are refused as FENCED if the
   * partition is placed on other nodes, or its placement is still being decided.
   */
  store: mutation(RecordsToStore).returns<Acknowledgement>(),
  /** A fast-path write: like `store`, but stores nothing unless this replica knows only lower counters. */
  propose: mutation(z.object({ packed: Bytes, replicas: ReplicaCounts })).returns<{
    readonly stored: Acknowledgement | undefined;
  }>(),
  /** Trims this replica up to a counter. See Store.trim(). */
  trim: mutation(PartitionAndCounter.extend({ retried: Bytes.optional() })).returns<void>(),
  /** Returns the keys, attempts and versions of the trimmed appends that were retries. See Store.retriedAppends(). */
  retriedAppends: query(PartitionOnly).returns<{ readonly packed: Uint8Array }>(),
};
