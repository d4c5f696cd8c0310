/**
 * Refuses a restore from backups on both sides of a membership change. A partition that has moved from the node of
 * a later backup to that of an earlier one is in neither, and the cluster would serve it as empty.
 */
import { hasSamePlacement, type Membership, MendlogError, membersOf } from '@mendlog/core';
import type { MembershipView } from '../membership/membership-view.js';
import type { Lineage } from '../ports/lineage.js';
import type { HeartbeatRequest } from '../protocol/heartbeat.js';

interface RestoredNode {
  readonly self: string;
  readonly view: MembershipView;
  readonly lineage?: Pick<Lineage, 'backupMs'> | undefined;
}

/**
 * A restored node takes another placement only from a node that is in sync, which shows that the cluster has kept
 * running. Otherwise it stops serving, and this throws BAD_CONFIG.
 */
export function expectRestorable(
  { self, view, lineage }: RestoredNode,
  sender: Pick<HeartbeatRequest, 'node' | 'votes'>,
  later: Membership,
): void {
  if (lineage?.backupMs === undefined || sender.votes || view.standing !== 'member') return;
  if (hasSamePlacement(view.current.roster, later.roster) || !membersOf(later).some(({ id }) => id === self))
    return;
  view.stopServing();
  throw new MendlogError(
    'BAD_CONFIG',
    `the backup of ${self} is older than a membership change that ${sender.node} knows of, so it may lack partitions. ` +
      `Unless a member that was not restored can be started, restore all nodes from the same side of the change (docs/backup.md)`,
    { details: { refused: 'backup' } },
  );
}
