/**
 * Checks I28: five seconds after the network and name resolution have recovered, all nodes and running clients work.
 */

import { messageOf } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { connectionsFrom, linksBetween } from '../faults/fault.ts';

const RECOVERY_MS = 5000;
const BALANCER = 'http://127.0.0.1:7100';

/**
 * Injects a series of faults that leave sockets open but useless, and checks recovery after each. One of the two
 * clients reaches only a load balancer.
 */
export async function checkReconnection(cluster: Cluster): Promise<void> {
  const { world, network, machines } = cluster;
  const { scheduler } = world;
  const random = world.randomOf('epilogue');
  const { nodeIds } = cluster.scenario;
  const hosts = [...nodeIds, 'direct', 'balanced'];
  const connections = connectionsFrom(hosts, nodeIds);
  const stores = machines.map(({ disk }) => disk.meta.storeId);
  const backend = random.of(nodeIds);
  const others = nodeIds.filter((id) => id !== backend);
  network.redirect(connectionsFrom(['balanced'], nodeIds), 'nowhere');
  network.redirect([`balanced=>${BALANCER}`], backend);
  await using direct = cluster.connect('direct');
  await using balanced = cluster.connect('balanced', { nodes: [BALANCER] });

  /**
   * Waits RECOVERY_MS, then checks that the nodes reach each other and that calls succeed. It uses puts, because a
   * client does not retry them.
   */
  const expectWorking = async (after: string, reachable = nodeIds): Promise<void> => {
    const violated = (what: string): void =>
      world.violated('I28', `${RECOVERY_MS} ms after ${after}, ${what}`);
    await scheduler.sleep(RECOVERY_MS);
    for (const [i, { id, node, disk }] of machines.entries()) {
      const missing = reachable.filter((peer) => !node?.replica.peers.isAlive(peer));
      if (reachable.includes(id) && missing.length > 0) violated(`${id} does not reach ${missing}`);
      if (disk.meta.storeId !== stores[i]) violated(`${id} takes its store for a rolled-back one`);
    }
    for (const [name, client] of Object.entries({ direct, balanced }))
      await client
        .partition('loose-reconnection')
        .put(name, after)
        .catch((error: unknown) => violated(`a put of the ${name} client fails: ${messageOf(error)}`));
  };
  await expectWorking('the start');

  const undos = nodeIds.map((id) =>
    network.redirect(
      connectionsFrom([...nodeIds, 'direct'], [id]),
      random.of(nodeIds.filter((one) => one !== id)),
    ),
  );
  network.reset(connections);
  await scheduler.sleep(random.between(500, 4000));
  for (const undo of undos) undo();
  await expectWorking('stale names');

  network.stall(connections);
  await expectWorking('all connections became half open');

  const restore = network.cut(connections);
  await scheduler.sleep(random.between(1000, 40_000));
  restore();
  await expectWorking('a black hole');

  network.cut(linksBetween([backend], others));
  network.redirect([`balanced=>${BALANCER}`], random.of(others));
  await expectWorking('the balancer dropped a node that is cut off', others);
}
