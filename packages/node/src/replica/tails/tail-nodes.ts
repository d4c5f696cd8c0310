/** Presents the cluster's nodes as the sources of a tail that runs inside a node or gateway. */
import { encodeItems } from '@mendlog/core';
import {
  type TailItem,
  type TailNode,
  type TailNodes,
  type TailQuery,
  tailCallsOf,
} from '@mendlog/transport/tail';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { RecordService } from '../../protocol/record-service.ts';

type LocalTails = Pick<RecordService, 'tail' | 'tailEnd'>;

type TailNodesOptions = CommonParts<'runtime' | 'peers' | 'placement'>;

/**
 * Returns the nodes that a tail may read from, in order of preference: this node, the replicas, then the others.
 * `local` is undefined on a gateway.
 */
export function tailNodesOf(
  { runtime, peers, placement }: TailNodesOptions,
  local: LocalTails | undefined,
  partition: string,
): TailNodes {
  const nodeOf = (id: string): TailNode => {
    const calls: Pick<TailNode, 'end' | 'pages'> =
      local !== undefined && id === peers.self
        ? { end: (query) => local.tailEnd(query), pages: (query, signal) => tailItems(local, query, signal) }
        : tailCallsOf(() => peers.connectionTo(id).call.batches);
    const isAlive = () => peers.isAlive(id);
    // Override the query's partition name: the subscriber's name for it may lack its token's prefix.
    return {
      id,
      isOpen: isAlive,
      isResponsive: isAlive,
      end: (query, signal) => calls.end({ ...query, partition }, signal),
      pages: (query, signal) => calls.pages({ ...query, partition }, signal),
    };
  };
  return {
    runtime,
    get all() {
      const own = local && peers.view.standing === 'member' ? [peers.self] : [];
      return [...new Set([...own, ...placement.oldReplicas(partition), ...peers.nodeIds])].map(nodeOf);
    },
    expectAccess: () => {},
  };
}

export async function* tailItems(
  service: LocalTails,
  query: TailQuery,
  signal: AbortSignal | undefined,
): AsyncGenerator<TailItem, void, undefined> {
  for await (const { records, ...page } of service.tail(query, signal)) {
    const frames = records.map(({ frame }) => frame);
    yield {
      packed: encodeItems(query.partition, frames),
      arrivals: records.map(({ arrival }) => arrival),
      ordinals: records.map(({ ordinal }) => ordinal),
      ...page,
    };
  }
}
