/** Coordinates range reads. Core makes the decisions; this class adds promises and metrics. */

import { MendlogError, type VersionRange } from '@mendlog/core';
import {
  type Level,
  levelText,
  RangeReadCoordinator,
  type RangeReadResult,
  type ReadRepairMode,
} from '@mendlog/core/quorum';
import type { Cancellation } from '@mendlog/transport/abandonment';
import type { ReplicationMetrics } from '../ports/metrics.ts';
import type { ReadOutcome, RequestedLevel } from '../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller } from '../protocol/request-caller.ts';
import { type RangeReadAdapterOptions, rangeReadPorts } from './range-read-adapter.ts';

export interface RangeCoordinatorOptions extends RangeReadAdapterOptions {
  /** The key read coordinator. */
  readonly keys: ConstructorParameters<typeof RangeReadCoordinator>[1];
  readonly metrics: Pick<ReplicationMetrics, 'read' | 'readRepair'>;
  readonly levelOf: (partition: string, level: RequestedLevel) => Level;
  readonly readRepair: ReadRepairMode;
}

export class RangeCoordinator {
  readonly #options: RangeCoordinatorOptions;
  readonly #core: RangeReadCoordinator;

  constructor(options: RangeCoordinatorOptions) {
    this.#options = options;
    this.#core = new RangeReadCoordinator(
      rangeReadPorts(options, () => this.#core),
      options.keys,
    );
  }

  /** Restarts the reads in flight on the replicas of the new membership epoch. */
  epochChanged(): void {
    this.#core.onEpochChanged();
  }

  /** A peer's store was replaced, so responses from the old store no longer count. */
  storeReplaced(nodeId: string): void {
    this.#core.onStoreReplaced(nodeId);
  }

  /**
   * Returns one outcome per range, in order. Rejects with UNAVAILABLE, READ_TIMEOUT, OVERLOADED or TOO_LARGE,
   * and with REQUEST_TIMEOUT if the caller has cancelled.
   */
  async read(
    partition: string,
    ranges: readonly VersionRange[],
    level: RequestedLevel,
    caller: RequestCaller = LOCAL_CALLER,
  ): Promise<ReadOutcome[]> {
    const { metrics, levelOf, readRepair: repair } = this.#options;
    const consistency = levelOf(partition, level);
    const startedMs = this.#options.runtime.now();
    const counted = { level: levelText(consistency), reads: ranges.length };
    const result = await this.#result({ partition, ranges, level: consistency, repair }, caller);
    if (!result.ok) {
      // Ranges that were too large for one response are requested again, and counted then.
      if (result.error.code !== 'TOO_LARGE') metrics.read([{ result: 'failed', ...counted }], 0);
      throw MendlogError.fromShape(result.error);
    }
    metrics.read([{ result: 'answered', ...counted }], (this.#options.runtime.now() - startedMs) / 1000);
    return [...result.outcomes];
  }

  #result(
    request: Parameters<RangeReadCoordinator['submit']>[0],
    caller: RequestCaller,
  ): Promise<RangeReadResult> {
    return new Promise((resolve) => {
      let signal: Cancellation | undefined;
      const cancel = () => this.#core.cancel(read);
      const read = this.#core.submit({ caller, ...request }, (result) => {
        signal?.removeEventListener('abort', cancel);
        resolve(result);
      });
      // A read that has already finished needs no abort listener.
      if (!this.#core.isInFlight(read)) return;
      signal = caller.cancellation;
      signal?.addEventListener('abort', cancel);
    });
  }
}
