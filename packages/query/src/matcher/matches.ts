/** What a query has found in a batch of frames. */
import type { TimeWindow } from '@mendlog/core';

export interface Matches {
  /** The indexes of the matching frames, ascending. */
  readonly positions: Uint32Array;
  /** The event time of each match, in whole milliseconds since 1970. */
  readonly timesMs: Float64Array;
  /** The nanoseconds within that millisecond. */
  readonly nanos: Uint32Array;
  /** `values[field][match]`: the field's JSON text as stored, or undefined if the record lacks the field. */
  readonly values: readonly (readonly (string | undefined)[])[];
  /** An aggregate reports this instead of its matches, if it has any. */
  readonly partial?: Uint8Array | undefined;
  /** If requested, the event times of the batch, rounded outwards, matching or not. Ignores tombstones. */
  readonly span: TimeWindow | undefined;
}
