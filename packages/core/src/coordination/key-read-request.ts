/** What is asked of reads of keys, and what becomes of it. */
import type { Level } from '../consistency.js';
import type { ErrorShape } from '../errors.js';
import type { Caller } from './caller.js';
import type { KeyQuery } from './key-read-ports.js';
import type { TrimmedAppend } from './key-winner.js';

/** blocking: before the answer; async: after it; off: not at all. */
export type ReadRepairMode = 'blocking' | 'async' | 'off';

export type KeyOutcome =
  | {
      readonly ok: true;
      /** The record that holds the key, a tombstone where it was deleted; undefined where nothing does. */
      readonly frame: Uint8Array | undefined;
      /** An asked replica lacked it. It has been given it, or was sent it while as many others hold it. */
      readonly repaired: boolean;
      /** Of an append that nothing is left of: what the asked replicas remember. */
      readonly trimmed?: TrimmedAppend | undefined;
    }
  | { readonly ok: false; readonly error: ErrorShape };

export interface KeyReadRequest {
  readonly questions: readonly KeyQuery[];
  readonly levelOf: (partition: string) => Level;
  readonly repair: ReadRepairMode;
  /** Bytes of records after which the other keys are refused as TOO_LARGE, to be read again; no limit unless told. */
  readonly bytesMax?: number | undefined;
  /** Who waits for the outcomes; a patient one unless told. */
  readonly caller?: Caller | undefined;
}
