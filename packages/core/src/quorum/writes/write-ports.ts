/**
 * The I/O interface of WriteCoordinator, which the node implements. All calls return immediately, and results arrive as
 * calls of the coordinator's `on...` methods.
 */

import type { ApplyResult, HintBatch } from '../../ports/store.ts';
import type { PackedGroup } from '../../protocol/packed.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';
import type { HeadsRequest } from './counter-round.ts';

export interface WritePorts extends ReplicaPorts {
  /** The origin (the part after the counter) of the versions that this node assigns. Random, and new at each start. */
  readonly incarnation: string;
  /** The highest counter of the partition that is stored here. */
  storedHead(partition: string): number;
  /** Wall-clock milliseconds since the Unix epoch. Written into records, but never used for ordering. */
  nowMs(): number;
  /** Monotonic time in milliseconds. */
  elapsedMs(): number;

  /** Calls `pump` at the end of this event-loop iteration. */
  schedule(): void;
  /**
   * Calls `onSlow` after a short delay, `onTimeout` after the write timeout, or `onResumed` once the messages that have
   * arrived so far were read. `stopTimers` cancels them.
   */
  startTimer(commit: number, what: 'slow' | 'time-up' | 'resumed'): void;
  stopTimers(commit: number): void;
  /**
   * Requests a peer's highest counters (see `reportHeads`). Always calls `onHeads` or `onHeadsFailure`.
   * The response is not needed after the deadline.
   */
  askHeads(commit: number, request: HeadsRequest, deadlineMs: number): void;
  /** Stores and flushes locally in one transaction. Always calls `onStored` or `onNotStored`. */
  storeHere(commit: number, groups: readonly PackedGroup[], hints: readonly HintBatch[]): void;
  /**
   * Sends records to a peer. Always calls `onStored` or `onNotStored`. The peer gets the full write timeout even if the
   * callers have stopped waiting: a versioned record belongs on every replica, and an aborted call would need a hint.
   */
  storeAt(commit: number, node: string, groups: readonly PackedGroup[]): void;
  /** Like `storeAt`, but only if the peer `accepts` the groups; otherwise calls `onFastPathRefused`. */
  sendFastPath(commit: number, node: string, groups: readonly PackedGroup[]): void;
  /** Stores a hint separately from its records. */
  keepHint(hint: HintBatch): void;
  /**
   * Schedules anti-entropy for partitions with a write that may be on some replicas, but is neither here nor in a hint.
   */
  mayDiffer(partitions: readonly string[]): void;
  /** Adopts another replica's trim watermark, so that counters at or below it are not reused. */
  takeOverTrim(trimmed: ApplyResult['trimmed'][number]): void;
}
