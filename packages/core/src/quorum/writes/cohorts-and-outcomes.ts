/**
 * Splits a group commit's writes into cohorts that share a replica set and quorum size. A replica's response
 * is counted once per cohort, regardless of the number of records, and a cohort's outcome is reported only once.
 */

import type { ErrorCode } from '../../errors/codes-statuses-and-retryability.ts';
import { MendlogError, reasonOf } from '../../errors/mendlog-error.ts';
import type { PackedGroup } from '../../protocol/packed.ts';
import type { Caller } from '../caller.ts';
import type { ReplicaSet, WriteLevel } from '../consistency-levels.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';
import { type ReplicaResponse, WriteQuorum } from './write-quorum.ts';
import type { WriteOrder } from './write-request.ts';

/** The replicas of a write, and what its consistency level requires of them. */
export interface WritePlacement {
  readonly replicas: ReplicaSet;
  /** The number of acknowledgements required. */
  readonly needed: number;
  /**
   * Set for a write at ANY if this node is not a replica. The node may then store the records in hints, which counts as
   * an acknowledgement.
   */
  readonly isCarried: boolean;
  /** Whether the version must exceed that of every write acknowledged before this one arrived. */
  readonly inRealTime: boolean;
}

/** The write of one group (records of one partition), from when it is queued until its outcome is reported. */
export interface PendingWrite extends WritePlacement {
  group: PackedGroup;
  readonly caller: Caller;
  readonly level: WriteLevel;
  readonly order: WriteOrder;
  /** The counter that the write's versions must exceed, as requested by the client; 0 for none. */
  readonly floor: number;
  /** The origin of the records, if they had their versions when they were submitted. */
  readonly decidedBy?: string | undefined;
  firstCounter: number;
  isRefused: boolean;
  readonly end: (result: 'acknowledged' | MendlogError, acks: number) => void;
}

/** The writes of a group commit that share a replica set and quorum size, and so share one outcome. */
export interface Cohort {
  readonly replicas: ReplicaSet;
  readonly quorum: WriteQuorum;
  readonly inRealTime: boolean;
  readonly isCarried: boolean;
  /** Whether the cohort is limited to one partition, because a replica may still be recovering that partition. */
  readonly isApart: boolean;
  /** Whether this node, which is not a replica, has stored the writes in hints and was counted toward the quorum. */
  isKept: boolean;
  /**
   * Whether the writes were also sent in an earlier membership epoch. Refusals then do not prove that nothing was
   * stored.
   */
  isResent: boolean;
  writes: PendingWrite[];
  /** The outcomes have been reported. Later responses do not change them. */
  isSettled: boolean;
}

/**
 * Groups writes into cohorts, ignoring replica order. A partition that a replica may be recovering gets its
 * own cohorts, so that other partitions do not wait for a majority that it cannot reach.
 */
export function cohortsOf(
  writes: readonly PendingWrite[],
  ports: Pick<ReplicaPorts, 'self' | 'isInSyncOn'>,
): Cohort[] {
  const shared: Cohort[] = [];
  const apart = new Map<string, Cohort[]>();
  for (const write of writes) {
    const { replicas } = write;
    const { partition } = write.group;
    const isApart = !replicas.every((node) => ports.isInSyncOn(partition, node));
    const cohorts = isApart ? apart.getOrInsert(partition, []) : shared;
    // A linear search is enough: there is one cohort per level and replica set.
    const cohort = cohorts.find((known) => isCohortOf(known, write));
    if (cohort !== undefined) cohort.writes.push(write);
    else cohorts.push(cohortOf(write, isApart, ports.self));
  }
  return [...shared, ...[...apart.values()].flat()];
}

function isCohortOf(cohort: Cohort, write: PendingWrite): boolean {
  return (
    cohort.quorum.needed === write.needed &&
    cohort.inRealTime === write.inRealTime &&
    cohort.isCarried === write.isCarried &&
    replicaSetOf(cohort.replicas) === replicaSetOf(write.replicas)
  );
}

function cohortOf(write: PendingWrite, isApart: boolean, self: string): Cohort {
  const { replicas, needed, inRealTime, isCarried } = write;
  const quorum = new WriteQuorum(isCarried ? [...replicas, self] : replicas, needed);
  return {
    replicas,
    quorum,
    inRealTime,
    isCarried,
    isApart,
    isKept: false,
    isResent: false,
    writes: [write],
    isSettled: false,
  };
}

/** The distinct partitions of the writes. */
export function partitionsOf(writes: readonly PendingWrite[]): string[] {
  return [...new Set(writes.map(({ group }) => group.partition))];
}

/** The counter of the write's last record. The write must already have its versions. */
export function lastCounterOf({ firstCounter, group }: PendingWrite): number {
  return firstCounter + group.ends.length - 1;
}

/** Moves the matching writes into a new cohort with a copy of the quorum state. */
export function splitCohort(cohort: Cohort, isApart: (write: PendingWrite) => boolean): Cohort | undefined {
  const writes = cohort.writes.filter(isApart);
  if (writes.length === 0) return undefined;
  cohort.writes = cohort.writes.filter((write) => !isApart(write));
  return { ...cohort, quorum: cohort.quorum.copy(), writes };
}

const replicaSets = new WeakMap<readonly string[], string>();

/** An order-independent key for a replica set. */
export function replicaSetOf(replicas: ReplicaSet): string {
  return replicaSets.getOrInsertComputed(
    replicas,
    () => `${[...replicas].sort().join('\n')} ${replicas.sizes ?? ''}`,
  );
}

/** Rejects a write before it has a version, so nothing is written. */
export function refuseWrite(write: PendingWrite, refusal: MendlogError): void {
  write.isRefused = true;
  write.end(refusal, 0);
}

/** Error codes that guarantee the replica stored nothing. UNREACHABLE means that nothing was sent. */
const REFUSALS: ReadonlySet<ErrorCode> = new Set([
  'DISK_FULL',
  'DISK_FAILED',
  'CLOCK_JUMP',
  'TRIMMED',
  'FENCED',
  'UNREACHABLE',
  'OVERLOADED',
  'REQUEST_TIMEOUT',
]);

export function responseOf(failure: MendlogError | undefined): Exclude<ReplicaResponse, 'pending'> {
  if (failure === undefined) return 'acknowledged';
  return REFUSALS.has(failure.code) ? 'refused' : 'failed';
}

interface CountedResponse {
  readonly node: string;
  /** The coordinator. */
  readonly self: string;
  /** Why the node did not store the writes. Undefined if it did. */
  readonly failure?: MendlogError | undefined;
  /** False if nothing was sent to the node, because it was down or too far behind. Defaults to true. */
  readonly isQueried?: boolean;
}

/** Counts a node's response toward the cohort's quorum, and reports the outcome if that decides it. */
export function countResponse(
  cohort: Cohort,
  { node, self, failure, isQueried = true }: CountedResponse,
): void {
  const isKept = cohort.isCarried && node === self && failure === undefined;
  if (isKept && cohort.quorum.verdict === 'waiting') cohort.isKept = true;
  const response = responseOf(failure);
  // A coordinator that is not a replica keeps the records in a hint for a peer that refused them. They may still be
  // delivered, so the refusal counts as a failure, which leaves the outcome unknown.
  const mayComeStill = isQueried && node !== self && !cohort.replicas.includes(self);
  cohort.quorum.answer(node, response === 'refused' && mayComeStill ? 'failed' : response);
  settleCohort(cohort, failure);
}

/** Withdraws a node's acknowledgement from undecided cohorts. Returns whether any had counted it. */
export function withdrawAcknowledgement(
  cohorts: readonly Cohort[],
  node: string,
  failure: MendlogError,
): boolean {
  let isLost = false;
  for (const cohort of cohorts) {
    if (!cohort.quorum.lose(node)) continue;
    isLost = true;
    settleCohort(cohort, failure);
  }
  return isLost;
}

/** Reports the outcome of a cohort's writes once it is known. */
export function settleCohort(cohort: Cohort, failure?: MendlogError): void {
  const { quorum, writes } = cohort;
  if (quorum.verdict === 'waiting' || cohort.isSettled) return;
  cohort.isSettled = true;
  const result =
    quorum.verdict === 'acknowledged'
      ? 'acknowledged'
      : quorum.verdict === 'refused' && failure !== undefined && !cohort.isResent
        ? failure
        : unknownOutcome(quorum, failure);
  const acks = quorum.acks - (cohort.isKept ? 1 : 0);
  // @mutation refused-on-its-way
  for (const write of writes) write.end(result, acks);
}

function unknownOutcome(quorum: WriteQuorum, failure: MendlogError | undefined): MendlogError {
  const why = failure === undefined ? 'timed out' : reasonOf(failure);
  return new MendlogError(
    'WRITE_TIMEOUT',
    `outcome unknown: ${quorum.acks} of ${quorum.needed} replicas acknowledged (${why})`,
    { details: { acks: quorum.acks, needed: quorum.needed } },
  );
}
