/** Read repair for keys and ranges: stores missing records on a replica, which may be this node. */

import { encodePacked, type PackedGroup, type Store } from '@mendlog/core';
import type { Cancellation } from '@mendlog/transport/abandonment';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../peers/peer-heartbeats.ts';

interface ReadRepairParts {
  readonly store: Store;
  readonly peers: Pick<Peers, 'self' | 'connectionTo' | 'view'>;
}

/** Stores records on one replica as a read repair. Rejects with the replica's error, or with CONNECTION_LOST. */
export async function sendReadRepair(
  { store, peers }: ReadRepairParts,
  { node, groups }: { readonly node: string; readonly groups: readonly PackedGroup[] },
  opts: { readonly signal?: Cancellation; readonly timeoutMs: number },
): Promise<void> {
  if (node === peers.self) {
    await peers.view.within(peers.view.epoch, () => store.apply(groups, [], 'repair'));
    return;
  }
  const { store: storeThere } = peers.connectionTo(node).call.peer;
  await storeThere.mutate({ packed: encodePacked(groups), source: 'repair' }, opts);
}

interface GatheredRepairs {
  readonly epoch: number;
  readonly groups: PackedGroup[];
  bytes: number;
  readonly stored: Promise<void>;
}

const GATHER_MS = 100;
const GATHERED_BYTES_MAX = 64 * 1024;

/**
 * Returns a function that sends background read repairs, for which no read waits. A repair is sent at once if there was
 * no other in the last GATHER_MS. Otherwise it is batched with others for the same node into one message and one flush,
 * since separate flushes would compete with the following reads.
 */
export function gatherReadRepairs(
  parts: ReadRepairParts & { readonly runtime: Runtime },
  opts: { readonly timeoutMs: number },
): (node: string, groups: readonly PackedGroup[]) => Promise<void> {
  const { runtime, peers } = parts;
  const open = new Map<string, GatheredRepairs>();
  let previousMs = Number.NEGATIVE_INFINITY;
  const begin = (node: string): GatheredRepairs => {
    const stored = runtime.pause(GATHER_MS).then(() => {
      open.delete(node);
      peers.view.expect(batch.epoch);
      return sendReadRepair(parts, { node, groups: batch.groups }, opts);
    });
    const batch: GatheredRepairs = { epoch: peers.view.epoch, groups: [], bytes: 0, stored };
    open.set(node, batch);
    return batch;
  };
  return (node, groups) => {
    const isLone = runtime.now() - previousMs > GATHER_MS;
    previousMs = runtime.now();
    const bytes = groups.reduce((sum, group) => sum + group.bytes.length, open.get(node)?.bytes ?? 0);
    if (isLone || bytes > GATHERED_BYTES_MAX) return sendReadRepair(parts, { node, groups }, opts);
    const batch = open.get(node) ?? begin(node);
    batch.groups.push(...groups);
    batch.bytes = bytes;
    return batch.stored;
  };
}
