/** Handlers for Merkle tree calls. Each call is forwarded to the node that it names. */

import { MendlogError, type Store, type VersionRange } from '@mendlog/core';
import type { Peers } from '../../../peers/peers.js';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.js';
import { differingRecords } from '../../../repair/merkle-view/differing-records.js';
import type { MerkleService } from '../../../repair/merkle-view/merkle-service.js';
import type { NodeCalls } from '../all-calls.js';
import type { Nodes } from '../cluster-nodes.js';
import { nodeIdOf } from './node-url.js';
import type { merkle as declared } from './procedures.js';

const DIFFERENCES_MAX = 100;
const RANGES_MAX = 1000;

export interface MerkleParts {
  readonly store: Store;
  readonly peers: Peers<NodeCalls>;
  readonly merkle: MerkleService;
}

/** Throws BAD_REQUEST if both name the same node. */
export function twoNodes(peers: Peers<NodeCalls>, node1: string, node2: string): readonly [string, string] {
  const [first, second] = [nodeIdOf(peers, node1), nodeIdOf(peers, node2)];
  if (first === second)
    throw new MendlogError('BAD_REQUEST', `both nodes are ${first}: specify two different nodes`);
  return [first, second];
}

export function merkleOnNode({ store, peers, merkle }: MerkleParts): Handlers<typeof declared> {
  const compare = async (partition: string, [first, second]: readonly [string, string]) => {
    if (first === peers.self) return await merkle.compare(partition, second);
    return await peers.connectionTo(first).call.peer.compare.query({ partition, other: second });
  };

  return {
    async build({ partitionId, nodeUrl }) {
      const nodeId = nodeIdOf(peers, nodeUrl);
      if (nodeId === peers.self) return merkle.build(partitionId);
      return await peers.connectionTo(nodeId).call.merkle.build.mutate({ partitionId, nodeUrl: nodeId });
    },

    compare: ({ partitionId, node1Url, node2Url }) =>
      compare(partitionId, twoNodes(peers, node1Url, node2Url)),

    async differences({ partitionId, node1, node2 }) {
      const nodes = twoNodes(peers, node1, node2);
      const { differences, missingOnNode1, missingOnNode2 } = await compare(partitionId, nodes);
      const listOn = (node: string) => ({
        node,
        list: async (range: VersionRange) => {
          if (node === peers.self) return store.list(partitionId, range);
          const { list } = peers.connectionTo(node).call.peer;
          const { listings } = await list.query({
            ranges: [{ partition: partitionId, range: { ...range, descending: false } }],
          });
          const [listing] = listings;
          if (listing === undefined) throw new MendlogError('MALFORMED', `${node} returned no listing`);
          return listing;
        },
      });
      const listers = [listOn(nodes[0]), listOn(nodes[1])] as const;
      const records = await differingRecords(differences, listers, DIFFERENCES_MAX);
      const ranges = differences.slice(0, RANGES_MAX);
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
