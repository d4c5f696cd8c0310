/** The request and outcome types of key reads. */

import type { ErrorShape } from '../../errors/mendlog-error.ts';
import type { Caller } from '../caller.ts';
import type { Level } from '../consistency-levels.ts';
import type { KeyQuery } from './key-read-ports.ts';
import type { TrimmedAppend } from './key-winner.ts';

/**
 * When a read sends a replica the records that it lacks: before the response (blocking), after it (async), or never
 * (off). A corrupt record is replaced in every mode.
 */
export type ReadRepairMode = 'blocking' | 'async' | 'off';

export type KeyOutcome =
  | {
      readonly ok: true;
      /** The key's current record: a tombstone if it was deleted, undefined if it is absent. */
      readonly frame: Uint8Array | undefined;
      /**
       * Whether a queried replica lacked the record and was repaired. The repair may still be in flight if a quorum
       * holds the record without it.
       */
      readonly repaired: boolean;
      /** What the queried replicas remember about the record, if the key is that of an append that was trimmed. */
      readonly trimmed?: TrimmedAppend | undefined;
    }
  | { readonly ok: false; readonly error: ErrorShape };

export interface KeyReadRequest {
  readonly questions: readonly KeyQuery[];
  readonly levelOf: (partition: string) => Level;
  readonly repair: ReadRepairMode;
  /**
   * The limit on record bytes in the response. Further keys fail with TOO_LARGE and must be reread. Default: no limit.
   */
  readonly bytesMax?: number | undefined;
  /** See `WriteOptions.isAdmitted`. */
  readonly isAdmitted?: boolean | undefined;
  /** The deadline and cancellation of the request. Defaults to a caller that waits indefinitely. */
  readonly caller?: Caller | undefined;
}
