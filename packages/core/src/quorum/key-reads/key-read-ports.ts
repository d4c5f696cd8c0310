/**
 * The I/O interface of KeyReadCoordinator, which the node implements. All calls return immediately, and results arrive
 * as calls of the coordinator's `on...` methods.
 */

import type { KeyState } from '../../protocol/key-claims.ts';
import type { PackedGroup } from '../../protocol/packed.ts';
import type { RecordKey } from '../../record/record-key.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';

export interface KeyQuery {
  readonly partition: string;
  readonly key: RecordKey;
}

/** One replica's results, in query order. */
export interface KeyResponses {
  /**
   * The version and hash of each key's current record, or `absent`. Two other states do not count toward a quorum:
   * `unknown` (the key's record is corrupt), and `no vote` (the replica is recovering, and may lack acknowledged
   * writes).
   */
  readonly states: readonly KeyState[];
  /** The trim watermark of each query's partition. */
  readonly trimmedTo: readonly number[];
  /**
   * The purge watermark of each query's partition. If the replica lacks a record at or below it, that record was
   * deleted everywhere.
   */
  readonly purgedTo: readonly number[];
  /** Each key's current encoded record, if records were requested and the key has one. */
  readonly frames: readonly (Uint8Array | undefined)[];
}

export interface KeyReadPorts extends ReplicaPorts {
  /** Monotonic time in milliseconds. */
  elapsedMs(): number;
  /** Calls `pump` at the end of this event-loop iteration. */
  schedule(): void;
  /**
   * Calls `onSlow` once a response is late and periodically after that. Calls `onTimeout` at the read timeout or
   * the deadline, whichever is earlier. `stopTimers` cancels both.
   */
  startTimers(round: number, times: RoundTimes): void;
  stopTimers(round: number): void;
  /** Queries a node, possibly this one. Always calls `onResponse` or `onFailure`, never synchronously. */
  sendRead(requestId: number, node: string, what: KeyRequest): void;
  /** Sends read repairs to a node, possibly this one. Calls `onRepairStored` or `onFailure`, never synchronously. */
  sendRepair(
    requestId: number,
    node: string,
    groups: readonly PackedGroup[],
    reads: readonly { readonly question: KeyQuery }[],
  ): void;
}

export interface RoundTimes {
  /** Delay until a response counts as late. Capped at half the read timeout. */
  readonly lateAfterMs: number;
  readonly deadlineMs: number;
}

export interface KeyRequest {
  readonly questions: readonly KeyQuery[];
  readonly withRecords: boolean;
  /**
   * The number of replicas that the read assumes. The response of a node that assumes another number does not count.
   */
  readonly replicas: number;
  /** The response is not needed after this time. */
  readonly deadlineMs: number;
}
