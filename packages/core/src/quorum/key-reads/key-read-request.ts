/** The request and outcome types of key reads. */

import type { ErrorShape } from '../../errors/mendlog-error.js';
import type { Caller } from '../caller.js';
import type { Level } from '../consistency-levels.js';
import type { KeyQuery } from './key-read-ports.js';
import type { TrimmedAppend } from './key-winner.js';

/** When read repair runs: before the response (blocking), after it (async), or never (off). */
export type ReadRepairMode = 'blocking' | 'async' | 'off';

export type KeyOutcome =
  | {
      readonly ok: true;
      /** The key's current record: a tombstone if it was deleted, undefined if it is absent. */
      readonly frame: Uint8Array | undefined;
      /** A queried replica lacked the record. It was repaired, or sent a repair while a quorum holds it. */
      readonly repaired: boolean;
      /** For a trimmed append: what the queried replicas remember about it. */
      readonly trimmed?: TrimmedAppend | undefined;
    }
  | { readonly ok: false; readonly error: ErrorShape };

export interface KeyReadRequest {
  readonly questions: readonly KeyQuery[];
  readonly levelOf: (partition: string) => Level;
  readonly repair: ReadRepairMode;
  /** After this many record bytes, other keys fail with TOO_LARGE and must be reread. Default: no limit. */
  readonly bytesMax?: number | undefined;
  /** Defaults to a caller that waits indefinitely. */
  readonly caller?: Caller | undefined;
}
