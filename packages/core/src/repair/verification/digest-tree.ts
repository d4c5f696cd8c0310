/** Fits a small binary tree over a range of counters. Each branch is the sum of the stored digest rows below it. */
import { packIndexedRows, unpackIndexedRows } from '../../digest/indexed-rows.ts';
import { type DigestKernel, ROW_BYTES } from '../../digest/kernel.ts';
import { allRows, DIGEST_LAYOUT, type IndexRange, rowSpan } from '../../digest/layout.ts';

export interface TreeShape {
  readonly depth: number;
  /** The counters that the tree covers, which include all that were requested. */
  readonly counters: IndexRange;
  /** The number of counters that one leaf covers. */
  readonly leafSpan: number;
  /** The level of the stored digest rows from which the tree is built. `rows` is the range of their indexes. */
  readonly level: number;
  readonly rows: IndexRange;
}

export interface DigestBranch extends IndexRange {
  readonly row: Uint8Array;
}

export function treeShape({ from, to }: IndexRange, depthMax: number): TreeShape {
  const leavesOf = (span: number) => Math.floor(to / span) - Math.floor(from / span) + 1;
  let leafSpan = DIGEST_LAYOUT.segmentSize;
  while (leavesOf(leafSpan) > 2 ** depthMax) leafSpan *= 2;
  let level = DIGEST_LAYOUT.levels - 1;
  while (leafSpan % rowSpan(level) !== 0) level--;
  const depth = Math.ceil(Math.log2(leavesOf(leafSpan)));
  const start = from - (from % leafSpan);
  const end = start + leafSpan * 2 ** depth;
  const rows = { from: start / rowSpan(level), to: Math.min(end / rowSpan(level) - 1, allRows(level).to) };
  return { depth, counters: { from: start, to: safe(end - 1) }, leafSpan, level, rows };
}

/**
 * Returns the tree's branches at one depth, where the root has depth 0. `rows` are a replica's digest rows for
 * `shape.level` and `shape.rows`.
 */
export function branchesAt(
  kernel: DigestKernel,
  { shape, rows }: { readonly shape: TreeShape; readonly rows: Uint8Array },
  depth: number,
): DigestBranch[] {
  const span = shape.leafSpan * 2 ** (shape.depth - depth);
  const fromZero = new Map(
    [...unpackIndexedRows(rows)].map(([index, row]) => [index - shape.rows.from, row]),
  );
  const sums = new Uint8Array(2 ** depth * ROW_BYTES);
  kernel.foldRows(packIndexedRows(fromZero), span / rowSpan(shape.level), sums);
  return Array.from({ length: 2 ** depth }, (_, i) => ({
    from: safe(shape.counters.from + i * span),
    to: safe(shape.counters.from + (i + 1) * span - 1),
    row: sums.subarray(i * ROW_BYTES, (i + 1) * ROW_BYTES),
  }));
}

function safe(counter: number): number {
  return Math.min(counter, Number.MAX_SAFE_INTEGER);
}
