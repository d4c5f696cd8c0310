/** Asks all nodes for the sizes of their partitions. A node that does not respond counts as holding nothing. */

import { chunksOf, cursorPages } from '@mendlog/core';
import { reachedBy, type Slice, type SlicedPartition } from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import { onLiveNodes } from '../../common/on-live-nodes.ts';
import type { Uses } from '../../replica/extension-host.ts';
import {
  type ReplicaSize,
  SIZES_PAGE_MAX,
  type SizesRequest,
  type SlicesRequest,
  SURVEYED_MAX,
} from './messages.ts';
import type { RetentionPeers } from './peer-calls.ts';
import type { ReplicaUsage } from './replica-usage.ts';

interface UsageSurveyOptions extends Uses<'placement'> {
  readonly peers: RetentionPeers;
  readonly usage: ReplicaUsage;
}

/**
 * A partition's size across its replicas: the highest of each counter, and the largest size that a majority of the
 * responding replicas reaches.
 */
export interface PartitionSize extends ReplicaSize {
  /** The replica with the most recent records. */
  readonly nodeId: string;
}

export interface Sizes {
  readonly partitions: PartitionSize[];
  readonly unreachable: string[];
}

/** The number of slices (counter ranges with a known size) to divide among all surveyed partitions. */
const SLICES_IN_ALL = 4096;
const SLICES_PER_PARTITION = { min: 4, max: 32 };

export class UsageSurvey {
  readonly #options: UsageSurveyOptions;

  constructor(options: UsageSurveyOptions) {
    this.#options = options;
  }

  async page(request: SizesRequest): Promise<Sizes & { readonly next?: string | undefined }> {
    const { peers, placement, usage } = this.#options;
    const copies = new Map<string, PartitionSize[]>();
    const unreachable = await onLiveNodes(peers, async (nodeId) => {
      const sizes = await (nodeId === peers.self
        ? usage.sizes(request)
        : peers.connectionTo(nodeId).call.peer.sizes.query(request));
      for (const size of sizes) copies.getOrInsert(size.partition, []).push({ ...size, nodeId });
    });
    const names = [...copies.keys()].sort().slice(0, request.limit);
    const partitions = names.flatMap((name) => {
      const replicas = placement.oldReplicas(name);
      const held = copies.get(name)?.filter(({ nodeId }) => replicas.includes(nodeId)) ?? [];
      const [newest] = held.sort((a, b) => b.head - a.head || b.storedBytes - a.storedBytes);
      if (newest === undefined) return [];
      const storedBytes = reachedBy(
        majorityOf(held.length),
        held.map((copy) => copy.storedBytes),
      );
      return { ...newest, storedBytes, trimmedTo: Math.max(...held.map((copy) => copy.trimmedTo)) };
    });
    return { partitions, unreachable, next: names[request.limit - 1] };
  }

  async all({ patterns, checkpoints }: Pick<SizesRequest, 'patterns' | 'checkpoints'>): Promise<Sizes> {
    const partitions: PartitionSize[] = [];
    const unreachable = new Set<string>();
    const pages = cursorPages((after = '') =>
      this.page({ patterns, after, limit: SIZES_PAGE_MAX, checkpoints: checkpoints && after === '' }),
    );
    for await (const page of pages) {
      partitions.push(...page.partitions);
      for (const nodeId of page.unreachable) unreachable.add(nodeId);
    }
    return { partitions, unreachable: [...unreachable] };
  }

  async slices(
    ranges: SlicesRequest['ranges'],
    limitBytes: number,
  ): Promise<(SlicedPartition & { readonly isHeldByKey: boolean })[]> {
    const { peers, placement, usage } = this.#options;
    const { min, max } = SLICES_PER_PARTITION;
    const slicesMin = Math.max(min, Math.min(max, Math.floor(SLICES_IN_ALL / ranges.length)));
    const surveyed = ranges.map((range) => {
      const nodeIds = placement.oldReplicas(range.partition);
      const replicas: Slice[][] = [];
      return {
        range,
        nodeIds,
        partition: range.partition,
        majority: majorityOf(nodeIds.length),
        replicas,
        isHeldByKey: false,
      };
    });
    await onLiveNodes(peers, async (nodeId) => {
      const held = surveyed.filter(({ nodeIds }) => nodeIds.includes(nodeId));
      for (const batch of chunksOf(held, SURVEYED_MAX)) {
        const request = { ranges: batch.map(({ range }) => range), limitBytes, slicesMin };
        const responses = await (nodeId === peers.self
          ? usage.slices(request)
          : peers.connectionTo(nodeId).call.peer.slices.query(request));
        for (const [i, one] of batch.entries()) {
          one.replicas.push(responses[i]?.slices ?? []);
          one.isHeldByKey ||= responses[i]?.isHeldByKey === true;
        }
      }
    });
    return surveyed;
  }
}
