/**
 * Asks one live replica of each partition for its head (highest counter) and its trim watermark. Both are lower bounds,
 * because that replica may be behind.
 */

import { VERSION_HIGHEST } from '@mendlog/core';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';

export type HeadSources = Uses<'store' | 'peers' | 'placement'>;

type Heads = Map<string, { readonly head: number; readonly trimmedTo: number }>;

const NO_RECORDS = { from: VERSION_HIGHEST, to: VERSION_HIGHEST, limit: 1 };

/** Returns the head and trim watermark by partition. Omits the partitions whose replica does not respond. */
export async function partitionHeads(
  { store, peers, placement }: HeadSources,
  partitions: readonly string[],
  caller: RequestCaller,
): Promise<Heads> {
  const byNode = new Map<string, string[]>();
  for (const partition of partitions) {
    const node = peers.fitness.coordinatorAmong(placement.oldReplicas(partition));
    if (node !== undefined) byNode.set(node, [...(byNode.get(node) ?? []), partition]);
  }
  const heads: Heads = new Map();
  await Promise.allSettled(
    [...byNode].map(async ([node, names]) => {
      const ranges = names.map((partition) => ({ partition, range: NO_RECORDS }));
      const listings =
        node === peers.self
          ? names.map((partition) => store.list(partition, NO_RECORDS))
          : (await peers.connectionTo(node).call.peer.list.query({ ranges }, forwardedFor(caller))).listings;
      for (const [i, listing] of listings.entries()) heads.set(names[i] as string, listing);
    }),
  );
  return heads;
}
