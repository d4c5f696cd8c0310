/** Keeps a node's loss entry for corrupt records (loss-entry.ts) in step with the damaged blocks of its store. */
import type { DamagedBlock } from '../../ports/store-extensions.ts';
import { type LossEntry, type LostRange, lossEntry, withLossEntry } from './loss-entry.ts';
import { corruptionId } from './loss-ids.ts';

export interface CorruptionState {
  readonly nowMs: number;
  readonly damaged: readonly DamagedBlock[];
  /** The damaged blocks whose records no replica has intact. */
  readonly lost: readonly DamagedBlock[];
  /** Whether files in which corruption was found are still being checked, so that more damage may turn up. */
  readonly isChecking: boolean;
  /** Returns a unique ID and the salvage directories for a new loss entry. */
  identify(): Pick<LossEntry, 'id' | 'places'>;
}

export function withCorruption(entries: readonly LossEntry[], state: CorruptionState): LossEntry[] {
  const { nowMs } = state;
  const ranges = rangesOfBlocks(state.damaged);
  // Shrink each acknowledged range to the damage that remains. Otherwise, after a trim, new damage could fit within the
  // old range and count as acknowledged.
  const shrunk = (range: LostRange): LostRange | [] => {
    const left = ranges.get(range.partitionId);
    return left === undefined ? [] : isWithin(left, range) ? left : range;
  };
  const kept = entries.map((entry) =>
    entry.accepted ? { ...entry, accepted: entry.accepted.flatMap(shrunk) } : entry,
  );
  const [damaged, lost] = [unacknowledged(kept, state.damaged), unacknowledged(kept, state.lost)];
  const open = kept.find(({ cause, status }) => cause === 'corrupt records' && status === 'lost');
  const isExact = state.lost.length === state.damaged.length && !state.isChecking;
  const extent = { ...extentOf(lost), isExact };
  if (open === undefined) {
    if (lost[0] === undefined) return kept;
    const { id, places } = state.identify();
    const found = { cause: 'corrupt records', status: 'lost', foundMs: nowMs, places } as const;
    return withLossEntry(
      kept,
      lossEntry({ id: corruptionId(id, nowMs, lost[0].partition), ...found, ...extent }),
    );
  }
  const changed = (fields: Partial<LossEntry>): LossEntry[] =>
    kept.map((entry) => (entry === open ? { ...open, ...fields } : entry));
  if (damaged.length === 0) return changed({ status: 'ended', closedMs: nowMs });
  // After a restart the replicas are asked again. The saved extent stands until they have all responded.
  if (isExact || recordsIn(lost) > recordsIn(open.partitions)) return changed(extent);
  return recordsIn(damaged) > recordsIn(open.partitions) ? changed({ isExact }) : kept;
}

/** Returns the damaged blocks, except in partitions where an operator has acknowledged all of the damage. */
export function unacknowledged(
  entries: readonly LossEntry[],
  blocks: readonly DamagedBlock[],
): DamagedBlock[] {
  const ranges = rangesOfBlocks(blocks);
  for (const accepted of entries.flatMap((entry) => entry.accepted ?? [])) {
    const range = ranges.get(accepted.partitionId);
    if (range !== undefined && isWithin(range, accepted)) ranges.delete(accepted.partitionId);
  }
  return blocks.filter(({ partition }) => ranges.has(partition));
}

export function recordsIn(parts: readonly { readonly records: number }[]): number {
  return parts.reduce((sum, { records }) => sum + records, 0);
}

/** Sums up the blocks by partition: the number of records, and their lowest and highest counter. */
export function rangesOfBlocks(
  blocks: readonly Pick<DamagedBlock, 'partition' | 'records' | 'counters'>[],
): Map<string, LostRange> {
  const ranges = new Map<string, LostRange>();
  for (const { partition, records, counters } of blocks) {
    const known = ranges.get(partition);
    ranges.set(partition, {
      partitionId: partition,
      records: records + (known?.records ?? 0),
      fromId: Math.min(counters.from, known?.fromId ?? counters.from),
      toId: Math.max(counters.to, known?.toId ?? counters.to),
    });
  }
  return ranges;
}

function extentOf(blocks: readonly DamagedBlock[]): Partial<LossEntry> {
  const times = blocks.flatMap(({ written }) => written ?? []);
  const isDated = times.length === blocks.length && times.length > 0;
  return {
    partitions: [...rangesOfBlocks(blocks).values()],
    hasMorePartitions: false,
    fromMs: isDated ? times.map(({ fromMs }) => fromMs).reduce((a, b) => Math.min(a, b)) : null,
    toMs: isDated ? times.map(({ toMs }) => toMs).reduce((a, b) => Math.max(a, b)) : null,
  };
}

function isWithin(inner: LostRange, outer: LostRange): boolean {
  return (
    inner.records <= outer.records &&
    (inner.fromId ?? 0) >= (outer.fromId ?? 0) &&
    (inner.toId ?? 0) <= (outer.toId ?? 0)
  );
}
