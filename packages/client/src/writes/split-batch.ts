/**
 * Splits a batch into requests, so that its appends can move to another node while its puts and deletes keep waiting.
 * The requests alternate between the two kinds, and each partition's writes stay in call order. The puts of one key
 * may fall into different requests, so the sender must admit each later request again (put-order.ts).
 */
import { groupValues } from '@mendlog/core';
import type { WriteRun } from './write-run.ts';

/** The maximum number of requests for a batch. The last one takes whatever is left, and does not fail over. */
export const REQUESTS_MAX = 8;

/**
 * Returns the requests in the order in which they must be sent. `mayReorder` says whether a partition's appends may
 * overtake its puts. A serial partition has one request with appends in flight, so its writes stay together.
 */
export function splitBatch(batch: WriteRun[], mayReorder: (partition: string) => boolean): WriteRun[][] {
  if (batch[0]?.how.isSerial || batch.every(({ isRepeatable }) => isRepeatable === batch[0]?.isRepeatable))
    return [batch];
  // Requests with an even index have the appends.
  const indexes = new Map<WriteRun, number>();
  for (const [partition, runs] of groupValues(batch, (run) => [run.partition, run])) {
    const keepsOrder = !mayReorder(partition);
    let index = 0;
    for (const run of runs) {
      if (!keepsOrder) index = 0;
      if (run.isRepeatable !== (index % 2 === 0)) index++;
      indexes.set(run, index);
    }
    if (index < REQUESTS_MAX) continue;
    // The puts of one key in separate requests wait for each other, which would send only one in each round trip.
    const keys = runs.flatMap((run) => run.putKeys());
    const shared = new Set(keys).size < keys.length ? 1 : REQUESTS_MAX - 1;
    for (const run of runs) if ((indexes.get(run) ?? 0) >= shared) indexes.set(run, REQUESTS_MAX - 1);
  }
  const requests = Array.from({ length: REQUESTS_MAX }, (): WriteRun[] => []);
  for (const run of batch) requests[indexes.get(run) ?? 0]?.push(run);
  return requests.filter(({ length }) => length > 0);
}
