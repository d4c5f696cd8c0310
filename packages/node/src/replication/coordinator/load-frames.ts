/**
 * Stores records that already have versions, from a backup or an export. They obey trims and fences like any write.
 * A replica that misses them gets them by anti-entropy.
 */
import { type ApplyResult, encodePacked, MendlogError, majorityOf, packItems, type PackedGroup } from '@mendlog/core';
import type { Peers } from '../membership/failure-detector.js';
import type { Placement } from '../membership/placement-cache.js';

interface LoadParts {
  readonly peers: Peers;
  readonly placement: Placement;
  readonly placedWrites: { apply(groups: readonly PackedGroup[], hints: []): Promise<ApplyResult> };
}

/** Safe to repeat. Rejects with UNAVAILABLE, or with a replica's error if fewer than a majority have flushed them. */
export function loadFrames(
  { peers, placement, placedWrites }: LoadParts,
  partition: string,
  frames: readonly Uint8Array[],
): Promise<{ added: number; trimmedTo: number; fencedTo: number }> {
  const groups = [packItems(partition, frames)];
  return peers.view.retried(async (epoch) => {
    const replicaSet = placement.replicaSet(partition);
    const replicas = [placement.replicasCounted(partition)];
    const live = replicaSet.filter((node) => peers.isAlive(node));
    const needed = majorityOf(replicaSet);
    if (live.length < needed) throw new MendlogError('UNAVAILABLE', `too few replicas of ${partition} are up`);
    const outcomes = await Promise.allSettled(
      live.map(async (node) =>
        node === peers.self
          ? await peers.view.within(epoch, () => placedWrites.apply(groups, []))
          : await peers.connectionTo(node).call.peer.store.mutate({ packed: encodePacked(groups), replicas }),
      ),
    );
    const results = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
    if (results.length < needed) throw outcomes.find((outcome) => outcome.status === 'rejected')?.reason;
    peers.view.expect(epoch);
    const highest = (of: (result: ApplyResult) => number | undefined) =>
      Math.max(...results.map((result) => of(result) ?? 0));
    const fencedTo = highest(({ fenced, purged }) => fenced[0]?.fencedTo ?? purged[0]?.purgedTo);
    // A replica that disagrees on the placement reports the partition as fenced altogether.
    if (fencedTo === Number.MAX_SAFE_INTEGER)
      throw new MendlogError('UNAVAILABLE', `the replicas of ${partition} are still being decided`);
    return { added: highest(({ added }) => added), trimmedTo: highest(({ trimmed }) => trimmed[0]?.trimmedTo), fencedTo };
  });
}
