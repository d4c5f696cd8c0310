/** Compares this replica's Merkle tree of a partition with a peer's, and finds where they differ. */

import {
  type IndexRange,
  MendlogError,
  ROW_BYTES,
  rowIndexOf,
  type Store,
  segmentCounters,
} from '@mendlog/core';
import type { Caller } from '@mendlog/core/quorum';
import { countersOfGaps, type Gap, versionsInGap } from '@mendlog/core/repair';
import type { MerkleComparison, TreeView } from '../../protocol/merkle-messages.ts';
import { gapsOf } from '../verification/find-gaps.ts';
import { PartitionCheck } from '../verification/partition-check.ts';
import { type ReaderParts, ReplicaReaders } from '../verification/replica-readers.ts';
import { BRIEF_PAUSES_MS, SEGMENTS_MAX } from '../verification/verifier.ts';
import type { MerkleTrees } from './merkle-trees.ts';
import { type DifferingRecord, firstRecords } from './tree-pair.ts';

export interface ComparisonParts extends ReaderParts {
  readonly trees: MerkleTrees;
  /** Whether the partition was created, even if it holds no records. */
  readonly exists: (partition: string) => boolean;
}

export interface ListedComparison extends MerkleComparison {
  readonly records: DifferingRecord[];
}

const EFFORT = { pausesMs: BRIEF_PAUSES_MS, segmentsMax: SEGMENTS_MAX };
const RANGES_MAX = 1000;

/** The root of this replica's tree. A missing partition counts as empty. */
export function treeView(
  { trees, store }: { readonly trees: MerkleTrees; readonly store: Store },
  partition: string,
  reach: number,
): TreeView {
  const summary = store.summary(partition);
  const { rootHash } = trees.build(partition, reach);
  return {
    rootHash: Buffer.from(rootHash).toString('hex'),
    head: summary?.head ?? 0,
    known: (summary?.records ?? 0) > 0,
  };
}

/**
 * Compares a partition with a peer's replica, and repairs nothing. Rejects with NOT_FOUND, or with the peer's failure.
 */
export async function compareWithPeer(
  parts: ComparisonParts,
  { partition, other }: { readonly partition: string; readonly other: string },
  caller: Caller,
): Promise<ListedComparison> {
  const { runtime, store, peers } = parts;
  const startedMs = runtime.now();
  const reach = store.summary(partition)?.head ?? 0;
  const there = await peers.connectionTo(other).call.peer.tree.query({ partition, reach });
  // Both trees reach the higher of the two heads, else their leaves would cover different counters.
  const here = treeView(parts, partition, there.head);
  if (!here.known && !there.known && !parts.exists(partition))
    throw new MendlogError('NOT_FOUND', `neither node has a partition ${partition}`);

  const readers = new ReplicaReaders(parts, caller);
  const check = new PartitionCheck(partition, [peers.self, other]);
  const gaps = await gapsOf({ runtime, readers }, check, EFFORT);
  const [failed] = readers.failed.keys();
  if (failed !== undefined) throw new MendlogError('READ_TIMEOUT', `${failed} did not respond in time`);
  return {
    partitionId: partition,
    consistent: here.rootHash === there.rootHash,
    root1: here.rootHash,
    root2: there.rootHash,
    differences: differingRanges(gaps, check.unlistedFrom, Math.max(here.head, there.head)),
    missingOnNode1: check.missingOn(peers.self),
    missingOnNode2: check.missingOn(other),
    records: firstRecords(gaps),
    bytesExchanged: here.rootHash.length + ROW_BYTES + (check.bytes.get(other) ?? 0),
    durationMs: Math.round((runtime.now() - startedMs) * 1000) / 1000,
  };
}

/**
 * The counters of the segments that hold these ascending groups of gaps. Adjacent segments form one range. If there are
 * too many to list, the last range extends to the partition's head, so that the ranges still cover every difference.
 */
export function differingRanges(
  groups: readonly Gap[][],
  unlistedFrom: number | undefined,
  head: number,
): IndexRange[] {
  const found = groups.flatMap(segmentsOf).map((segment) => segmentCounters(segment));
  if (unlistedFrom !== undefined)
    found.push({ from: unlistedFrom, to: segmentCounters(rowIndexOf(Math.max(head, unlistedFrom), 0)).to });
  const ranges: { from: number; to: number }[] = [];
  for (const { from, to } of found) {
    const last = ranges.at(-1);
    if (last !== undefined && (last.to === from - 1 || ranges.length === RANGES_MAX)) last.to = to;
    else ranges.push({ from, to });
  }
  return ranges;
}

/** The segments that one group of gaps touches, ascending. Only a small partition's group spans several. */
function segmentsOf(gaps: readonly Gap[]): number[] {
  const { from, to } = countersOfGaps(gaps);
  if (rowIndexOf(from, 0) === rowIndexOf(to, 0)) return [rowIndexOf(from, 0)];
  const segments = gaps.flatMap((gap) => versionsInGap(gap)).map(({ counter }) => rowIndexOf(counter, 0));
  return [...new Set(segments)].sort((a, b) => a - b);
}
