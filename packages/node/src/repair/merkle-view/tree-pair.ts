/** Shows the digest trees of two replicas side by side, and marks the branches in which records are missing. */
import {
  compareVersions,
  DIGEST_LAYOUT,
  type DigestKernel,
  formatVersion,
  type IndexRange,
  isSameRow,
  MendlogError,
  ROW_BYTES,
  rowCount,
  TAG_BYTES,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import type { Caller } from '@mendlog/core/quorum';
import { branchesAt, type Gap, treeShape, versionsInGap } from '@mendlog/core/repair';
import type { MerkleTreePair } from '../../protocol/verification-messages.ts';
import { gapsOf } from '../verification/find-gaps.ts';
import { PartitionCheck } from '../verification/partition-check.ts';
import { type ReaderParts, ReplicaReaders } from '../verification/replica-readers.ts';
import { BRIEF_PAUSES_MS } from '../verification/verifier.ts';

export interface TreePairParts extends ReaderParts {
  readonly kernel: DigestKernel;
  readonly exists: (partition: string) => boolean;
  readonly bytesOn: (node: string, partition: string) => Promise<number>;
}

export interface TreePairRequest extends Pick<MerkleTreePair, 'partitionId' | 'node1' | 'node2'> {
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly depth: number;
}

export type DifferingRecord = MerkleTreePair['records'][number];

const EFFORT = { pausesMs: BRIEF_PAUSES_MS, segmentsMax: 64 };
const RECORDS_MAX = 100;
/** A leaf cannot be followed further down, so it lists all its records, even if several share each counter. */
const LEAF_RECORDS_MAX = 4 * DIGEST_LAYOUT.segmentSize;
const FIRST_RECORD = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1 };

/**
 * Builds both replicas' digest trees over a counter range, and compares them. Rejects with NOT_FOUND or UNAVAILABLE.
 */
export async function treePair(
  parts: TreePairParts,
  request: TreePairRequest,
  caller: Caller,
): Promise<MerkleTreePair> {
  const { runtime, kernel } = parts;
  const { partitionId: partition, node1, node2 } = request;
  const startedMs = runtime.now();
  const readers = new ReplicaReaders(parts, caller);
  const fromBoth = async <Result>(read: (node: string) => Promise<Result>): Promise<[Result, Result]> => {
    const [first, second] = (await readers.fromEach([node1, node2], read)).values();
    if (first !== undefined && second !== undefined) return [first, second];
    const why = [...readers.failed].map(([node, problem]) => `${node} is ${problem}`).join(' and ');
    throw new MendlogError('UNAVAILABLE', `the replicas cannot be compared: ${why}`);
  };

  const ends = (
    await fromBoth((node) => readers.firstPages(node, [{ partition, range: FIRST_RECORD }]))
  ).flat();
  if (ends.every(({ entries }) => entries.length === 0) && !parts.exists(partition))
    throw new MendlogError('NOT_FOUND', `neither node has a partition ${partition}`);
  const to = request.to ?? Math.max(request.from ?? 0, ...ends.map(({ head }) => head));
  const from = request.from ?? Math.min(to, Math.max(...ends.map(({ trimmedTo }) => trimmedTo + 1)));
  const shape = treeShape({ from, to }, request.depth);

  const check = new PartitionCheck(partition, [node1, node2], shape.counters);
  const gaps = await gapsOf({ runtime, readers }, check, EFFORT);
  const missing = gaps.flat().flatMap((gap) => versionsInGap(gap));
  const { unlistedFrom = Number.POSITIVE_INFINITY } = check;
  const hasDifference = (branch: IndexRange) =>
    branch.to >= unlistedFrom ||
    missing.some(({ counter }) => branch.from <= counter && counter <= branch.to);

  const rows = await fromBoth((node) =>
    readers.rows(node, { partition, level: shape.level, ranges: [shape.rows] }),
  );
  const levels = Array.from({ length: shape.depth + 1 }, (_, depth) => {
    const second = branchesAt(kernel, { shape, rows: rows[1] }, depth);
    return branchesAt(kernel, { shape, rows: rows[0] }, depth).map(({ row, ...counters }, i) => {
      const other = second[i]?.row ?? new Uint8Array(ROW_BYTES);
      return {
        ...counters,
        digest1: digestOf(row),
        digest2: digestOf(other),
        records1: rowCount(row),
        records2: rowCount(other),
        differs: !isSameRow(row, other) && hasDifference(counters),
      };
    });
  });
  const differing = levels.at(-1)?.filter(({ differs }) => differs) ?? [];
  const isLeaf = shape.depth === 0;
  const isEqual = differing.length === 0;
  const isExact = isEqual || check.unlistedFrom === undefined;
  const missingOn = (node: string, sign: 1 | -1): number => {
    const fewer = differing.reduce(
      (sum, leaf) => sum + Math.max(0, sign * (leaf.records2 - leaf.records1)),
      0,
    );
    return isEqual ? 0 : Math.max(check.listedMissingOn(node), isExact ? 0 : fewer);
  };
  return {
    partitionId: partition,
    node1,
    node2,
    isEqual,
    levels,
    isBottom: shape.leafSpan === DIGEST_LAYOUT.segmentSize,
    missingOnNode1: missingOn(node1, 1),
    missingOnNode2: missingOn(node2, -1),
    isExact,
    records: isEqual ? [] : firstRecords(gaps, isLeaf ? LEAF_RECORDS_MAX : RECORDS_MAX),
    bytesExchanged: ROW_BYTES + Math.max(0, ...check.bytes.values()),
    partitionBytes: Math.max(...(await fromBoth((node) => parts.bytesOn(node, partition)))),
    durationMs: Math.round(runtime.now() - startedMs),
  };
}

function digestOf(row: Uint8Array): string {
  return Buffer.from(row.subarray(0, TAG_BYTES)).toString('hex');
}

/**
 * The lowest versions in these ascending groups of gaps. A version that both nodes hold with different contents is in
 * a gap of each, and is listed once, without `missingOn`.
 */
export function firstRecords(groups: readonly Gap[][], limit = RECORDS_MAX): DifferingRecord[] {
  const missing = groups
    .slice(0, limit)
    .flat()
    .flatMap((gap) => versionsInGap(gap, limit).map((version) => ({ version, node: gap.missingOn })));
  const records = new Map<string, DifferingRecord>();
  for (const one of missing.sort((a, b) => compareVersions(a.version, b.version)).slice(0, 2 * limit)) {
    const version = formatVersion(one.version);
    records.set(version, records.has(version) ? { version } : { version, missingOn: one.node });
  }
  return [...records.values()].slice(0, limit);
}
