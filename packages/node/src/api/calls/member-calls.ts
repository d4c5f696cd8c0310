/** Restricts the calls that a node serves while it waits to be added to the cluster, and after it was removed. */
import type { MembershipView } from '../../peers/membership-view.ts';
import type { CallPolicy } from '../../protocol/call-policy.ts';

/**
 * Throws UNAVAILABLE if this node's membership state does not allow a call with this `servedBy` policy. A removed node
 * still serves the calls that tell clients where the cluster is, and peers that it has left.
 */
export function expectServed(view: MembershipView, servedBy: CallPolicy['servedBy']): void {
  if (view.isServing || servedBy === 'all nodes') return;
  if (servedBy === 'members' || view.standing !== 'removed') view.expectMember();
}
