/** Whole partitions, and long stretches of one, as they travel, and as a replica takes them. */
import {
  decodePacked,
  encodePacked,
  type PackedGroup,
  type PartitionSnapshot,
  type ReplicaSummary,
  type Store,
  type StreamedPage,
} from '@mendlog/core';

/** A page of one partition. */
export type PackedRange = Omit<StreamedPage, 'records'> & { readonly packed: Uint8Array };

/** Many partitions in one message. */
export interface PackedSnapshots {
  readonly packed: Uint8Array;
  /** In the order of the groups. */
  readonly sides: readonly ReplicaSummary[];
}

export function packSnapshots(wholes: readonly PartitionSnapshot[]): PackedSnapshots {
  return {
    packed: encodePacked(wholes.map(({ records }) => records)),
    sides: wholes.map(({ side }) => side),
  };
}

/** A group without what stands for it is left out. */
export function unpackSnapshots({ packed, sides }: PackedSnapshots): PartitionSnapshot[] {
  return decodePacked(packed).flatMap((records, i) => {
    const side = sides[i];
    return side === undefined ? [] : { records, side };
  });
}

/** Says of each whether this replica took everything: a watermark may have risen since. */
export async function storeSnapshots(store: Store, wholes: readonly PartitionSnapshot[]): Promise<boolean[]> {
  const byMark = new Map<number, PackedGroup[]>();
  for (const { records, side } of wholes) {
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
      // One that cannot be taken keeps none of the others away. A session of its own says why.
      if (groups.length > 1) await Promise.all(groups.map((group) => take([group], purgedTo)));
      else for (const { partition } of groups) refused.add(partition);
    }
  };
  await Promise.all([...byMark].map(([purgedTo, groups]) => take(groups, purgedTo)));
  return wholes.map(({ records }) => !refused.has(records.partition));
}
