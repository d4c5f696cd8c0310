/**
 * Splits a batch into requests, so that its appends can move to another node while its puts and deletes keep waiting.
 * The requests alternate between the two kinds, and each partition's writes stay in call order.
 */
import { isSerialPartition } from '@mendlog/core';
import type { WriteRun } from './write-run.js';

/** The maximum number of requests for a batch. The last one takes whatever is left, and does not fail over. */
export const REQUESTS_MAX = 8;

/**
 * Returns the requests in the order in which they must be sent. The puts of one key share a request, because two
 * requests may reach different coordinators. `mayReorder` says whether a partition's appends may overtake its puts.
 */
export function splitBatch(batch: WriteRun[], mayReorder: (partition: string) => boolean): WriteRun[][] {
  const kinds = batch.map(({ isRepeatable }) => isRepeatable);
  if (kinds.every((kind) => kind === kinds[0])) return [batch];
  const keys = batch.map((run) => run.putKeys().map((key) => `${run.partition}/${key}`));
  const lastUses = new Map(keys.flatMap((names, i) => names.map((name) => [name, i] as const)));
  const requests = Array.from({ length: REQUESTS_MAX }, (): WriteRun[] => []);
  /** Each partition's current request, and the last run that must share it. */
  const places = new Map<string, { request: number; sharedTo: number }>();
  for (const [i, run] of batch.entries()) {
    if (mayReorder(run.partition)) {
      requests[kinds[i] ? 0 : 1]?.push(run);
      continue;
    }
    const place = places.get(run.partition) ?? { request: 0, sharedTo: -1 };
    places.set(run.partition, place);
    const fits = kinds[i] === (place.request % 2 === 0);
    if (!fits && i > place.sharedTo && place.request < REQUESTS_MAX - 1) place.request++;
    for (const name of keys[i] ?? []) place.sharedTo = Math.max(place.sharedTo, lastUses.get(name) ?? i);
    requests[place.request]?.push(run);
  }
  return requests.filter(({ length }) => length > 0);
}

/** Gives serial partitions a request of their own, because an earlier release rejects the whole request for their names. */
export function splitSerial(runs: readonly WriteRun[]): (readonly WriteRun[])[] {
  const isSerial = ({ partition }: WriteRun): boolean => isSerialPartition(partition);
  if (!runs.some(isSerial) || runs.every(isSerial)) return [runs];
  return [runs.filter((run) => !isSerial(run)), runs.filter(isSerial)];
}
