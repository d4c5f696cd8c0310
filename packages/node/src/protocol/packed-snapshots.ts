/** The wire format of partition snapshots and streamed ranges. */
import { decodePacked, encodePacked } from '@mendlog/core';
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
