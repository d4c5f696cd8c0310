/** What a replica reports to a client that may resume a tail there. */
import type { ArrivalCursor } from '@mendlog/core';

/** A replica's contents and the end of its arrivals at one moment. */
export interface TailEnd {
  readonly primaries: readonly string[];
  readonly end: ArrivalCursor;
  /** The highest counter that the replica knows; 0 before the first record. */
  readonly head: number;
  /** Replicas with equal roots hold the same records. */
  readonly root: Uint8Array;
  /** No record of the partition has arrived after the cursor in the request. */
  readonly isAllSeen: boolean;
}
