/**
 * Follows a partition's records as they arrive at this replica. Pages are read on demand, so a slow or
 * disconnected consumer holds only a cursor and a listener here.
 */

import {
  compareVersions,
  frameVersion,
  MendlogError,
  ROW_BYTES,
  type Store,
  type TailPage,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Placement } from '../membership/placement.js';
import type { RecordService } from '../protocol/record-service.js';
import { ArrivalWatch } from './arrival-watch.js';

export interface TailsOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly placement: Placement;
  readonly self: string;
}

/** The size of one subscription item: well below the flow-control window, so that several are in flight. */
const PAGE_LIMITS = { recordsMax: 1000, bytesMax: 128 * 1024 };
const NOTHING = new Uint8Array(ROW_BYTES);

export function createTails({
  runtime,
  store,
  placement,
  self,
}: TailsOptions): Pick<RecordService, 'tail' | 'tailEnd'> {
  const replicaSetOf = (partition: string): readonly string[] => {
    const primaries = placement.replicaSet(partition);
    if (!primaries.includes(self)) throw notReplica(`node ${self}`, partition, primaries);
    return primaries;
  };

  return {
    async *tail({ partition, after, fromVersion }, signal): AsyncGenerator<TailPage, void, undefined> {
      replicaSetOf(partition);
      using watch = new ArrivalWatch(store, partition, after);
      while (signal?.aborted !== true) {
        const page = watch.next(PAGE_LIMITS);
        const records =
          fromVersion === undefined
            ? page.records
            : page.records.filter(({ frame }) => compareVersions(frameVersion(frame), fromVersion) >= 0);
        if (records.length > 0) yield { ...page, records };
        // Yield to the event loop while skipping the arrivals of other partitions.
        else if (!page.atEnd) await runtime.nextIteration();
        await watch.arrival(signal);
      }
    },

    async tailEnd(partition, after) {
      const primaries = replicaSetOf(partition);
      const end = store.arrivalEnd();
      const { head = 0, root = NOTHING } = store.summary(partition) ?? {};
      return { primaries, end, head, root, isAllSeen: after !== undefined && isBehindAll(partition, after) };
    },
  };

  function isBehindAll(
    partition: string,
    after: NonNullable<Parameters<RecordService['tailEnd']>[1]>,
  ): boolean {
    const page = store.tail({ after, partitions: new Set([partition]), recordsMax: 1, bytesMax: 1 });
    return page.atEnd && page.records.length === 0;
  }
}

export function notReplica(who: string, partition: string, primaries: readonly string[]): MendlogError {
  return new MendlogError(
    'NOT_REPLICA',
    `${who} holds no replica of ${partition}: use one of ${primaries.join(', ')}`,
    {
      details: { primaries },
    },
  );
}
