/** Read repair for keys and ranges: stores missing records on a replica, which may be this node. */
import { encodePacked, type PackedGroup, type Store } from '@mendlog/core';
import type { Peers } from '../peers/peers.js';

interface ReadRepairParts {
  readonly store: Store;
  readonly peers: Pick<Peers, 'self' | 'connectionTo' | 'view'>;
}

/** Rejects with the replica's error, or with CONNECTION_LOST. */
export async function sendReadRepair(
  { store, peers }: ReadRepairParts,
  { node, groups }: { readonly node: string; readonly groups: readonly PackedGroup[] },
  opts: { readonly signal?: AbortSignal; readonly timeoutMs: number },
): Promise<void> {
  if (node === peers.self) {
    await peers.view.within(peers.view.epoch, () => store.apply(groups, [], 'repair'));
    return;
  }
  const { store: storeThere } = peers.connectionTo(node).call.peer;
  await storeThere.mutate({ packed: encodePacked(groups), source: 'repair' }, opts);
}
