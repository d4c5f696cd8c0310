/** Handlers for Merkle tree calls. Each call is forwarded to the node that it names. */

import { MendlogError } from '@mendlog/core';
import { addressOf } from '../../../common/peer-list.ts';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { Nodes } from '../cluster-nodes.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { merkle as declared } from './procedures.ts';

/** Resolves two node IDs or URLs to node IDs. Throws NOT_FOUND, or BAD_REQUEST if both name the same node. */
export function twoNodes(
  peers: Peers<ReplicaCalls>,
  node1: string,
  node2: string,
): readonly [string, string] {
  const [first, second] = [nodeIdOf(peers, node1), nodeIdOf(peers, node2)];
  if (first === second)
    throw new MendlogError('BAD_REQUEST', `both nodes are ${first}: specify two different nodes`);
  return [first, second];
}

export function merkleOnNode({ peers, merkle }: Replica<ReplicaCalls>): Handlers<typeof declared> {
  return {
    async build({ partitionId, nodeUrl }) {
      const nodeId = nodeIdOf(peers, nodeUrl);
      if (nodeId === peers.self) return merkle.build(partitionId);
      return await peers.connectionTo(nodeId).call.merkle.build.mutate({ partitionId, nodeUrl: nodeId });
    },

    async compare({ partitionId, node1Url, node2Url }, caller) {
      const [first, other] = twoNodes(peers, node1Url, node2Url);
      if (first !== peers.self)
        return await peers.connectionTo(first).call.peer.compare.query({ partition: partitionId, other });
      const { records: _, ...comparison } = await merkle.compare(partitionId, other, caller);
      return comparison;
    },

    async differences({ partitionId, node1, node2 }, caller) {
      const [first, second] = twoNodes(peers, node1, node2);
      if (first !== peers.self)
        return await peers
          .connectionTo(first)
          .call.merkle.differences.query({ partitionId, node1: first, node2: second });
      const found = await merkle.compare(partitionId, second, caller);
      const { missingOnNode1, missingOnNode2, differences: ranges, records } = found;
      return { partitionId, missingOnNode1, missingOnNode2, ranges, records };
    },

    health: () => ({ status: 'UP', nodes: [{ node: peers.self, ...merkle.state }] }),
  };
}

export function merkleOnGateway(nodes: Nodes): LocalHandlers<typeof declared> {
  return {
    build({ partitionId, nodeUrl }) {
      const nodeId = nodeIdOf(nodes.peers, nodeUrl);
      return nodes.callTo(nodeId).merkle.build.mutate({ partitionId, nodeUrl: nodeId });
    },

    compare({ partitionId, node1Url, node2Url }) {
      const [first, second] = [nodeIdOf(nodes.peers, node1Url), nodeIdOf(nodes.peers, node2Url)];
      return nodes.callTo(first).merkle.compare.mutate({ partitionId, node1Url: first, node2Url: second });
    },

    differences({ partitionId, node1, node2 }) {
      const [first, second] = twoNodes(nodes.peers, node1, node2);
      return nodes.callTo(first).merkle.differences.query({ partitionId, node1: first, node2: second });
    },

    async health() {
      const { responses, ...rest } = await nodes.callAll((call) => call.merkle.health.query());
      const all = responses.flatMap((response) => response.nodes).sort((a, b) => (a.node < b.node ? -1 : 1));
      return { status: 'UP', nodes: all, ...rest };
    },
  };
}

/**
 * Returns the ID of the node that `nodeUrl` names. A match by ID takes precedence over a match by address. Throws
 * NOT_FOUND.
 */
function nodeIdOf(peers: Pick<Peers, 'nodeIds' | 'urlOf'>, nodeUrl: string): string {
  const url = urlFrom(nodeUrl);
  const hasSameAddress = (id: string) => {
    const other = urlFrom(peers.urlOf(id));
    return url !== undefined && other !== undefined && addressOf(other) === addressOf(url);
  };
  const found =
    peers.nodeIds.find((id) => id === nodeUrl || id.toLowerCase() === url?.hostname) ??
    peers.nodeIds.find(hasSameAddress);
  if (found !== undefined) return found;
  throw new MendlogError(
    'NOT_FOUND',
    `there is no node at ${nodeUrl}; the nodes are ${peers.nodeIds.join(', ')}`,
  );
}

/** Parses a URL whose scheme is optional. Returns undefined if it is invalid. */
function urlFrom(text: string): URL | undefined {
  return URL.parse(text.includes('://') ? text : `http://${text}`) ?? undefined;
}
