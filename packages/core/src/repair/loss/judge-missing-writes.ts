/**
 * Decides, once a store has recovered, whether the writes that it was missing have come back.
 *
 * An acknowledged write is on a majority of its partition's replicas. So a partition is complete if fewer than a
 * majority were missing writes at the same time. Otherwise only the digest from a clean stop can show that.
 */
import { majorityOf } from '../../quorum/consistency-levels.js';
import type { HeldPartition, LossEntry, LostRange } from './loss-entry.js';

export interface RecoveredStore {
  readonly self: string;
  readonly nowMs: number;
  /** The partitions that this node knows of now. */
  readonly partitions: readonly string[];
  /** The factor of the partitions without one of their own, which no surviving node may know by name. */
  readonly replicationFactor: number;
  /** False if the cluster has never stored anything. */
  readonly hasData: boolean;
  replicasOf(partition: string): readonly string[];
  /** The partition as it is now. `records` and `root` cover only the counters up to `upTo`. */
  heldUpTo(partition: string, upTo: number): HeldPartition;
}

/** Returns the entry as `lost` with the affected partitions, or as `repaired`. */
export function judgeMissingWrites(entry: LossEntry, store: RecoveredStore): LossEntry {
  const { self, nowMs } = store;
  const { held, recovering = [], restored = [] } = entry.evidence ?? {};
  // An operator who restores a backup and empties the other replicas has chosen that state.
  const isReplaced = entry.cause === 'replaced store';
  const chosen = isReplaced ? restored : [];
  const hasLostQuorum = (partition: string): boolean => {
    const replicas = store.replicasOf(partition);
    const missing = replicas.filter((node) => node === self || recovering.includes(node));
    return missing.length >= majorityOf(replicas.length) && !replicas.some((node) => chosen.includes(node));
  };
  const isReplica = (partition: string): boolean => store.replicasOf(partition).includes(self);
  const bounds = new Map(entry.partitions.map((range) => [range.partitionId, range]));
  const rangeOf = (partitionId: string): LostRange =>
    bounds.get(partitionId) ?? { partitionId, records: 0, fromId: null, toId: null };

  const partitions =
    held === undefined
      ? [...new Set([...store.partitions, ...bounds.keys()])]
          .filter(isReplica)
          .filter(hasLostQuorum)
          .map(rangeOf)
      : held.flatMap((before) => {
          const { partition, head } = before;
          const now = store.heldUpTo(partition, head);
          // A lower head also reveals a write at the level ONE that had reached no other replica.
          const isLost =
            isReplica(partition) && !isComplete(before, now) && (hasLostQuorum(partition) || now.head < head);
          return isLost ? differenceOf(before, now, rangeOf(partition)) : [];
        });
  const hasMorePartitions =
    held === undefined &&
    chosen.length === 0 &&
    (store.hasData || !isReplaced) &&
    1 + recovering.length >= majorityOf(store.replicationFactor);
  const judged = { ...entry, partitions, hasMorePartitions };
  if (partitions.length === 0 && !hasMorePartitions)
    return { ...judged, status: 'repaired', closedMs: nowMs, isExact: true, evidence: undefined };
  const names = new Set(partitions.map(({ partitionId }) => partitionId));
  return {
    ...judged,
    status: 'lost',
    evidence: { held: held?.filter(({ partition }) => names.has(partition)) },
  };
}

/** Takes the partitions out of a loss that a later recovery has brought back, as from a replica that started late. */
export function withoutReturned(
  entry: LossEntry,
  store: Pick<RecoveredStore, 'heldUpTo' | 'nowMs'>,
): LossEntry {
  const returned = new Set(
    entry.evidence?.held
      ?.filter((before) => isComplete(before, store.heldUpTo(before.partition, before.head)))
      .map(({ partition }) => partition),
  );
  const partitions = entry.partitions.filter(({ partitionId }) => !returned.has(partitionId));
  if (partitions.length === entry.partitions.length) return entry;
  if (partitions.length > 0) return { ...entry, partitions };
  return {
    ...entry,
    partitions,
    status: 'repaired',
    closedMs: store.nowMs,
    isExact: true,
    evidence: undefined,
  };
}

function isComplete(before: HeldPartition, now: HeldPartition): boolean {
  return now.trimmedTo >= before.head || now.root === before.root;
}

function differenceOf(before: HeldPartition, now: HeldPartition, known: LostRange): LostRange {
  const fromId = Math.max(known.fromId ?? 0, before.trimmedTo + 1);
  return {
    partitionId: before.partition,
    records: now.trimmedTo > before.trimmedTo ? 0 : Math.max(0, before.records - now.records),
    // If no ID is left, a trim or drop was lost.
    ...(fromId <= before.head ? { fromId, toId: before.head } : { fromId: null, toId: null }),
  };
}
