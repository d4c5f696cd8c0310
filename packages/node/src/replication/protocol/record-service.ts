/** Records as a process serves them: a node by coordinating, a gateway by asking nodes. */
import type {
  ArrivalCursor,
  KeyOutcome,
  KeyQuery,
  Level,
  PackedGroup,
  RecordId,
  TailPage,
  Version,
  VersionRange,
  WriteOptions,
  WriteOutcome,
} from '@mendlog/core';
import type { RequestCaller } from './request-caller.js';
import type { TailEnd } from './tail-end.js';

/** The records of one range, in its order. */
export interface ReadOutcome {
  readonly frames: readonly Uint8Array[];
  /** Where the rest of the range begins; absent where this is all of it. */
  readonly next?: Version | undefined;
  /** Some asked replica holds records of the partition, or it has options. */
  readonly isKnown: boolean;
  /** A replica lacked a record of the answer and has been given it. */
  readonly repaired: boolean;
}

/** Records by the wall clock of their coordinators, both ends included. */
interface TimeRange {
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
}

/** A call without a level takes that of its partition, else that of the node that coordinates. */
export type RequestedLevel = Level | undefined;

interface TailQuery {
  readonly partition: string;
  /** From the first arrival on where it is left out. */
  readonly after?: ArrivalCursor | undefined;
  /** Without the records of lower versions. */
  readonly fromVersion?: Version | undefined;
}

export interface RecordService {
  /** Groups of drafts; one outcome for each, in order. */
  write(
    groups: readonly PackedGroup[],
    options: WriteOptions,
    caller?: RequestCaller,
  ): Promise<WriteOutcome[]>;
  /** One outcome for each key, in order. */
  readKeys(
    questions: readonly KeyQuery[],
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<KeyOutcome[]>;
  /** One outcome for each id, in order; no frame where there is no such record. */
  read(
    partition: string,
    ids: readonly RecordId[],
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<ReadOutcome[]>;
  scan(
    partition: string,
    range: VersionRange & { time?: TimeRange | undefined },
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<ReadOutcome>;

  /**
   * Records in the order in which they arrive at this node, a page whenever there are some. Ends with the signal.
   * Throws NOT_REPLICA, OVERLOADED, and BAD_REQUEST for a cursor of another store.
   */
  tail(query: TailQuery, signal: AbortSignal | undefined): AsyncGenerator<TailPage, void, undefined>;
  /** Rejects with NOT_REPLICA. */
  tailEnd(partition: string, after: ArrivalCursor | undefined): Promise<TailEnd>;
}
