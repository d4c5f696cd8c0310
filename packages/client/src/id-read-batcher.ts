/** Batches reads by ID: those for one partition and level in one event-loop iteration share a request. */
import { type Level, LIMITS, type MendlogError, toMendlogError } from '@mendlog/core';
import type { Span } from '@mendlog/transport/tracing';
import type { NodePool } from './connection-pool.js';
import { traced, traceOf } from './tracing.js';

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

export class ReadBatcher {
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

  async #request({ partition, level, reads }: Lane): Promise<void> {
    const input = { partition, ids: reads.map(({ id }) => id), consistency: level };
    try {
      const { records } = await this.#pool.read(partition, ({ call }) =>
        call.batches.read.query(input, traceOf(reads)),
      );
      for (const [i, { resolve }] of reads.entries()) resolve(records[i]?.frames ?? []);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      // Retry individually: each may fit by itself, and one unreadable record must not fail the rest.
      const shouldSplit = reads.length > 1 && (error.code === 'TOO_LARGE' || error.code === 'READ_TIMEOUT');
      for (const read of reads)
        if (shouldSplit) void this.#request({ partition, level, reads: [read] });
        else read.reject(error);
    }
  }
}
