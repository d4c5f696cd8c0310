/**
 * The entries of the healing history, which shows operators what went wrong and how it was repaired. Each entry is one
 * node's observation of a state, such as a peer being down, or of a burst of similar events, such as read repairs.
 */

const STATE_KINDS = [
  'node-down',
  'stepped-aside',
  'writes-refused',
  'recovery',
  'repair-paused',
  'corruption-found',
] as const;
/** The kinds of entries that deliver records. Only the receiving node reports them, so no record counts twice. */
const DELIVERY_KINDS = ['hints-replayed', 'read-repair', 'merkle-repair', 'corruption-repaired'] as const;

export const ENTRY_KINDS = [
  ...STATE_KINDS,
  ...DELIVERY_KINDS,
  'hints-stored',
  'hints-dropped',
  'difference-found',
  'replicas-equal',
  'records-erased',
] as const;
export type EntryKind = (typeof ENTRY_KINDS)[number];

export const ENTRY_PARTITIONS_MAX = 32;

/**
 * Entries at most this far apart in time count as related, whatever their order. The margin covers failure detection
 * and small clock skew.
 */
export const NEAR_MS = 10_000;

export interface PartitionCount {
  readonly partitionId: string;
  readonly records: number;
  readonly bytes: number;
}

export interface HistoryEntry {
  readonly id: string;
  /** Increases whenever the entry changes. */
  readonly revision: number;
  readonly kind: EntryKind;
  /** The node that the entry is about. `observer` is the node that recorded it. */
  readonly node: string;
  readonly observer: string;
  readonly reason?: string | undefined;
  readonly startMs: number;
  readonly durationMs: number;
  readonly isOngoing: boolean;
  /** Whether the observer missed the start or the end, so that the real duration may be longer. */
  readonly isPartial: boolean;
  readonly events: number;
  readonly records: number;
  readonly bytes: number;
  readonly partitions: readonly PartitionCount[];
  readonly hasMorePartitions: boolean;
}

export const endOf = ({ startMs, durationMs }: Pick<HistoryEntry, 'startMs' | 'durationMs'>): number =>
  startMs + durationMs;

export const shifted = (entry: HistoryEntry, byMs: number): HistoryEntry => ({
  ...entry,
  startMs: Math.max(0, entry.startMs + byMs),
});

export const isDelivery = ({ kind }: HistoryEntry): boolean => DELIVERY_KINDS.some((one) => one === kind);

export const isCorruption = ({ kind }: HistoryEntry): boolean =>
  kind === 'corruption-found' || kind === 'corruption-repaired';

/** Whether an entry describes something that may leave replicas different, so that a comparison must follow it. */
export const needsVerification = (entry: HistoryEntry): boolean =>
  entry.kind !== 'replicas-equal' && entry.kind !== 'repair-paused' && entry.kind !== 'records-erased';

/**
 * The reason of a `hints-stored` entry whose target was not known to be down. The target may have received the records
 * all the same, before it crashed or after the coordinator had stopped waiting.
 */
export const UNACKNOWLEDGED = 'unacknowledged';

/** The reason of a `replicas-equal` entry whose observer had nothing to compare. */
export const NOTHING_SHARED = 'no shared partitions';

/**
 * The reason of a `replicas-equal` entry that stands in for a comparison with or by a node that has left the cluster.
 */
export const NODE_LEFT = 'a node has left';

/** Whether an entry records a real comparison that found the replicas equal, rather than a stand-in for one. */
export const isVerification = ({ kind, reason }: HistoryEntry): boolean =>
  kind === 'replicas-equal' && reason === undefined;

/** Whether an incident's entries show that the replicas were verified equal, with no comparison left undone. */
export const isVerified = (entries: readonly HistoryEntry[]): boolean =>
  entries.some(isVerification) && !entries.some(({ reason }) => reason === NODE_LEFT);

export const pairOf = ({ observer, node }: HistoryEntry): string => `${observer}\n${node}`;

export const NO_COUNTS = { records: 0, bytes: 0, partitions: [], hasMorePartitions: false };

/**
 * Whether a comparison took place after the outage, repair or other entry `trouble` had ended. Both entries must have
 * the same observer. Revisions are checked too, because times alone would mislead after its clock is set back.
 */
export const follows = (comparison: HistoryEntry, trouble: HistoryEntry): boolean =>
  !trouble.isOngoing && endOf(comparison) >= endOf(trouble) && comparison.revision > trouble.revision;

/** Returns, for each observer and node, the latest entry that needs a comparison and has not been followed by one. */
export function awaitingVerification(entries: readonly HistoryEntry[]): HistoryEntry[] {
  return [...Map.groupBy(entries, pairOf).values()].flatMap((ofPair) => {
    const newestFirst = ofPair.sort((a, b) => endOf(b) - endOf(a));
    const comparisons = ofKind(newestFirst, 'replicas-equal');
    return (
      newestFirst.find(
        (entry) => needsVerification(entry) && !comparisons.some((equal) => follows(equal, entry)),
      ) ?? []
    );
  });
}

export function ofKind(entries: readonly HistoryEntry[], kind: EntryKind): HistoryEntry[] {
  return entries.filter((entry) => entry.kind === kind);
}

export function totalOf(
  counts: readonly Omit<PartitionCount, 'partitionId'>[],
  unit: 'records' | 'bytes' = 'records',
): number {
  return counts.reduce((sum, count) => sum + count[unit], 0);
}

export function withCounts(entry: HistoryEntry, counts: readonly PartitionCount[]): HistoryEntry {
  const named = new Map(entry.partitions.map((count) => [count.partitionId, count]));
  let { hasMorePartitions } = entry;
  for (const { partitionId, records, bytes } of counts) {
    const known = named.get(partitionId);
    if (known === undefined && named.size === ENTRY_PARTITIONS_MAX) hasMorePartitions = true;
    else
      named.set(partitionId, {
        partitionId,
        records: records + (known?.records ?? 0),
        bytes: bytes + (known?.bytes ?? 0),
      });
  }
  return {
    ...entry,
    records: entry.records + totalOf(counts),
    bytes: entry.bytes + totalOf(counts, 'bytes'),
    partitions: [...named.values()],
    hasMorePartitions,
  };
}

/** The separate periods that the entries cover, oldest first. */
export function periodsOf(entries: readonly HistoryEntry[]): { startMs: number; durationMs: number }[] {
  const periods: { startMs: number; durationMs: number }[] = [];
  for (const entry of entries.toSorted((a, b) => a.startMs - b.startMs)) {
    const last = periods.at(-1);
    if (last === undefined || entry.startMs > endOf(last))
      periods.push({ startMs: entry.startMs, durationMs: entry.durationMs });
    else last.durationMs = Math.max(last.durationMs, endOf(entry) - last.startMs);
  }
  return periods;
}
