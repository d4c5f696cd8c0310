/**
 * Redirects hints whose target is no longer a replica of their partitions. During the joint phase of a membership
 * change, a hint that carries records is also redirected unless its target is both an old and a new replica.
 */
import { encodePacked, type PackedGroup, type StoredHintBatch } from '@mendlog/core';
import type { CommonParts } from '../../peers/common-parts.ts';

type HintRedirectOptions = CommonParts<'store' | 'peers' | 'placement'>;

export class HintRedirect {
  readonly #options: HintRedirectOptions;

  constructor(options: HintRedirectOptions) {
    this.#options = options;
  }

  isObsolete({ target, groups, payload, isDamaged }: StoredHintBatch): boolean {
    const { peers, placement } = this.#options;
    if (peers.view.epoch === 0 || isDamaged) return false;
    // Hints are read in order. Those that waited for a node that is gone would hide the ones with records behind them,
    // which a leaving node must hand over before the change can end.
    if (peers.view.isJoint && peers.view.current.move?.gone.includes(target)) return true;
    // A hint that carries records may be their only copy, so its target must remain a replica whether the membership
    // change completes or is aborted.
    const needsBoth = payload !== undefined && peers.view.isJoint;
    const isReplica = (partition: string): boolean =>
      needsBoth
        ? placement.oldReplicas(partition).includes(target) &&
          placement.newReplicas(partition).includes(target)
        : placement.replicaSet(partition).includes(target);
    return !groups.every(({ partition }) => isReplica(partition));
  }

  /**
   * Sends records to their partitions' current replicas. Resolves to whether each group was stored on at least one
   * replica or, in the joint phase of a membership change, on at least one old and one new replica.
   */
  async deliver(groups: readonly PackedGroup[]): Promise<boolean> {
    const { store, peers, placement } = this.#options;
    const { view } = peers;
    for (const group of groups) {
      const { partition } = group;
      const lists = [
        placement.oldReplicas(partition),
        ...(view.isJoint ? [placement.newReplicas(partition)] : []),
      ];
      const stored = new Set<string>();
      await Promise.allSettled(
        placement.replicaSet(partition).map(async (nodeId) => {
          if (nodeId === peers.self) await view.within(view.epoch, () => store.apply([group], []));
          else await peers.connectionTo(nodeId).call.peer.replay.mutate({ packed: encodePacked([group]) });
          stored.add(nodeId);
        }),
      );
      if (!lists.every((list) => list.some((nodeId) => stored.has(nodeId)))) return false;
    }
    return true;
  }
}
