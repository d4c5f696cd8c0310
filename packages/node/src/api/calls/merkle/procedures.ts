/** Calls that build and compare the Merkle trees of partitions. */
import { z } from 'zod';
import { MerkleBuild, MerkleComparison } from '../../../protocol/merkle-messages.ts';
import {
  Counter,
  NodeId,
  NoInput,
  PartitionId,
  Unreachable,
  VersionText,
} from '../../../protocol/schemas.ts';
import { mutation, OBSERVE, OPERATE, query } from '../json-call.ts';

/** A node by its address, its id, or a URL whose host is its id. */
const NodeUrl = z
  .string()
  .min(1)
  .max(300)
  .meta({ examples: ['http://node1:8081'] });

export const merkle = {
  build: mutation({
    at: 'POST /api/merkle/build',
    summary: 'Build the Merkle tree of a partition on one node',
    ...OPERATE,
    audit: false,
    input: z.strictObject({ partitionId: PartitionId, nodeUrl: NodeUrl }),
    output: MerkleBuild,
    errors: ['NOT_FOUND'],
  }),

  compare: mutation({
    at: 'POST /api/merkle/compare',
    summary: 'Compare a partition on two nodes',
    ...OPERATE,
    audit: false,
    input: z.strictObject({
      partitionId: PartitionId,
      node1Url: NodeUrl,
      node2Url: NodeUrl.meta({ examples: ['http://node2:8082'] }),
    }),
    output: MerkleComparison,
    errors: ['NOT_FOUND', 'READ_TIMEOUT'],
  }),

  differences: query({
    at: 'GET /api/merkle/differences/:partitionId',
    summary: 'List the records that are missing or different between two nodes',
    ...OPERATE,
    input: z.strictObject({ partitionId: PartitionId, node1: NodeUrl, node2: NodeUrl }),
    output: z.object({
      partitionId: PartitionId,
      missingOnNode1: z.int(),
      missingOnNode2: z.int(),
      /** Up to 1,000 inclusive counter ranges that contain the differences. */
      ranges: z.array(z.object({ from: Counter, to: Counter })),
      /** The first differing records. */
      records: z.array(
        z.object({
          version: VersionText,
          /** The node that lacks the record. Absent if both nodes have this version, with different contents. */
          missingOn: NodeId.optional(),
        }),
      ),
    }),
    errors: ['NOT_FOUND', 'READ_TIMEOUT'],
  }),

  health: query({
    at: 'GET /api/merkle/health',
    summary: 'Get the digest kernel and Merkle tree cache status',
    ...OBSERVE,
    input: NoInput,
    output: z.object({
      status: z.literal('UP'),
      nodes: z.array(
        z.object({
          node: NodeId,
          kernel: z.string(),
          cachedTrees: z.int(),
          depth: z.int(),
          segmentSize: z.int(),
        }),
      ),
      unreachable: Unreachable,
    }),
  }),
};
