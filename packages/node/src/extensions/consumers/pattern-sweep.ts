/** Finds the partitions that a pattern's consumer has to look at: among all that exist, and then among those that change. */
import { chunksOf, toMendlogError } from '@mendlog/core';
import { tasksOf } from '@mendlog/transport/tasks';
import type { Uses } from '../../replica/extension-host.ts';
import { type ConsumerStore, consumerId, READ_CONSUMERS_MAX } from './consumer-store.ts';
import type { DuePartitions } from './due-partitions.ts';
import { type PatternWorker, patternsOf } from './pattern-worker.ts';
import type { ReplicaStores } from './replica-stores.ts';

export interface SweepParts extends Uses<'runtime' | 'records'> {
  readonly stored: ConsumerStore;
  readonly stores: ReplicaStores;
}

interface Sweep {
  readonly name: string;
  readonly workers: readonly PatternWorker[];
  /** Called after each page, with whether all partitions are listed. */
  readonly onPage: (isComplete: boolean) => Promise<void>;
  readonly signal: AbortSignal;
}

const RETRY_MS = 250;

/** Adds to the due partitions until the signal aborts. */
export async function sweepAndFollow(
  parts: SweepParts,
  partitions: DuePartitions,
  sweep: Sweep,
): Promise<void> {
  const { runtime, records, stored, stores } = parts;
  const { name, workers, onPage, signal } = sweep;
  const request = { patterns: patternsOf(workers.map(({ selection }) => selection)), sinceMs: 0 };
  while (!signal.aborted) {
    try {
      for await (const { changes, completeMs } of records.tails.changes(request, signal)) {
        const wanted = changes.filter(({ partition }) => workers.some((worker) => worker.sees(partition)));
        // Most of the listed partitions are handled, and few of those that have just changed.
        const isListing = completeMs === undefined;
        for (const chunk of chunksOf(wanted, READ_CONSUMERS_MAX)) {
          const found = isListing
            ? await stored.read(chunk.map(({ partition }) => consumerId(partition, name)))
            : [];
          for (const worker of workers)
            worker.hasPositions ||= chunk.some(({ partition }, i) => found[i] && worker.sees(partition));
          // @mutation sweep-by-head
          for (const [i, change] of chunk.entries())
            if (found[i]?.state !== change.state || stores.hasMoved(change.partition, found[i]))
              partitions.add(change);
        }
        await onPage(!isListing);
      }
    } catch (thrown) {
      // The workers' own calls fail in an outage, and report it.
      if (!signal.aborted && toMendlogError(thrown).code === 'INTERNAL')
        tasksOf(runtime).report('pattern-dispatcher', thrown);
      await runtime.pause(RETRY_MS, signal);
    }
  }
}
