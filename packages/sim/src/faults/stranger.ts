/**
 * Gives a member's address to a stranger: the node with the same ID and secret of a second cluster, which may have
 * data, have none, or still be waiting for its other founders. Checks I17 on both sides.
 */
import type { Cluster } from '../cluster/cluster.ts';
import { Machine, NO_CHECKS, type NodeObserver } from '../cluster/machine.ts';
import { connectionsFrom, type FaultContext, lasting } from './fault.ts';

const OWN_PARTITION = 'strangers';
const STATES = ['with data', 'without data', 'founding'] as const;

export async function stranger(context: FaultContext): Promise<void> {
  const { cluster, machine, random } = context;
  const { world, network, scenario, clientHosts } = cluster;
  const state = random.of(STATES);
  const strangers = secondCluster(cluster, 10_000 + 10 * random.below(5000));
  const heir = strangers[cluster.machines.indexOf(machine)];
  if (heir === undefined) return;
  await Promise.all((state === 'founding' ? [heir] : strangers).map((one) => one.start()));
  if (state === 'with data') {
    await using client = cluster.connect(`client of ${heir.id}`, { nodes: [heir.id] });
    await Promise.allSettled([client.partition(OWN_PARTITION).append(0)]);
  }
  const check = (): void => {
    const founders = new Set(cluster.machines.flatMap(({ disk }) => disk.meta.cluster?.founders ?? []));
    if (strangers.some(({ disk }) => disk.meta.cluster?.founders.some((one) => founders.has(one))))
      world.violated('I17', `a cluster ${state} has taken the identity of another`);
    for (const { id, node } of cluster.machines)
      if (node?.replica.peers.refusals.some(({ details }) => details.refused === 'twin'))
        world.violated('I17', `${id} believes a stranger that it has a duplicate`);
  };
  await lasting(context, () => {
    // The sockets that reach the stranger stay open when the fault ends.
    const connections = connectionsFrom([...scenario.nodeIds, ...clientHosts], [machine.id]);
    network.reset(connections);
    const undo = network.redirect(connections, heir.id);
    return () => {
      check();
      undo();
    };
  });
}

/** Returns machines with the cluster's node IDs and options, on other ports. */
function secondCluster({ world, network, scenario, machines }: Cluster, firstPort: number): Machine[] {
  const peers = Object.fromEntries(machines.map(({ id }, i) => [id, `http://127.0.0.1:${firstPort + i}`]));
  const observer: NodeObserver = {
    ...NO_CHECKS,
    stored(_, groups) {
      for (const { partition } of groups)
        if (partition !== OWN_PARTITION)
          world.violated('I17', 'another cluster has stored a write', partition);
    },
  };
  return machines.map(({ id, nodeOptions }) => {
    const host = peers[id] ?? '';
    const machine = new Machine({
      world,
      network,
      host,
      node: { ...nodeOptions, peers, listen: new URL(host).host },
      scenario: { simulation: 'records', callsMax: scenario.callsMax, blocked: [] },
      isRemoved: () => false,
    });
    machine.observer = observer;
    return machine;
  });
}
