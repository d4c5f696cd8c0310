/**
 * The I/O interface of RangeReadCoordinator, which the node implements. All calls return immediately, and results
 * arrive as calls of the coordinator's `on...` methods.
 */

import type { PackedGroup } from '../../protocol/packed.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';
import type { RangeRequest } from './range-messages.ts';

export interface RangeQuery {
  readonly question: RangeRequest;
  /**
   * The number of replicas that the read assumes. The response of a node that assumes another number does not count.
   */
  readonly replicas: number;
  /** The response is not needed after this time. */
  readonly deadlineMs: number;
}

export interface RangeReadPorts extends ReplicaPorts {
  /**
   * Calls `onSlow` periodically, and `onTimeout` at the read timeout or the deadline, whichever is earlier.
   * `stopTimers` cancels both.
   */
  startTimers(read: number, deadlineMs: number): void;
  stopTimers(read: number): void;
  /**
   * Queries a node, possibly this one. Always calls `onResponse` or `onFailure`, never synchronously. A node that
   * is recovering the partition rejects page, digest and listing requests with NO_VOTE.
   */
  sendRead(requestId: number, node: string, what: RangeQuery): void;
  /** Sends read repairs to a node, possibly this one. Calls `onRepairStored` or `onFailure`, never synchronously. */
  sendRepair(requestId: number, node: string, groups: readonly PackedGroup[]): void;
  /** Cancels a request whose response is not needed any more. */
  drop(requestId: number): void;
  /** Counts a read repair in the metrics. */
  repairs(): void;
  /** Decides at random whether a completed read also compares the replicas that it did not query. */
  comparesAll(): boolean;
}
