/** One partition's part in a comparison: descends its digest trees, and holds the gaps that are found. */
import {
  ALL_COUNTERS,
  childRanges,
  chunksOf,
  DIGEST_LAYOUT,
  type IndexRange,
  isSameRow,
  LIMITS,
  ROW_BYTES,
  rowCount,
  rowIndexOf,
  segmentCounters,
  unpackIndexedRows,
} from '@mendlog/core';
import { type Gap, type ReplicaSummary, recordsInGaps, summariesAreEqual } from '@mendlog/core/repair';
import type { ReplicaReaders } from './replica-readers.ts';

const EMPTY_ROW = new Uint8Array(ROW_BYTES);
/**
 * Up to this many records, a partition's segment digests are fetched directly, skipping the upper levels of the tree.
 */
const FLAT_RECORDS_MAX = 16_384;
const PARENTS_PER_CALL = 16;

export class PartitionCheck {
  readonly partition: string;
  readonly replicas: readonly string[];
  readonly #counters: IndexRange;
  /** The latest summary from each replica that responds. */
  summaries: ReadonlyMap<string, ReplicaSummary> = new Map();
  /** The gaps found so far, grouped by counter range in ascending order. No group is empty. */
  gaps: Gap[][] = [];
  /** Set if too many segments differ: the records from this counter on were not compared. */
  unlistedFrom: number | undefined;
  /** Set if the keys of some records in the gaps were not looked up. */
  mayCountOutdated = false;
  /** The bytes of digests and listings that were read from each replica to find the gaps. */
  readonly bytes = new Map<string, number>();
  #isIdle = true;

  constructor(partition: string, replicas: readonly string[], counters: IndexRange = ALL_COUNTERS) {
    this.partition = partition;
    this.replicas = replicas;
    this.#counters = counters;
  }

  get hasEqualRoots(): boolean {
    return areSame([...this.summaries.values()].map(({ root }) => root));
  }

  /**
   * Whether the check is inconclusive: the listed segments differed only by writes in flight, but other differing
   * segments were not listed.
   */
  get isUndecided(): boolean {
    return this.gaps.length === 0 && this.unlistedFrom !== undefined;
  }

  /** Takes new summaries, and returns whether any replica has changed. */
  update(summaries: ReadonlyMap<string, ReplicaSummary>): boolean {
    const hasChanged = [...this.summaries].some(([node, before]) => {
      const now = summaries.get(node);
      return now === undefined || !summariesAreEqual(before, now);
    });
    this.summaries = summaries;
    this.#isIdle &&= !hasChanged;
    return hasChanged;
  }

  /** Groups nodes by their latest summaries. The key of a group is its first node. */
  groupsOfEqual(nodes: readonly string[]): Map<string, string[]> {
    const groups = new Map<string, string[]>();
    for (const node of nodes) {
      const first = [...groups.keys()].find((other) => this.#areEqual(node, other)) ?? node;
      groups.set(first, [...(groups.get(first) ?? []), node]);
    }
    return groups;
  }

  #areEqual(node: string, other: string): boolean {
    const [a, b] = [this.summaries.get(node), this.summaries.get(other)];
    return a !== undefined && b !== undefined && summariesAreEqual(a, b);
  }

  recordsOn(node: string): number | undefined {
    const summary = this.summaries.get(node);
    return summary && rowCount(summary.root);
  }

  /** Counts the listed records that a node lacks and one of `others` holds. */
  listedMissingOn(node: string, others = this.replicas): number {
    const isCounted = ({ heldBy, missingOn }: Gap) => missingOn === node && others.includes(heldBy);
    return this.gaps.reduce((sum, gaps) => sum + recordsInGaps(gaps.filter(isCounted)), 0);
  }

  /**
   * Counts the records that a node lacks. If some segments were not listed, it estimates from the replicas' record
   * counts, unless writes in flight may explain the difference.
   */
  missingOn(node: string, others = this.replicas): number {
    const [listed, own] = [this.listedMissingOn(node, others), this.recordsOn(node)];
    if (this.unlistedFrom === undefined || own === undefined || (listed === 0 && !this.#isIdle))
      return listed;
    return Math.max(listed, ...others.map((other) => (this.recordsOn(other) ?? 0) - own));
  }

  countBytes(node: string, bytes: number): void {
    this.bytes.set(node, (this.bytes.get(node) ?? 0) + bytes);
  }

  /**
   * Descends the digest trees, and returns the first `limit` counter ranges that differ. Sets `unlistedFrom` if there
   * are more.
   */
  async differingRanges(readers: ReplicaReaders, limit: number): Promise<IndexRange[]> {
    this.unlistedFrom = undefined;
    const summaries = [...this.summaries.values()];
    const from = Math.max(this.#counters.from, ...summaries.map(({ trimmedTo }) => trimmedTo + 1));
    const { to } = this.#counters;
    if (this.hasEqualRoots || from > to) return [];
    const records = Math.max(...summaries.map(({ root }) => rowCount(root)));
    if (records <= DIGEST_LAYOUT.segmentSize) return [{ from, to }];

    const found: IndexRange[] = [];
    const descend = async (level: number, within: readonly IndexRange[]): Promise<void> => {
      const ranges = within.map((range) => ({
        from: Math.max(range.from, rowIndexOf(from, level)),
        to: Math.min(range.to, rowIndexOf(to, level)),
      }));
      const differing = await this.#differingRows(readers, level, ranges);
      if (level === 0) for (const segment of differing) found.push(segmentCounters(segment));
      else
        for (const parents of chunksOf(differing, PARENTS_PER_CALL))
          if (found.length <= limit) await descend(level - 1, childRanges(parents));
    };
    const isFlat = records <= Math.min(FLAT_RECORDS_MAX, LIMITS.rowsMax);
    await descend(isFlat ? 0 : DIGEST_LAYOUT.levels - 1, [ALL_COUNTERS]);
    this.unlistedFrom = found[limit]?.from;
    return found.slice(0, limit);
  }

  async #differingRows(readers: ReplicaReaders, level: number, ranges: IndexRange[]): Promise<number[]> {
    const { partition, replicas } = this;
    const packed = await readers.fromEach(replicas, (node) =>
      readers.rows(node, { partition, level, ranges }),
    );
    for (const [node, { length }] of packed) this.countBytes(node, length);
    const rows = [...packed.values()].map(unpackIndexedRows);
    return [...new Set(rows.flatMap((ofNode) => [...ofNode.keys()]))]
      .filter((index) => !areSame(rows.map((ofNode) => ofNode.get(index) ?? EMPTY_ROW)))
      .sort((a, b) => a - b);
  }
}

function areSame([first = EMPTY_ROW, ...others]: readonly Uint8Array[]): boolean {
  return others.every((row) => isSameRow(first, row));
}
