/** What the answers of replicas make of writes: each cohort is answered once, when its outcome is known. */
import { type ErrorCode, MendlogError } from '../errors.js';
import type { ReplicaResponse, WriteQuorum } from '../quorum/write-quorum.js';
import type { Cohort } from './group-commit.js';

/** With these a replica says that it has stored nothing. UNREACHABLE: nothing was sent. */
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

export function answerOf(failure: MendlogError | undefined): Exclude<ReplicaResponse, 'pending'> {
  if (failure === undefined) return 'acknowledged';
  return REFUSALS.has(failure.code) ? 'refused' : 'failed';
}

interface CountedAnswer {
  readonly node: string;
  /** The node that coordinates. */
  readonly self: string;
  /** Undefined: it has stored the writes. */
  readonly failure?: MendlogError | undefined;
  readonly isAsked?: boolean;
}

/** A node has answered, or was known to be down: then it was not asked. */
export function countAnswer(cohort: Cohort, { node, self, failure, isAsked = true }: CountedAnswer): void {
  const isKept = cohort.isCarried && node === self && failure === undefined;
  if (isKept && cohort.quorum.verdict === 'waiting') cohort.isKept = true;
  const answer = answerOf(failure);
  // Where this node carries a write, what a replica has refused is kept for it in a hint, and may still surface.
  const mayComeStill = isAsked && node !== self && !cohort.replicas.includes(self);
  cohort.quorum.answer(node, answer === 'refused' && mayComeStill ? 'failed' : answer);
  settleCohort(cohort, failure);
}

/** Whether the acknowledgement of a node counted toward an outcome that is not known yet; it does so no more. */
export function loseAnswer(cohorts: readonly Cohort[], node: string, failure: MendlogError): boolean {
  let isLost = false;
  for (const cohort of cohorts) {
    if (!cohort.quorum.lose(node)) continue;
    isLost = true;
    settleCohort(cohort, failure);
  }
  return isLost;
}

/** Answers the writes of a cohort once its outcome is known. */
export function settleCohort(cohort: Cohort, failure?: MendlogError): void {
  const { quorum, writes } = cohort;
  if (quorum.verdict === 'waiting' || cohort.isSettled) return;
  cohort.isSettled = true;
  const result =
    quorum.verdict === 'acknowledged'
      ? 'acknowledged'
      : quorum.verdict === 'refused' && failure !== undefined
        ? failure
        : unknownOutcome(quorum, failure);
  const acks = quorum.acks - (cohort.isKept ? 1 : 0);
  for (const write of writes) write.end(result, acks);
}

function unknownOutcome(quorum: WriteQuorum, failure: MendlogError | undefined): MendlogError {
  const why = failure === undefined ? 'time is up' : failure.message;
  return new MendlogError(
    'WRITE_TIMEOUT',
    `outcome unknown: ${quorum.acks} of ${quorum.needed} replicas acknowledged (${why})`,
    { details: { acks: quorum.acks, needed: quorum.needed } },
  );
}
