/** Turns replica responses into write outcomes. The outcome of each cohort (group-commit.ts) is reported only once. */
import type { ErrorCode } from '../../errors/codes-and-http-statuses.ts';
import { MendlogError, reasonOf } from '../../errors/mendlog-error.ts';
import type { Cohort } from './group-commit.ts';
import type { ReplicaResponse, WriteQuorum } from './write-quorum.ts';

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
