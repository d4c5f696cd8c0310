/** A batch of key reads that query the same replicas. */

import { type Caller, lastDeadlineMs } from '../caller.js';
import type { Level } from '../consistency-levels.js';
import { type Exclusion, ReplicaSelection } from '../replica-selection.js';
import type { KeyQuery, KeyResponses } from './key-read-ports.js';
import type { KeyOutcome, ReadRepairMode } from './key-read-request.js';
import { type TrimmedAppend, type Winner, winnerOf } from './key-winner.js';

export interface PendingRead {
  readonly question: KeyQuery;
  readonly caller: Caller;
  readonly replicas: readonly string[];
  readonly level: Level;
  readonly needed: number;
  readonly repair: ReadRepairMode;
  /** Replicas that do not count, and why. */
  readonly excluded: ReadonlyMap<string, Exclusion>;
  /** The replica on which an earlier attempt of this read was stuck. It is tried after the healthy ones. */
  readonly passedOver?: string | undefined;
  /** Whether the request's response has reached its byte limit. */
  readonly isOverfull: () => boolean;
  readonly end: (outcome: KeyOutcome) => void;
}

export class KeyReadRound extends ReplicaSelection<RoundRequest, KeyResponses> {
  readonly id: number;
  reads: PendingRead[];
  readonly repair: ReadRepairMode;
  /** The latest deadline among the reads. */
  readonly deadlineMs: number;
  /** The current step: querying the replicas, fetching winners known only by version, or awaiting read repairs. */
  phase: 'asking' | 'fetching' | 'repairing' = 'asking';
  /** The newest record found for each read, in the order of the reads. */
  winners: (Winner | undefined)[] = [];
  /** Reads of appends that have been trimmed. */
  readonly trimmed = new Map<PendingRead, TrimmedAppend>();
  /** The round no longer counts toward the in-flight limit. */
  isReleased = false;
  /**
   * An additional replica, beyond the quorum, that is queried from the start when a mismatch is expected. Only set in a
   * round with one read.
   */
  spare: string | undefined;

  /** All reads must share a replica set and quorum size. */
  constructor(id: number, reads: PendingRead[]) {
    const [{ replicas, needed, repair, excluded }] = reads as [PendingRead];
    super(replicas, needed, excluded);
    this.passedOver = reads.find(({ passedOver }) => passedOver !== undefined)?.passedOver;
    this.id = id;
    this.reads = reads;
    this.repair = repair;
    this.deadlineMs = lastDeadlineMs(reads);
  }

  /** Whether the round can be resolved. It waits for a spare replica only if that may save waiting for a repair. */
  get hasEnoughResponses(): boolean {
    // @mutation one-response-too-few
    if (this.responses.size < this.needed) return false;
    if (this.spare === undefined || this.waiting.size === 0) return true;
    const isSpareLeft = [...this.waiting.values()].every(({ node }) => node === this.spare);
    return isSpareLeft && this.isOnQuorum(winnerOf(this.responses, 0));
  }

  /** Whether a read quorum of the responses holds the record, so that no later quorum read can miss it. */
  isOnQuorum(winner: Winner | undefined): boolean {
    // @mutation stale-response-counted
    const holders = this.responses.size - (winner?.lacking.length ?? 0);
    return holders >= this.needed;
  }
}

/** A round's request to one replica. */
export interface RoundRequest {
  readonly round: KeyReadRound;
  readonly node: string;
  readonly sinceMs: number;
  readonly reads: readonly PendingRead[];
  /** Set for the query to an additional replica while read repairs are in flight. */
  readonly isExtra?: true;
}
