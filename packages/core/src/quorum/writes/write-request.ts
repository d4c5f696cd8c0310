/**
 * Write requests and their outcomes. A request consists of groups of drafts, one partition per group.
 *
 * A group is written as a unit: its records get consecutive counters and share one outcome.
 */

import { LIMITS } from '../../common/limits.js';
import { type ErrorShape, MendlogError } from '../../errors/mendlog-error.js';
import type { PackedGroup } from '../../protocol/packed.js';
import { makeOrdinary } from '../../record/eraser.js';
import { checkDraft } from '../../record/record.js';
import type { WriteLevel } from '../consistency-levels.js';

/** `causal` skips the counter round: a record is ordered only after those its coordinator has seen. */
export const WRITE_ORDERS = ['real-time', 'causal'] as const;
/** Which earlier writes a record's version is guaranteed to exceed. See the `order` option of a write. */
export type WriteOrder = (typeof WRITE_ORDERS)[number];

export interface WriteOptions {
  /** Defaults to the partition's level, or else the coordinator's. */
  readonly level?: WriteLevel | undefined;
  readonly order?: WriteOrder | undefined;
  /** The writer has a token, not the cluster secret, so its floors are limited (counter-advance-limit.ts). */
  readonly byToken?: boolean | undefined;
  /** The writer has found this node behind a slow link, which the other nodes may have yet to notice. */
  readonly slowNode?: string | undefined;
  /** This process has encoded the groups, so they cannot spoil a call that also carries those of other writers. */
  readonly mayShareCall?: boolean | undefined;
  /** The groups consist of erasers that the coordinator's own process has made. No request can set this. */
  readonly areErasers?: boolean | undefined;
}

/** The outcome of one group. Its records have consecutive counters starting at `firstCounter`. */
export type WriteOutcome =
  | {
      readonly ok: true;
      readonly firstCounter: number;
      readonly origin: string;
      /** Replicas that had flushed the group by then. At ANY it may be 0 if only a hint was stored. */
      readonly acks: number;
      /** The consistency level that was met. */
      readonly level: WriteLevel;
    }
  | { readonly ok: false; readonly error: ErrorShape };

/** Leaves space in a message for the record lengths and the envelope. */
const GROUP_BYTES_MAX = LIMITS.messageBytesMax - 64 * 1024;

/**
 * Rejects a group that no replica would accept, because once it is sent its outcome would be unknown, and reserves
 * the attempt number of erasers. `view`
 * covers the group's whole buffer. Throws BAD_REQUEST, TOO_LARGE or MALFORMED.
 */
export function checkDrafts({ bytes, ends }: PackedGroup, view: DataView): void {
  const records = ends.length;
  if (records === 0) throw new MendlogError('BAD_REQUEST', 'a write must have at least one record');
  if (records > LIMITS.batchRecordsMax || bytes.length > GROUP_BYTES_MAX) {
    throw new MendlogError(
      'TOO_LARGE',
      `${records} records of ${bytes.length} bytes are too many for one group: at most ` +
        `${LIMITS.batchRecordsMax} records and ${GROUP_BYTES_MAX} bytes`,
    );
  }
  const base = bytes.byteOffset;
  let start = base;
  for (let i = 0; i < records; i++) {
    const end = base + (ends[i] as number);
    checkDraft(view, start, end);
    makeOrdinary(bytes, start - base);
    start = end;
  }
}

export function refusedWrite(error: MendlogError): WriteOutcome {
  return { ok: false, error: error.toShape() };
}
