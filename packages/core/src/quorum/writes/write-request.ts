/**
 * Write requests and their outcomes. A request consists of groups of drafts (records that have no version yet), one
 * partition per group.
 *
 * A group is written as a unit: its records get consecutive counters and share one outcome.
 */

import { LIMITS } from '../../common/limits.ts';
import { type ErrorShape, MendlogError } from '../../errors/mendlog-error.ts';
import type { PackedGroup } from '../../protocol/packed.ts';
import { makeOrdinary } from '../../record/eraser.ts';
import { checkDraft } from '../../record/record.ts';
import type { WriteLevel } from '../consistency-levels.ts';

/**
 * The orders that a write can ask for. With `real-time`, the coordinator first asks a majority of the replicas for
 * their highest counter, so the record is ordered after every write that a majority had acknowledged. With `causal`, or
 * at a consistency level below a majority, it does not ask, and the record is ordered only after those that the
 * coordinator has seen.
 */
export const WRITE_ORDERS = ['real-time', 'causal'] as const;
/** Which earlier writes a record's version is guaranteed to exceed. See the `order` option of a write. */
export type WriteOrder = (typeof WRITE_ORDERS)[number];

export interface WriteOptions {
  /** The consistency level. Defaults to the partition's level, or else the coordinator's. */
  readonly level?: WriteLevel | undefined;
  readonly order?: WriteOrder | undefined;
  /**
   * Whether the writer uses an access token rather than the cluster secret. How fast it can raise counters is then
   * limited (counter-advance-limit.ts).
   */
  readonly byToken?: boolean | undefined;
  /**
   * The ID of a node that the writer has found to be behind a slow link, which the other nodes may not have noticed
   * yet. A replica that receives the write coordinates it itself, rather than forward it to that node.
   */
  readonly slowNode?: string | undefined;
  /**
   * Whether the groups may be batched into one RPC with those of other writers. Set only if this process has encoded
   * them, so that they cannot be malformed and fail the whole call.
   */
  readonly mayShareCall?: boolean | undefined;
  /** Whether the writer recovers from an unknown outcome even of puts, so that they need not wait for a silent node. */
  readonly isRetried?: boolean | undefined;
  /**
   * Whether the groups consist of erasers (records that erase an earlier append) made by the coordinator's own
   * process. No client request can set this.
   */
  readonly areErasers?: boolean | undefined;
  /**
   * Whether each group consists of records with consecutive versions that a serial partition's owner has decided. They
   * are stored as they are. No client request can set this, and a serial partition takes no other write.
   */
  readonly areDecided?: boolean | undefined;
  /** Whether the write is a later step of a request that was admitted under other bounds, so that it is never shed. */
  readonly isAdmitted?: boolean | undefined;
  /**
   * Whether only to settle groups of appends whose outcome is unknown: to find this very attempt of each, and complete it.
   * No record gets a new version. A group that is not found is refused with `details.isMissing`.
   */
  readonly settles?: boolean | undefined;
}

/** The outcome of one group. Its records have consecutive counters starting at `firstCounter`. */
export type WriteOutcome =
  | {
      readonly ok: true;
      readonly firstCounter: number;
      readonly origin: string;
      /**
       * The number of replicas that had flushed the group when it was acknowledged. At ANY, 0 if only a hint was
       * stored.
       */
      readonly acks: number;
      /** The consistency level that was met. */
      readonly level: WriteLevel;
    }
  | { readonly ok: false; readonly error: ErrorShape };

/** The maximum size of a group. It leaves space in a message for the record lengths and the envelope. */
const GROUP_BYTES_MAX = LIMITS.messageBytesMax - 64 * 1024;

/**
 * Validates a group before it is sent, because afterwards a replica's rejection would leave its outcome unknown.
 * Rejects erasers (records that erase an earlier append), and lowers in place a draft's attempt number if it is the one
 * reserved for them. `view` covers the group's whole buffer. Throws BAD_REQUEST, TOO_LARGE or MALFORMED.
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
