/**
 * Advances a cursor's place in another replica record by record, for a backlog that its runs cannot describe. That
 * replica lists its next arrivals, and the serving one says how many of them it had before the cursor.
 */
import type { TailCursor, TailPlace } from './tail-cursor.js';
import type { TailNode } from './tail-nodes.js';
import type { TailReplicas } from './tail-replicas.js';

const PAGES_MAX = 64;

/** Resolves to undefined if the place stays. Rejects if a replica fails. */
export async function advancePlace(
  replicas: TailReplicas,
  cursor: TailCursor,
  other: TailNode,
): Promise<TailPlace | undefined> {
  const serving = replicas.known.find(({ id }) => id === cursor.node);
  const known = cursor.others.find(({ node }) => node === other.id);
  // In a store without a place, the low-water mark skips more than a place near its start would.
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
