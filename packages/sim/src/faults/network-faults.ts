/** Network faults: partitions, firewalls, resets, half-open connections, stale DNS names, delays and slow links. */
import type { Link } from '../world/network.ts';
import { type LinkShape, MBIT_BYTES } from '../world/wire.ts';
import { connectionsFrom, type Fault, type FaultContext, lasting, linksBetween, linksOf } from './fault.ts';
import type { NETWORK_FAULTS, SOCKET_FAULTS } from './fault-kinds.ts';
import { stranger } from './stranger.ts';

export const networkFaults: Record<(typeof NETWORK_FAULTS | typeof SOCKET_FAULTS)[number], Fault> = {
  partition: (context) => cut(context, linksBetween(...sidesOf(context))),

  'one-way partition'(context) {
    const [here, there] = sidesOf(context);
    const targets = there.filter((_, i) => i === 0 || context.random.chance(0.5));
    return cut(
      context,
      here.flatMap((from) => targets.map((to): Link => `${from}>${to}`)),
    );
  },

  /** Blocks the connections that some nodes open to this one. They consider it down, while it still reaches them. */
  'connections blocked'(context) {
    const { cluster, machine } = context;
    const blocked = cluster.othersThan(machine).filter(() => context.random.chance(0.7));
    return cut(
      context,
      blocked.map(({ id }): Link => `${id}=>${machine.id}`),
    );
  },

  'client cut off'(context) {
    const { clientHosts } = context.cluster;
    const clients = clientHosts.filter(() => context.random.chance(0.5));
    return cut(context, linksBetween([context.machine.id], clients));
  },

  async 'connections reset'({ cluster: { network, world }, random, begin }) {
    begin();
    for (let left = random.between(3, 20); left > 0; left--) {
      network.resetConnection(random);
      await world.scheduler.sleep(random.below(40));
    }
  },

  /**
   * Stalls some existing connections to a node. They either stay stalled for good, or resume and deliver their requests
   * after the callers have moved on to new connections.
   */
  'connections half open'(context) {
    const { network } = context.cluster;
    return lasting(context, () => {
      const resume = network.stall(someConnectionsTo(context));
      return context.random.chance(0.7) ? resume : () => {};
    });
  },

  /**
   * Redirects some connections for one node to another, as a stale DNS name does. The sockets that reach the wrong node
   * stay open when the fault ends.
   */
  'wrong address'(context) {
    const { network, scenario } = context.cluster;
    const others = scenario.nodeIds.filter((id) => id !== context.machine.id);
    if (others.length === 0) return Promise.resolve();
    return lasting(context, () => {
      const connections = someConnectionsTo(context);
      network.reset(connections);
      return network.redirect(connections, context.random.of(others));
    });
  },

  stranger,

  'late messages'(context) {
    const { network } = context.cluster;
    return lasting(context, () =>
      network.degrade({ lateRate: 0.1, lateMsMax: context.random.of([20, 80, 200, 1200, 3000]) }),
    );
  },

  'slow network'(context) {
    const { network } = context.cluster;
    return lasting(context, () => network.degrade({ delayMsMax: context.random.of([40, 160]) }));
  },

  /** Limits the bandwidth of a node's links. Records are tiny in most simulations, so only low rates build a queue. */
  'slow link': (context) =>
    shape(context, { bytesPerSecond: context.random.of([0.02, 0.1, 1]) * MBIT_BYTES }),

  'delayed link': (context) => shape(context, { delayMs: context.random.of([10, 40, 150, 600]) }),
};

function someConnectionsTo({ cluster: { scenario, clientHosts }, random, machine }: FaultContext): Link[] {
  return connectionsFrom([...scenario.nodeIds, ...clientHosts], [machine.id]).filter(() =>
    random.chance(0.7),
  );
}

/** Applies a rate limit or a delay to most links of one node, choosing each direction independently. */
function shape(context: FaultContext, how: LinkShape): Promise<void> {
  const { cluster, machine, random } = context;
  const links = linksOf(cluster, machine).filter(() => random.chance(0.7));
  return lasting(context, () => cluster.network.shape(links, how));
}

function cut(context: FaultContext, links: readonly Link[]): Promise<void> {
  return links.length === 0 ? Promise.resolve() : lasting(context, () => context.cluster.network.cut(links));
}

function sidesOf({ cluster: { scenario }, random, machine }: FaultContext): [string[], string[]] {
  const { nodeIds } = scenario;
  const here = nodeIds.filter((id) => id === machine.id || (nodeIds.length > 3 && random.chance(0.3)));
  return [here, nodeIds.filter((id) => !here.includes(id))];
}
