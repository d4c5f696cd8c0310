/** The wire format of partition snapshots and streamed ranges, and how a replica stores snapshots. */
import { decodePacked, encodePacked, type PackedGroup, type Store } from '@mendlog/core';
import type { PartitionSnapshot, ReplicaSummary, StreamedPage } from '@mendlog/core/repair';

/** A page of one partition. */
export type PackedRange = Omit<StreamedPage, 'records'> & {
  readonly packed: Uint8Array;
  /** Set if the page is a Shipment. */
  readonly recordBytes?: number;
};

/** Many partitions in one message. */
export interface PackedSnapshots {
  readonly packed: Uint8Array;
  /** The sender's summary of each partition, in the order of the groups. */
  readonly sides: readonly ReplicaSummary[];
}

export function packSnapshots(snapshots: readonly PartitionSnapshot[]): PackedSnapshots {
  return {
    packed: encodePacked(snapshots.map(({ records }) => records)),
    sides: snapshots.map(({ side }) => side),
  };
}

/** Skips any group that has no summary. */
export function unpackSnapshots({ packed, sides }: PackedSnapshots): PartitionSnapshot[] {
  return decodePacked(packed).flatMap((records, i) => {
    const side = sides[i];
    return side === undefined ? [] : { records, side };
  });
}

/** Returns whether each snapshot was stored completely: a watermark may have risen in the meantime. */
export async function storeSnapshots(
  store: Store,
  snapshots: readonly PartitionSnapshot[],
): Promise<boolean[]> {
  const byMark = new Map<number, PackedGroup[]>();
  for (const { records, side } of snapshots) {
    if (records.ends.length === 0) continue;
    const alike = byMark.get(side.purgedTo);
    if (alike === undefined) byMark.set(side.purgedTo, [records]);
    else alike.push(records);
  }
  const refused = new Set<string>();
  const take = async (groups: readonly PackedGroup[], purgedTo: number): Promise<void> => {
    try {
      const { trimmed, purged } = await store.apply(groups, [], { purgedTo });
      for (const { partition } of [...trimmed, ...purged]) refused.add(partition);
    } catch {
      // One failing partition must not block the others. Its own session will report the error.
      if (groups.length > 1) await Promise.all(groups.map((group) => take([group], purgedTo)));
      else for (const { partition } of groups) refused.add(partition);
    }
  };
  await Promise.all([...byMark].map(([purgedTo, groups]) => take(groups, purgedTo)));
  return snapshots.map(({ records }) => !refused.has(records.partition));
}
