/** Batches reads by ID: those for one partition and level in one event-loop iteration share a request. */

import { LIMITS, toMendlogError } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import {
  atIterationEnd,
  type Batch,
  type Results,
  SharedCalls,
  sendEachAlone,
  sendInParts,
} from '@mendlog/transport/shared-calls';
import type { Span } from '@mendlog/transport/tracing';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { traced, traceOf } from '../tracing.ts';

interface Read {
  readonly partition: string;
  readonly level: Level | undefined;
  readonly id: string;
  readonly span: Span | undefined;
}

type Frames = readonly Uint8Array[];

/** Returns the frames with this ID. A bare counter can match several. */
export type ReadById = (partition: string, id: string, level: Level | undefined) => Promise<Frames>;

/** When a part of a failed batch last succeeded, or else when the batch failed. */
interface Progress {
  lastMs: number;
}

/** A failed batch is retried in parts of this size, one at a time. A failed part is retried read by read. */
const PART_READS = 128;
/** The number of single-read retries in flight. More would wait for the node's query slots, and be rejected. */
const SINGLE_READS = LIMITS.largeQueriesMax;
/** Retries end when none has succeeded for this long. */
const PATIENCE_MS = 4000;

export function batchingIdReads(pool: NodePool): ReadById {
  const calls = new SharedCalls<Read, Frames>({
    itemsMax: LIMITS.rangesMax,
    untilDue: atIterationEnd(pool.runtime),
  });
  const send = (reads: Batch<Read>): Promise<Results<Frames>> => request(pool, reads);
  return (partition, id, level) => {
    const key = level === undefined ? partition : `${JSON.stringify(level)} ${partition}`;
    return traced('read', partition, (span) => calls.submit(key, { partition, level, id, span }, send));
  };
}

/**
 * Requests a batch. One that is too large or times out is retried in smaller parts: a part may fit or finish in time,
 * and one unreadable record must not fail the rest.
 */
async function request(pool: NodePool, reads: Batch<Read>, progress?: Progress): Promise<Results<Frames>> {
  const [{ partition, level }] = reads;
  const input = { partition, ids: reads.map(({ id }) => id), consistency: level };
  try {
    const { records } = await pool.read(partition, ({ call }) =>
      call.batches.read.query(input, traceOf(reads)),
    );
    if (progress !== undefined) progress.lastMs = pool.runtime.now();
    return reads.map((_, i) => records[i]?.frames ?? []);
  } catch (thrown) {
    const error = toMendlogError(thrown);
    if (reads.length === 1 || (error.code !== 'TOO_LARGE' && error.code !== 'READ_TIMEOUT')) throw error;
    const shared = progress ?? { lastMs: pool.runtime.now() };
    const retry = (part: Batch<Read>): Promise<Results<Frames>> =>
      pool.runtime.now() < shared.lastMs + PATIENCE_MS ? request(pool, part, shared) : Promise.reject(error);
    if (reads.length > PART_READS) return sendInParts(reads, PART_READS, retry);
    return sendInParts(reads, SINGLE_READS, async (part) => sendEachAlone(part, retry));
  }
}
