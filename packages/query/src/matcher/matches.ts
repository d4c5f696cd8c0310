/** What a query has found in a batch of frames. */
import type { TimeWindow } from '@mendlog/core';

export interface Matches {
  /** The indexes of the matching frames, ascending. */
  readonly positions: Uint32Array;
  /** The event time of each match, in whole milliseconds since 1970. */
  readonly timesMs: Float64Array;
  /** The nanoseconds within that millisecond. */
  readonly nanos: Uint32Array;
  /** The encoded partial result, which an aggregate reports instead of its matches. Absent if nothing matched. */
  readonly partial?: Uint8Array | undefined;
  /**
   * If requested, bounds on the event times of all records in the batch, matching or not, rounded outwards. Tombstones
   * are ignored.
   */
  readonly span: TimeWindow | undefined;
}
