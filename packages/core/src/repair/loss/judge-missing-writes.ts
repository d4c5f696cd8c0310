/**
 * Decides, once a store has recovered, whether the writes that it was missing have come back.
 *
 * An acknowledged write is on a majority of its partition's replicas. So a partition is complete if fewer than a
 * majority were missing writes at the same time. Otherwise it is known to be complete only if it matches the digest
 * that the store saved at its last clean shutdown.
 */
import { spreadOverZones, type ZonedNode } from '../../cluster/replica-placement.ts';
import { majorityOf } from '../../quorum/consistency-levels.ts';
import type { HeldPartition, LossEntry, LostRange } from './loss-entry.ts';

export interface RecoveredStore {
  readonly self: string;
  readonly nowMs: number;
  /** The partitions that this node knows of now. */
  readonly partitions: readonly string[];
  /**
   * The cluster's default replication factor. A partition that uses it may be lost without any surviving node knowing
   * its name.
   */
  readonly replicationFactor: number;
  /** The members over which partitions are placed. */
  readonly members: readonly ZonedNode[];
  /** False if the cluster has never stored anything. */
  readonly hasData: boolean;
  replicasOf(partition: string): readonly string[];
  /** Returns the partition's current state, with a `root` digest that covers only the counters up to `upTo`. */
  heldUpTo(partition: string, upTo: number): HeldPartition;
}

/** Returns the entry as `lost` with the affected partitions, or as `repaired`. */
export function judgeMissingWrites(entry: LossEntry, store: RecoveredStore): LossEntry {
  const { self, nowMs } = store;
  const { held, recovering = [], restored = [] } = entry.evidence ?? {};
  // If an operator restored one replica from a backup and emptied this one, the older state is intended and no loss.
  const isReplaced = entry.cause === 'replaced store';
  const chosen = isReplaced ? restored : [];
  const isMissing = (node: string): boolean => node === self || recovering.includes(node);
  const isAtRisk = (replicas: readonly string[]): boolean =>
    replicas.filter(isMissing).length >= majorityOf(replicas.length) &&
    !replicas.some((node) => chosen.includes(node));
  const hasLostQuorum = (partition: string): boolean => isAtRisk(store.replicasOf(partition));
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
          // Even with a quorum intact, a lower highest counter shows a lost write: one at consistency ONE that had
          // reached no other replica.
          const isLost =
            isReplica(partition) && !isComplete(before, now) && (hasLostQuorum(partition) || now.head < head);
          return isLost ? differenceOf(before, now, rangeOf(partition)) : [];
        });
  // A partition of unknown name can prefer the members in any order. The worst order for it has the nodes that were
  // missing writes first, and the restored ones last.
  const rank = (node: string): number => (chosen.includes(node) ? 2 : isMissing(node) ? 0 : 1);
  const worstOrder = store.members.map(({ id }) => id).sort((a, b) => rank(a) - rank(b));
  const hasMorePartitions =
    held === undefined &&
    (store.hasData || !isReplaced) &&
    isAtRisk(spreadOverZones(worstOrder, store.members).slice(0, store.replicationFactor));
  if (partitions.length === 0 && !hasMorePartitions) return repaired(entry, nowMs);
  const names = new Set(partitions.map(({ partitionId }) => partitionId));
  return {
    ...entry,
    partitions,
    hasMorePartitions,
    status: 'lost',
    evidence: { held: held?.filter(({ partition }) => names.has(partition)) },
  };
}

/**
 * Removes from a loss entry the partitions that match their state at the last clean shutdown: they were never damaged,
 * or a replica has brought them back. Marks the entry as `repaired` if none is left.
 */
export function withoutComplete(
  entry: LossEntry,
  store: Pick<RecoveredStore, 'heldUpTo' | 'nowMs'>,
): LossEntry {
  const held = entry.evidence?.held?.filter(
    (before) => !isComplete(before, store.heldUpTo(before.partition, before.head)),
  );
  if (held === undefined) return entry;
  if (held.length === 0) return repaired(entry, store.nowMs);
  const names = new Set(held.map(({ partition }) => partition));
  const partitions = entry.partitions.filter(({ partitionId }) => names.has(partitionId));
  return { ...entry, partitions, evidence: { ...entry.evidence, held } };
}

function repaired(entry: LossEntry, closedMs: number): LossEntry {
  const nothing = { partitions: [], hasMorePartitions: false, isExact: true, evidence: undefined };
  return { ...entry, ...nothing, status: 'repaired', closedMs };
}

function isComplete(before: HeldPartition, now: HeldPartition): boolean {
  return now.trimmedTo >= before.head || now.root === before.root;
}

function differenceOf(before: HeldPartition, now: HeldPartition, known: LostRange): LostRange {
  const fromId = Math.max(known.fromId ?? 0, before.trimmedTo + 1);
  return {
    partitionId: before.partition,
    // A later record may have replaced an earlier one, so only the totals give a lower bound.
    records: now.trimmedTo > before.trimmedTo ? 0 : Math.max(0, before.records - now.records),
    // An empty range means that the store held no records, so what was lost is a trim or a drop.
    ...(fromId <= before.head ? { fromId, toId: before.head } : { fromId: null, toId: null }),
  };
}
