/**
 * Sends some calls for serial partitions to a random member, which then takes the partition over. Nodes do that when
 * they disagree on the coordinator, but the other faults cause it too seldom to interleave the steps of two owners.
 */
import { type ConditionPeers, forwardedFor, type NodeHandlers } from '@mendlog/node/internal';
import type { Cluster } from '../cluster/cluster.ts';
import type { Machine } from '../cluster/machine.ts';

/** Wraps a node's handlers in place. */
export function misrouteSerialCalls(
  cluster: Cluster,
  machine: Machine,
  batches: NodeHandlers['batches'],
): void {
  const { world, scenario } = cluster;
  const { writeAll, head } = batches;
  const rival = () => {
    const random = world.randomOf(`rivals of ${machine.id}`);
    const peers = machine.node?.replica.peers as ConditionPeers | undefined;
    const others = cluster.othersThan(machine).filter(({ id }) => peers?.isAlive(id));
    if (others.length === 0 || !random.chance(scenario.rivalRate ?? 0)) return undefined;
    world.count('rival owner');
    return peers?.connectionTo(random.of(others).id).call.peer;
  };
  const misrouted: Pick<NodeHandlers['batches'], 'writeAll' | 'head'> = {
    writeAll: async (input, caller) =>
      await (rival()?.writeAll.mutate(input, forwardedFor(caller)) ?? writeAll(input, caller)),
    head: async (input, caller) =>
      await (rival()?.serialHead.query({ ...input, empties: false }, forwardedFor(caller)) ??
        head(input, caller)),
  };
  Object.assign(batches, misrouted);
}
