/**
 * Stores records that already have versions, from a backup or an export. Like any write, they are rejected at or below
 * a replica's trim watermark or fence. A replica that misses them gets them by anti-entropy.
 */

import type { Loaded } from '@mendlog/core';
import { type ApplyResult, encodePacked, MendlogError, type PackedGroup, packItems } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import type { CommonParts } from '../peers/common-parts.ts';

interface LoadParts extends CommonParts<'store' | 'peers' | 'placement'> {
  readonly placedWrites: { apply(groups: readonly PackedGroup[], hints: []): Promise<ApplyResult> };
}

/**
 * Stores the records on the partition's live replicas. It is idempotent. Rejects with UNAVAILABLE, or with a replica's
 * error if fewer than a majority have flushed the records.
 */
export function loadFrames(
  { store, peers, placement, placedWrites }: LoadParts,
  partition: string,
  frames: readonly Uint8Array[],
): Promise<Loaded> {
  const groups = [packItems(partition, frames)];
  const storeAt = async (node: string, epoch: number): Promise<ApplyResult> => {
    const peer = node === peers.self ? undefined : peers.connectionTo(node).call.peer;
    const result = await (peer === undefined
      ? peers.view.within(epoch, () => placedWrites.apply(groups, []))
      : peer.store.mutate({
          packed: encodePacked(groups),
          replicas: [placement.replicasCounted(partition)],
        }));
    const [refusal] = result.fenced;
    if (refusal === undefined) return result;
    // A replica that disagrees about the partition's replica set also refuses the records as fenced. Compare with its
    // actual fence to tell the two cases apart.
    const { fencedTo = 0 } =
      (peer === undefined ? store.summary(partition) : await peer.purgeDigest.query({ partition })) ?? {};
    if (fencedTo >= refusal.fencedTo) return result;
    throw new MendlogError('UNAVAILABLE', `the replicas of ${partition} are still being decided`);
  };
  return peers.view.retried(async (epoch) => {
    const replicas = placement.replicaSet(partition);
    const live = peers.worthWaitingFor(replicas);
    const needed = majorityOf(replicas);
    if (live.length < needed)
      throw new MendlogError('UNAVAILABLE', `too few replicas of ${partition} are up`);
    const outcomes = await Promise.allSettled(live.map((node) => storeAt(node, epoch)));
    const results = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
    if (results.length < needed) throw outcomes.find((outcome) => outcome.status === 'rejected')?.reason;
    peers.view.expect(epoch);
    const highest = (of: (result: ApplyResult) => number | undefined) =>
      Math.max(...results.map((result) => of(result) ?? 0));
    return {
      added: highest(({ added }) => added),
      trimmedTo: highest(({ trimmed }) => trimmed[0]?.trimmedTo),
      fencedTo: highest(({ fenced, purged }) => fenced[0]?.fencedTo ?? purged[0]?.purgedTo),
    };
  });
}
