/**
 * The shape of the digest tree. A record's position in it is the counter of its version.
 *
 *   level 0: segments of consecutive counters, one row each
 *   level n: one row for every `fanout` rows of level n - 1
 *
 * An insert changes one row per level. A range's digest is the sum of the rows that cover it. Two replicas can compare
 * rows only if they use the same layout.
 */

export interface DigestLayout {
  /** Counters per segment. */
  readonly segmentSize: number;
  /** Rows summed into one row of the next level. */
  readonly fanout: number;
  readonly levels: number;
}

/** The default layout. A top-level row covers about 4.2 billion counters. Comparisons start at that level. */
export const DIGEST_LAYOUT: DigestLayout = { segmentSize: 250, fanout: 256, levels: 4 };

/** A range of row indexes or of counters, both ends included. */
export interface IndexRange {
  readonly from: number;
  readonly to: number;
}

export const ALL_COUNTERS: IndexRange = { from: 0, to: Number.MAX_SAFE_INTEGER };

/** How many counters one row of the level covers. */
export function rowSpan(level: number, { segmentSize, fanout }: DigestLayout = DIGEST_LAYOUT): number {
  return segmentSize * fanout ** level;
}

export function rowIndexOf(counter: number, level: number, layout: DigestLayout = DIGEST_LAYOUT): number {
  return Math.floor(counter / rowSpan(level, layout));
}

/** All rows of a level, up to the one that holds the largest safe counter. */
export function allRows(level: number, layout: DigestLayout = DIGEST_LAYOUT): IndexRange {
  return { from: 0, to: rowIndexOf(Number.MAX_SAFE_INTEGER, level, layout) };
}

/** The child rows of the ascending `indexes`, with adjacent ranges merged. */
export function childRanges(
  indexes: readonly number[],
  { fanout }: DigestLayout = DIGEST_LAYOUT,
): IndexRange[] {
  return joinedRanges(indexes, (index) => ({ from: index * fanout, to: (index + 1) * fanout - 1 }));
}

/** The counters of a segment, both ends included. */
export function segmentCounters(segment: number, { segmentSize }: DigestLayout = DIGEST_LAYOUT): IndexRange {
  const from = segment * segmentSize;
  return { from, to: Math.min(from + segmentSize - 1, Number.MAX_SAFE_INTEGER) };
}

/** Maps items to ranges and merges those that touch. The ranges must ascend by their start. */
export function joinedRanges<Item>(items: Iterable<Item>, rangeOf: (item: Item) => IndexRange): IndexRange[] {
  const ranges: { from: number; to: number }[] = [];
  for (const item of items) {
    const { from, to } = rangeOf(item);
    const last = ranges.at(-1);
    if (last !== undefined && from <= last.to + 1) last.to = Math.max(last.to, to);
    else ranges.push({ from, to });
  }
  return ranges;
}
