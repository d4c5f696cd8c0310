/** Chooses the route to a certain node: its own address if that responds, and otherwise a relay. */
import { MendlogError } from '@mendlog/core';
import type { NodeConnection, NodePool, PoolNode } from './pick-and-pool-nodes.ts';
import { type AddressedCalls, directCalls, type Relay } from './relay.ts';

/**
 * How long to wait for a direct connection before trying relays. The first direct attempt takes seconds to fail if a
 * firewall drops packets.
 */
const HEAD_START_MS = 250;

/**
 * Returns the calls to a node. If no route works, they are those of the direct route, which fail with the reason. Throws
 * UNREACHABLE.
 */
export function callsTo(pool: NodePool, { id, connection }: PoolNode): AddressedCalls {
  const relay = leadsTo(connection, id) ? undefined : relayTo(pool, id);
  if (relay !== undefined) return relay.callsTo(id);
  if (!isMisled(connection, id)) return directCalls(connection.call);
  throw new MendlogError('UNREACHABLE', `${connection.url} leads to ${connection.node} instead of ${id}`);
}

/** Resolves once the node has a route, or all have been tried. Never rejects. */
export async function tryRoutes(pool: NodePool, { id, connection, attempted }: PoolNode): Promise<void> {
  if (connection.failure === undefined)
    await Promise.race([attempted, connection.waitUntilOpen(HEAD_START_MS)]);
  if (leadsTo(connection, id)) return;
  await new Promise<unknown>((resolve) => {
    const asked = pool.relays.map((relay) => relay.refresh().then(() => relay.reaches(id) && resolve(relay)));
    void Promise.all([attempted, ...asked]).then(resolve);
  });
}

/** Whether a connection leads to a different node than `id`, as can happen while a DNS entry is stale. */
function isMisled({ isOpen, node }: NodeConnection, id: string): boolean {
  return isOpen && (node ?? id) !== id;
}

function leadsTo(connection: NodeConnection, id: string): boolean {
  return connection.isResponsive && !isMisled(connection, id);
}

function relayTo(pool: NodePool, id: string): Relay | undefined {
  const relays = pool.relays.filter((relay) => relay.reaches(id) && relay.isCurrent);
  return relays.find(({ self }) => self === id) ?? relays[0];
}
