/** Exit statuses of the cluster commands. They are stable, and listed in docs/cli.md. */
import type { MendlogError } from '@mendlog/core';
import { isOutcomeUnknown } from '@mendlog/core/quorum';

const FAILED = 1;
const NOT_FOUND = 2;
const OUTCOME_UNKNOWN = 3;
export const PARTLY_WRITTEN = 3;
export const TRY_AGAIN = 4;
const CONDITION_FALSE = 5;

/**
 * Returns the exit status for an error. A retryable error with `details.isPartlyWritten` gets its own status: some
 * writes may have succeeded, so a rerun could duplicate them.
 */
export function exitStatusOf(error: MendlogError): number {
  if (error.code === 'NOT_FOUND') return NOT_FOUND;
  if (error.code === 'CONFLICT') return CONDITION_FALSE;
  if (isOutcomeUnknown(error)) return OUTCOME_UNKNOWN;
  if (!error.retryable) return FAILED;
  return error.details.isPartlyWritten === true ? PARTLY_WRITTEN : TRY_AGAIN;
}
