/** Asks the live replicas of each partition for its head (highest counter) and its trim watermark. */

import { VERSION_HIGHEST } from '@mendlog/core';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';

export type HeadSources = Uses<'store' | 'peers' | 'placement'>;

export type Heads = Map<string, { readonly head: number; readonly trimmedTo: number }>;

const NO_RECORDS = { from: VERSION_HIGHEST, to: VERSION_HIGHEST, limit: 1 };

/** Returns the head and trim watermark by partition. Omits the partitions of which no replica responds. */
export async function partitionHeads(
  { store, peers, placement }: HeadSources,
  partitions: readonly string[],
  caller: RequestCaller,
): Promise<Heads> {
  const byNode = new Map<string, string[]>();
  // One replica may be far behind, as after a restart.
  for (const partition of partitions)
    for (const node of peers.worthWaitingFor(placement.oldReplicas(partition)))
      byNode.getOrInsertComputed(node, () => []).push(partition);
  const heads: Heads = new Map();
  await Promise.allSettled(
    [...byNode].map(async ([node, names]) => {
      const ranges = names.map((partition) => ({ partition, range: NO_RECORDS }));
      const listings =
        node === peers.self
          ? names.map((partition) => store.list(partition, NO_RECORDS))
          : (await peers.connectionTo(node).call.peer.list.query({ ranges }, forwardedFor(caller))).listings;
      for (const [i, { head, trimmedTo }] of listings.entries()) {
        const other = heads.get(names[i] as string) ?? { head, trimmedTo };
        heads.set(names[i] as string, {
          head: Math.max(head, other.head),
          trimmedTo: Math.max(trimmedTo, other.trimmedTo),
        });
      }
    }),
  );
  return heads;
}
