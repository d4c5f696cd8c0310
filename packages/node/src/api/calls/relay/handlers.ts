/** Handlers that pass a client's call on to the node that it names, or serve it if that is this node. */

import { itemsOf } from '@mendlog/transport/items';
import type { TailItem, TailQuery } from '@mendlog/transport/tail';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import { forwardedFor, type OpenPages, type RequestCaller } from '../../../protocol/request-caller.ts';
import type { ReplicaHandlers } from '../handler-table.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { relay } from './procedures.ts';
import type { RelayedTails } from './relayed-tails.ts';

/** The flow-control window of a relayed tail: a replica may send two pages ahead of what has been consumed. */
const WINDOW_BYTES = 256 * 1024;

/**
 * Returns the relay handlers. `own` serves the calls that are addressed to this node, and is undefined on a gateway.
 */
export function relayHandlers(
  peers: Peers<ReplicaCalls>,
  relayedTails: RelayedTails,
  own?: Pick<ReplicaHandlers, 'batches' | 'partitions'> & {
    readonly headOf: (partition: string) => number | null;
  },
): Handlers<typeof relay> {
  const ownIf = (node: string): typeof own => (node === peers.self ? own : undefined);
  const callTo = (node: string): ReplicaCalls => peers.connectionTo(node).call;

  async function* relayedTail(
    node: string,
    query: TailQuery,
    caller: RequestCaller,
  ): AsyncGenerator<TailItem> {
    const open: OpenPages = (from, signal) =>
      itemsOf<TailItem>((how) => callTo(node).batches.tail.subscribe(from, how), {
        windowBytes: WINDOW_BYTES,
        ...(signal && { signal }),
      });
    using _counted = relayedTails.open();
    yield* caller.paced(open, query, caller.signal);
  }

  return {
    nodes: () => ({ self: peers.self, nodes: peers.nodeIds.filter((id) => peers.isAlive(id)) }),
    tail: ({ node, ...query }, caller) =>
      ownIf(node)?.batches.tail(query, caller) ?? relayedTail(node, query, caller),
    tailEnd: ({ node, ...query }, caller) =>
      ownIf(node)?.batches.tailEnd(query, caller) ??
      callTo(node).batches.tailEnd.query(query, forwardedFor(caller)),
    heads: ({ node = peers.self, partitions }, caller) =>
      node === peers.self
        ? partitions.map((partition) => own?.headOf(partition) ?? null)
        : callTo(node).relay.heads.query({ partitions }, forwardedFor(caller)),
    partitions: ({ node, ...page }, caller) =>
      ownIf(node)?.partitions.list(page, caller) ??
      callTo(node).partitions.list.query(page, forwardedFor(caller)),
  };
}
