/** Adds the data losses that the nodes have recorded to the healing history, as incidents. */
import { ENTRY_PARTITIONS_MAX, type HistoryEntry } from '@mendlog/core/repair';
import type { Loss } from '../../../protocol/loss-messages.ts';
import { lossWithin } from '../../../repair/loss/merge-losses.ts';
import type { HealingIncident } from './history-shapes.ts';

const STATUSES: Record<Loss['status'], HealingIncident['status']> = {
  recovering: 'ongoing',
  lost: 'lost',
  repaired: 'ended',
  acknowledged: 'ended',
  ended: 'ended',
};

/**
 * Whether an entry reports the same corrupt records as a loss, which is one incident with one count. That includes a
 * finding that a restart cut short before the records were known to be lost.
 */
export function isStatedBy({ cause, nodes, partitions, foundAt }: Loss, entry: HistoryEntry): boolean {
  if (cause !== 'corrupt records' || entry.kind !== 'corruption-found' || !nodes.includes(entry.node))
    return false;
  if (entry.reason === 'lost') return true;
  const isLost = (name: string) => partitions.some(({ partitionId }) => partitionId === name);
  return (
    entry.isPartial &&
    entry.startMs <= Date.parse(foundAt) &&
    entry.partitions.some(({ partitionId }) => isLost(partitionId))
  );
}

/**
 * Adds an incident for each loss, and sorts the result: unacknowledged losses first, then ongoing incidents, then the
 * rest. Each group is sorted newest first.
 */
export function withLosses(
  incidents: readonly HealingIncident[],
  losses: readonly Loss[],
  nowMs: number,
): HealingIncident[] {
  const rank = ({ status, loss, entries }: HealingIncident): number => {
    if (loss?.status === 'lost') return 0;
    return status === 'ongoing' || entries.some(({ isOngoing }) => isOngoing) ? 1 : 2;
  };
  const durationOf = ({ foundAt, closedAt }: Loss): number =>
    Math.max(0, (closedAt === null ? nowMs : Date.parse(closedAt)) - Date.parse(foundAt));
  return [...incidents, ...losses.map((loss) => incidentOf(loss, durationOf(loss)))].sort(
    (a, b) => rank(a) - rank(b) || Date.parse(b.startedAt) - Date.parse(a.startedAt),
  );
}

/**
 * Restricts the incident of a data loss to the partitions for which `nameOf` returns a name, as incidentWithin() in
 * core does for other incidents. Returns undefined if the loss affects only other partitions.
 */
export function lossIncidentWithin(
  { loss, durationMs }: HealingIncident,
  nameOf: (partition: string) => string | undefined,
): HealingIncident | undefined {
  const own = loss && lossWithin(loss, nameOf);
  return own && incidentOf(own, durationMs);
}

function incidentOf(loss: Loss, durationMs: number): HealingIncident {
  const { id, cause, status, summary, nodes, partitions, foundAt } = loss;
  return {
    id,
    kind: cause === 'corrupt records' ? 'corruption' : 'damage',
    status: STATUSES[status],
    summary,
    nodes,
    partitions: partitions
      .slice(0, ENTRY_PARTITIONS_MAX)
      .map(({ partitionId }) => partitionId)
      .sort(),
    hasMorePartitions: loss.hasMorePartitions || partitions.length > ENTRY_PARTITIONS_MAX,
    startedAt: foundAt,
    durationMs,
    equalAt: null,
    records: 0,
    bytes: 0,
    repairedBy: { hints: 0, readRepair: 0, merkle: 0, replacement: 0 },
    loss,
    entries: [],
  };
}
