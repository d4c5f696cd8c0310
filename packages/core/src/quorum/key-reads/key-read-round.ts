/** The state of a round: a batch of key reads that query the same replicas. read-and-repair-keys.ts drives it. */

import { type Caller, lastDeadlineMs } from '../caller.ts';
import type { Level } from '../consistency-levels.ts';
import { type Exclusion, ReplicaSelection } from '../replicas-to-read.ts';
import type { KeyQuery, KeyResponses } from './key-read-ports.ts';
import type { KeyOutcome, ReadRepairMode } from './key-read-request.ts';
import { type TrimmedAppend, type Winner, winnerOf } from './key-winner.ts';

export interface PendingRead {
  readonly question: KeyQuery;
  readonly caller: Caller;
  readonly replicas: readonly string[];
  readonly level: Level;
  readonly needed: number;
  readonly repair: ReadRepairMode;
  /** The replicas that this read must not query again, each with the reason. */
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
  /** What the replicas remember of each read's record, for the reads of appends that have been trimmed. */
  readonly trimmed = new Map<PendingRead, TrimmedAppend>();
  /** The round no longer counts toward the in-flight limit. */
  isReleased = false;
  /**
   * The spare replica: one beyond the R needed, queried together with them because a mismatch is expected. Its response
   * takes part in choosing the winner, and may show that R replicas hold it although one is stale. In contrast, an
   * extra query (`RoundRequest.isExtra`) is sent only after a mismatch was found. Set only in a round with one read,
   * and cleared when the round is slow.
   */
  spare: string | undefined;

  /** Creates a round for reads that all share a replica set and quorum size. */
  constructor(id: number, reads: PendingRead[]) {
    const [{ replicas, needed, repair, excluded }] = reads as [PendingRead];
    super(replicas, needed, excluded);
    this.passedOver = reads.find(({ passedOver }) => passedOver !== undefined)?.passedOver;
    this.id = id;
    this.reads = reads;
    this.repair = repair;
    this.deadlineMs = lastDeadlineMs(reads);
  }

  /**
   * Whether the winners can be chosen, which takes R responses. A round with a spare replica waits for all R + 1,
   * unless only the spare is outstanding and R replicas already hold the winner.
   */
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
  /**
   * Marks an extra query: one that is sent to an additional replica while read repairs are in flight. If that replica
   * already holds the winners, the round responds without waiting for the repairs. Unlike the response of a spare
   * replica (`KeyReadRound.spare`), its response never changes a winner, and its failure is ignored.
   */
  readonly isExtra?: true;
}
