/**
 * Advances a cursor's position in another replica record by record, for a backlog whose delivered versions are too
 * fragmented to remember as runs (delivered-runs.ts). The other replica lists its next records in arrival order, and
 * the serving replica reports how many of them it had received up to the cursor.
 */
import type { TailCursor, TailPlace } from './tail-cursor.ts';
import type { TailNode } from './tail-nodes.ts';
import type { TailReplicas } from './tail-replicas.ts';

const PAGES_MAX = 64;

/** Returns the cursor's advanced position in `other`, or undefined if it cannot advance. Rejects if a replica fails. */
export async function advancePlace(
  replicas: TailReplicas,
  cursor: TailCursor,
  other: TailNode,
): Promise<TailPlace | undefined> {
  const serving = replicas.known.find(({ id }) => id === cursor.node);
  const known = cursor.others.find(({ node }) => node === other.id);
  // Without a position in that store, the cursor's low-water mark skips more than a position near the start would.
  if (serving === undefined || (known === undefined && cursor.lowWater > 0)) return undefined;
  const after = { storeId: cursor.storeId, arrival: cursor.arrival, ordinal: cursor.ordinal };
  let place: TailPlace | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { next, end } = await replicas.end(other, { after: place ?? known, withNext: true });
    if (next === undefined) break;
    const count = (await replicas.end(serving, { after, versions: next.versions })).arrivedBefore ?? 0;
    const [arrival, ordinal] = [next.arrivals[count - 1], next.ordinals[count - 1]];
    if (arrival === undefined || ordinal === undefined) break;
    place = { node: other.id, storeId: end.storeId, arrival, ordinal };
    if (count < next.arrivals.length) break;
  }
  return place;
}
