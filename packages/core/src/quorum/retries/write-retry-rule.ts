/**
 * The retry rule for appends, which every writer follows: clients, nodes and shippers differ only in budget.
 *
 * All sends of an append carry the same append key and an attempt number. Replicas keep the highest attempt of
 * a key. The number therefore rises after every send that may have been stored. Before the next attempt, the writer
 * settles the last one, which finds it if it was stored (append-deduplication.ts). Settling stores no new record, so
 * its failure counts as a failed lookup, and lost replies cause no second version.
 *
 *   the send failed with           stored?   sent again
 *   an unknown outcome             perhaps   as the next attempt
 *   a failed lookup                no        as the same attempt
 *   a stale version                no        as the same attempt, which gets a higher version
 *   a retryable refusal            no        if an earlier outcome is unknown, or the budget waits it out
 *   any other refusal              no        if the budget waits it out
 *
 * Invariant: an append that ends with an unknown outcome is never sent again under a new key, which could duplicate it.
 *
 * Example: attempt 0 times out, and the first try to settle it fails. The second does not find it, so the writer sends
 * attempt 1. If that times out too and is not found, the next one is attempt 2.
 */
import { MendlogError, reasonOf } from '../../errors/mendlog-error.ts';

/** How long a writer keeps trying. */
export interface AppendBudget {
  readonly sendsMax: number;
  /** The maximum number of sends that may have been stored. A writer that cannot reuse its append keys allows 1. */
  readonly attemptsMax?: number;
  /** The writer's time is up, or it was cancelled. */
  readonly isExpired?: boolean;
  /**
   * Decides whether to retry a refusal that the retry rule would not retry by itself. `isInDoubt` says that an earlier
   * send may have been stored.
   */
  readonly waitsOut?: (refusal: MendlogError, isInDoubt: boolean) => boolean;
  /**
   * Whether an append at a level below a majority may be resent as attempt 0, which skips the lookup of earlier
   * attempts, when the majority that the lookup needs is unavailable. The append key still ensures that one copy
   * remains, but that copy may not have the acknowledged version.
   */
  readonly maySkipLookup?: boolean;
}

/** The state of an append at one of its sends. */
export interface AppendSend {
  /** The number of sends so far, including this one. */
  readonly sends: number;
  /** The attempt number that this send carries. Above 0, the coordinator deduplicates it. */
  readonly attempt: number;
  /** The attempt number that retries have reached. It differs from `attempt` only in a send that skips the lookup. */
  readonly retryAttempt: number;
  /** The latest error that left the outcome unknown. */
  readonly unknown: MendlogError | undefined;
}

export interface RetryDecision {
  readonly action: 'retry' | 'nothing written' | 'outcome unknown';
  /** The error to report if the append ends here. A later refusal never hides an unknown outcome. */
  readonly error: MendlogError;
  readonly next: AppendSend;
}

export const FIRST_SEND: AppendSend = { sends: 1, attempt: 0, retryAttempt: 0, unknown: undefined };

/**
 * The highest attempt number. The number is stored in one byte, and 255 is reserved for erasers (record/eraser.ts).
 * Further retries repeat this number: among equal attempts, replicas still keep only one record.
 */
export const ATTEMPT_MAX = 254;
/** Upper bound on the retry delay that a node can request. */
const REQUESTED_DELAY_MS_MAX = 2000;

/** Decides what follows a send that failed with `error`. */
export function decideRetry(error: MendlogError, send: AppendSend, budget: AppendBudget): RetryDecision {
  const next = nextSend(error, send, budget);
  // The idempotency key already belongs to a record with another value, so no earlier send was stored either.
  if (error.code === 'IDEMPOTENCY_CONFLICT' && error.details.version !== undefined)
    return { action: 'nothing written', error, next };
  const { sendsMax, attemptsMax = Number.POSITIVE_INFINITY, isExpired = false } = budget;
  const isInDoubt = next.unknown !== undefined;
  const isWorthRetrying =
    isOutcomeUnknown(error) ||
    isStaleVersion(error) ||
    (isInDoubt && error.retryable) ||
    budget.waitsOut?.(error, isInDoubt) === true;
  // A failed lookup is not counted as an attempt, but shows that there was one.
  const attempts = Math.max(next.retryAttempt, isInDoubt ? 1 : 0);
  const hasBudget = send.sends < sendsMax && attempts < attemptsMax && !isExpired;
  // @mutation refusal-hides-unknown-outcome
  const reported = next.unknown ?? error;
  if (isWorthRetrying && hasBudget) return { action: 'retry', error: reported, next };
  return {
    action: isOutcomeUnknown(reported) ? 'outcome unknown' : 'nothing written',
    error: reported === error ? error : withRefusal(reported, error),
    next,
  };
}

/**
 * Adds the refusal that ended the retries to the message of an unknown outcome, because the refusal says what to
 * correct, such as a full disk.
 */
function withRefusal(unknown: MendlogError, refusal: MendlogError): MendlogError {
  const { code, message, details, cause } = unknown;
  return new MendlogError(code, `${message}; a retry was refused: ${reasonOf(refusal)}`, {
    details,
    cause,
  });
}

/** Whether a write that failed with this error may still have been applied. */
export function isOutcomeUnknown({ code }: MendlogError): boolean {
  return code === 'WRITE_TIMEOUT' || code === 'CONNECTION_LOST' || code === 'INTERNAL';
}

/**
 * Whether the send that failed with this error may itself have been stored. False after a failed lookup, which leaves
 * only the outcome of an earlier send unknown.
 */
export function mayHaveStored(error: MendlogError): boolean {
  return isOutcomeUnknown(error) && error.details.lookupError === undefined;
}

/** Whether settling has shown that an attempt is missing. */
export function isMissing({ code }: MendlogError): boolean {
  return code === 'NOT_FOUND';
}

/** The retry delay requested by a busy node, or 0 if there is none. */
export function requestedDelayMs({ details: { retryAfterMs } }: MendlogError): number {
  return typeof retryAfterMs === 'number' ? Math.min(retryAfterMs, REQUESTED_DELAY_MS_MAX) : 0;
}

function nextSend(
  error: MendlogError,
  send: AppendSend,
  { maySkipLookup = false }: AppendBudget,
): AppendSend {
  const { lookupError, needsMajority } = error.details;
  let { retryAttempt } = send;
  // At attempt 1 the coordinator reuses the record that it finds, which is right only if a single send can have been
  // stored. After a second unknown outcome, the attempt number must therefore be at least 2.
  const lowest = send.unknown === undefined ? 1 : 2;
  // @mutation attempt-not-counted
  if (mayHaveStored(error))
    retryAttempt = Math.min(Math.max(retryAttempt, send.attempt + 1, lowest), ATTEMPT_MAX);
  const skipsLookup = maySkipLookup && lookupError === 'UNAVAILABLE' && needsMajority === false;
  return {
    sends: send.sends + 1,
    attempt: skipsLookup ? 0 : retryAttempt,
    retryAttempt,
    unknown: isOutcomeUnknown(error) ? error : send.unknown,
  };
}

function isStaleVersion({ code }: MendlogError): boolean {
  return code === 'TRIMMED' || code === 'FENCED';
}
