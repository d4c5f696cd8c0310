/**
 * Resets a gateway's view of the membership to epoch 0 once its cluster has been replaced by another at the same
 * addresses, as after a restore.
 */
import { type ClusterLayout, membersOf, replacementOf } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.ts';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';

/**
 * How long the nodes must report an earlier epoch or another cluster before the gateway follows them. Long enough to
 * reconnect to all nodes, and for one that is merely behind to catch up.
 */
const PATIENCE_MS = 3000;

/** Returns the listener for heartbeat responses. */
export function followReplacement(
  runtime: Runtime,
  view: MembershipView,
  log: Log,
): (heartbeat: Heartbeat) => void {
  const reports = new Map<string, ClusterLayout & { readonly epoch: number }>();
  let sinceMs = 0;
  /** The founders of the cluster from which the gateway took its current epoch. */
  let founders: readonly string[] | undefined;
  view.onChange(() => reports.clear());
  return ({ node, layout, membership, cluster }) => {
    const { epoch = 0, isOutside = false } = membership ?? {};
    if (isOutside) return;
    const theirs = cluster?.identity?.founders;
    // Compare the founders too, because a new cluster may have reached the same epoch number.
    const isForeign =
      view.epoch > 0 && founders !== undefined && theirs?.some((one) => founders?.includes(one)) === false;
    if (epoch >= view.epoch && !isForeign) {
      founders = theirs ?? founders;
      return reports.clear();
    }
    if (reports.size === 0) sinceMs = runtime.now();
    reports.set(node, { ...layout, epoch: Math.min(epoch, view.epoch - 1) });
    const known = membersOf(view.current);
    const found = replacementOf({ epoch: view.epoch, nodes: known }, [...reports.values()]);
    if (found === undefined || runtime.now() < sinceMs + PATIENCE_MS) return;
    log.warn(
      'all reachable nodes belong to a new cluster or an earlier epoch, as after a restore; the gateway follows them',
      {
        epoch: found.epoch,
      },
    );
    // If the new cluster is past epoch 0, keep the known members for now: the next heartbeat brings the real ones.
    const ids = found.epoch === 0 ? found.nodes : known.map(({ id }) => id);
    const members = ids.map((id) => ({ id, url: view.urlOf(id), joined: 0 })).filter(({ url }) => url !== '');
    view.rewind({ members, replicationFactor: found.replicationFactor });
  };
}
