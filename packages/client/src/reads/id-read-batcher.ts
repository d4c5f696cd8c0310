/** Batches reads by ID: those for one partition and level in one event-loop iteration share a request. */

import { LIMITS, type MendlogError, toMendlogError } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import type { Span } from '@mendlog/transport/tracing';
import type { NodePool } from '../connections/node-pool.js';
import { traced, traceOf } from '../tracing.js';

interface PendingRead {
  readonly id: string;
  readonly span: Span | undefined;
  readonly resolve: (frames: readonly Uint8Array[]) => void;
  readonly reject: (error: MendlogError) => void;
}

/** The queued reads for one partition and consistency level. */
interface Lane {
  readonly partition: string;
  readonly level: Level | undefined;
  readonly reads: PendingRead[];
}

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

export class IdReadBatcher {
  readonly #pool: NodePool;
  readonly #lanes = new Map<string, Lane>();

  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  /** Returns the frames with this ID. A bare counter can match several. */
  read(partition: string, id: string, level: Level | undefined): Promise<readonly Uint8Array[]> {
    return traced(
      'read',
      partition,
      (span) =>
        new Promise((resolve, reject) => {
          if (this.#lanes.size === 0) this.#pool.runtime.setImmediate(() => this.#send());
          const name = level === undefined ? partition : `${JSON.stringify(level)} ${partition}`;
          let lane = this.#lanes.get(name);
          if (lane === undefined) {
            lane = { partition, level, reads: [] };
            this.#lanes.set(name, lane);
          }
          lane.reads.push({ id, span, resolve, reject });
        }),
    );
  }

  #send(): void {
    const lanes = [...this.#lanes.values()];
    this.#lanes.clear();
    for (const lane of lanes)
      for (let start = 0; start < lane.reads.length; start += LIMITS.rangesMax)
        void this.#request({ ...lane, reads: lane.reads.slice(start, start + LIMITS.rangesMax) });
  }

  async #request(lane: Lane, progress?: Progress): Promise<void> {
    const { partition, level, reads } = lane;
    const { runtime } = this.#pool;
    const input = { partition, ids: reads.map(({ id }) => id), consistency: level };
    try {
      const { records } = await this.#pool.read(partition, ({ call }) =>
        call.batches.read.query(input, traceOf(reads)),
      );
      for (const [i, { resolve }] of reads.entries()) resolve(records[i]?.frames ?? []);
      if (progress !== undefined) progress.lastMs = runtime.now();
    } catch (thrown) {
      const error = toMendlogError(thrown);
      if (reads.length > 1 && (error.code === 'TOO_LARGE' || error.code === 'READ_TIMEOUT'))
        await this.#retryInParts(lane, error, progress ?? { lastMs: runtime.now() });
      else for (const { reject } of reads) reject(error);
    }
  }

  /**
   * Retries a batch that was too large or timed out, in smaller parts. A part may fit or finish in time, and one
   * unreadable record must not fail the rest.
   */
  async #retryInParts({ reads, ...lane }: Lane, error: MendlogError, progress: Progress): Promise<void> {
    for (let start = 0; start < reads.length; ) {
      const round = reads.slice(start, start + (reads.length > PART_READS ? PART_READS : SINGLE_READS));
      start += round.length;
      const parts = reads.length > PART_READS ? [round] : round.map((read) => [read]);
      if (this.#pool.runtime.now() >= progress.lastMs + PATIENCE_MS)
        for (const { reject } of round) reject(error);
      else await Promise.all(parts.map((part) => this.#request({ ...lane, reads: part }, progress)));
    }
  }
}
