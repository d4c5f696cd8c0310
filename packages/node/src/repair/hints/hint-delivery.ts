import { encodePacked } from '@mendlog/core';
import type { PartitionFrame } from '@mendlog/core/repair';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { RecordCopier } from '../copying/record-copier.ts';

/**
 * Stores hinted records on a live target. Resolves to the partitions in which the target rejected some, because they
 * were at or below its fence: the counter up to which it accepts no more writes.
 */
export type HintDelivery = (
  target: string,
  records: readonly PartitionFrame[],
  options: { readonly isUrgent: boolean; readonly checkOpen: () => void },
) => Promise<readonly string[]>;

export function hintDelivery(peers: Pick<Peers, 'connectionTo'>, copier: RecordCopier): HintDelivery {
  return async (target, records, { isUrgent, checkOpen }) => {
    const peer = peers.connectionTo(target);
    const partitions = new Set<string>();
    await copier.linkTo(target).push(records, {
      peer,
      checkOpen,
      isUrgent,
      isHint: true,
      async send(groups, claim) {
        const { fenced } = await peer.call.peer.replay.mutate({
          packed: encodePacked(groups),
          claim,
          isUrgent,
        });
        for (const { partition } of fenced) partitions.add(partition);
      },
    });
    return [...partitions];
  };
}
