/** What a node serves while it waits to be added, and after it was removed. */
import type { MembershipView } from '../replication/membership/membership-view.js';

const MONITORING: ReadonlySet<string> = new Set(['cluster.health', 'cluster.metrics']);
const FORWARDED: ReadonlySet<string> = new Set(['peer.write', 'peer.partition', 'peer.changePartition']);

/** Throws UNAVAILABLE. A removed node still tells clients where the cluster is, and peers that it has left. */
export function expectServed(view: MembershipView, path: string): void {
  if (view.isServing || MONITORING.has(path)) return;
  const isServed = path.startsWith('peer.')
    ? !FORWARDED.has(path)
    : path === 'cluster.layout' && view.standing === 'removed';
  if (!isServed) view.expectMember();
}
