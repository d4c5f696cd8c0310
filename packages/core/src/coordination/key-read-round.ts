/** Reads of keys that ask the same replicas, together. */
import type { Level } from '../consistency.js';
import { type Caller, lastDeadlineMs } from './caller.js';
import type { KeyQuery, KeyResponses } from './key-read-ports.js';
import type { KeyOutcome, ReadRepairMode } from './key-read-request.js';
import type { TrimmedAppend, Winner } from './key-winner.js';
import { type Exclusion, ReplicaSelection } from './replica-selection.js';

export interface PendingRead {
  readonly question: KeyQuery;
  readonly caller: Caller;
  readonly primaries: readonly string[];
  readonly level: Level;
  readonly needed: number;
  readonly repair: ReadRepairMode;
  /** Replicas that do not count, and why. */
  readonly excluded: ReadonlyMap<string, Exclusion>;
  /** Its request has been answered with as many bytes as it may be. */
  readonly isOverfull: () => boolean;
  readonly end: (outcome: KeyOutcome) => void;
}

export class KeyReadRound extends ReplicaSelection<RoundAsk, KeyResponses> {
  readonly id: number;
  reads: PendingRead[];
  readonly repair: ReadRepairMode;
  /** The last one of its reads. */
  readonly deadlineMs: number;
  /** What is waited for, and who has answered, is of this phase. */
  phase: 'asking' | 'fetching' | 'repairing' = 'asking';
  /** Of each read, in order. */
  winners: (Winner | undefined)[] = [];
  /** Of appends that nobody holds. */
  readonly trimmed = new Map<PendingRead, TrimmedAppend>();
  /** It counts no more among those under way. */
  isReleased = false;

  /** They agree in whom they ask, and how many. */
  constructor(id: number, reads: PendingRead[]) {
    const [{ primaries, needed, repair, excluded }] = reads as [PendingRead];
    super(primaries, needed, excluded);
    this.id = id;
    this.reads = reads;
    this.repair = repair;
    this.deadlineMs = lastDeadlineMs(reads);
  }
}

/** Of one replica. */
export interface RoundAsk {
  readonly round: KeyReadRound;
  readonly node: string;
  readonly sinceMs: number;
  /** What it is about. */
  readonly reads: readonly PendingRead[];
  /** Of one replica more, while others are given what they lack. */
  readonly isExtra?: true;
}
