/** The wire format of partition snapshots and streamed ranges. */
import { decodePacked, encodePacked } from '@mendlog/core';
import type { PartitionSnapshot, ReplicaSummary, StreamedPage } from '@mendlog/core/repair';

/** A page of one partition. */
export type PackedRange = Omit<StreamedPage, 'records'> & {
  readonly packed: Uint8Array;
  /** The uncompressed size of the records. Set only if `packed` holds blocks in the store's own format (a Shipment). */
  readonly recordBytes?: number;
};

/** The snapshots of several partitions in one message, with one group of records for each. */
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

/** Decodes partition snapshots, skipping any group of records that has no summary. */
export function unpackSnapshots({ packed, sides }: PackedSnapshots): PartitionSnapshot[] {
  return decodePacked(packed).flatMap((records, i) => {
    const side = sides[i];
    return side === undefined ? [] : { records, side };
  });
}
