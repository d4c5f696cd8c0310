/**
 * Divides deliveries and dropped hints among the unrepaired incidents of one node. The hints of each incident say how
 * many records of which partitions it is owed.
 */
import { type HistoryEntry, isDelivery, ofKind, type PartitionCount, totalOf } from './entries.ts';

type Entries = readonly HistoryEntry[];

const isUnhinted = ({ kind, reason }: HistoryEntry): boolean =>
  kind === 'hints-dropped' && reason === 'not stored';

const endsHints = (entry: HistoryEntry): boolean =>
  entry.kind === 'hints-replayed' || (entry.kind === 'hints-dropped' && !isUnhinted(entry));

/** Whether an entry is about records that were missed earlier: their delivery, or the end of their hints. */
export const isConsequence = (entry: HistoryEntry): boolean => isDelivery(entry) || endsHints(entry);

/** The entries of an incident that count missed records: hints that were stored, or could not be stored. */
export const missedIn = (incident: Entries): Entries =>
  incident.filter((entry) => entry.kind === 'hints-stored' || isUnhinted(entry));

/** Whether more records were missed in an incident than have been delivered. */
export const isOwed = (incident: Entries): boolean =>
  totalOf(missedIn(incident)) > totalOf(incident.filter(isDelivery));

/**
 * Returns the share of `entry`, a delivery or a drop of hints, that concerns records missed in this incident. The
 * result keeps the entry's ID.
 */
export function partOwedTo(incident: Entries, entry: HistoryEntry): HistoryEntry {
  const [debts, settled] = endsHints(entry)
    ? [ofKind(incident, 'hints-stored'), incident.filter(endsHints)]
    : [missedIn(incident), incident.filter(isDelivery)];
  const areAllNamed = !debts.some(({ hasMorePartitions }) => hasMorePartitions);
  let left = Math.max(0, totalOf(debts) - totalOf(settled));
  const take = ({ partitionId, records, bytes }: PartitionCount, recordsMax: number): PartitionCount => {
    const taken = Math.max(0, Math.min(records, recordsMax, left));
    left -= taken;
    return { partitionId, records: taken, bytes: Math.round((bytes * taken) / Math.max(1, records)) };
  };
  const named = entry.partitions.map((count) => {
    const missed = totalOf(countsOf(debts, count));
    return take(count, missed > 0 || areAllNamed ? missed - totalOf(countsOf(settled, count)) : left);
  });
  const all = [...named, take({ partitionId: '', ...without(entry, entry.partitions) }, left)];
  return {
    ...entry,
    records: totalOf(all),
    bytes: totalOf(all, 'bytes'),
    partitions: named.filter(hasRecords),
  };
}

export function remainderOf(entry: HistoryEntry, part: HistoryEntry): HistoryEntry {
  const partitions = entry.partitions.map((count) => ({
    ...count,
    ...without(count, countsOf([part], count)),
  }));
  return { ...entry, ...without(entry, [part]), partitions: partitions.filter(hasRecords) };
}

const hasRecords = ({ records }: PartitionCount): boolean => records > 0;

function countsOf(entries: Entries, { partitionId }: PartitionCount): PartitionCount[] {
  return entries.flatMap(({ partitions }) => partitions.filter((count) => count.partitionId === partitionId));
}

type Amount = Pick<PartitionCount, 'records' | 'bytes'>;

function without({ records, bytes }: Amount, parts: readonly Amount[]): Amount {
  return { records: records - totalOf(parts), bytes: bytes - totalOf(parts, 'bytes') };
}
