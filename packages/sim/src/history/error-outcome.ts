/** Maps the error code of a failed call to its outcome, following docs/errors.md. */
import type { ErrorCode } from '@mendlog/core';
import type { OperationKind, Outcome } from './history-line.ts';

/** Error codes that guarantee that nothing was written. */
const REFUSED: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'OVERLOADED',
  'REQUEST_TIMEOUT',
  'UNREACHABLE',
  'TOO_LARGE',
  'DISK_FULL',
  'DISK_FAILED',
  'TRIMMED',
  'FENCED',
]);
/**
 * Error codes that leave a write's outcome unknown. A node that is shutting down returns CLOSED for calls it has
 * forwarded.
 */
const UNKNOWN: ReadonlySet<ErrorCode> = new Set(['WRITE_TIMEOUT', 'CONNECTION_LOST', 'CLOSED']);
const READ_ERRORS: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'OVERLOADED',
  'REQUEST_TIMEOUT',
  'UNREACHABLE',
  'READ_TIMEOUT',
  'CONNECTION_LOST',
  'CLOSED',
]);

/** Errors of partition changes: the partition is missing, or already exists. */
const CHANGE_ERRORS: ReadonlySet<ErrorCode> = new Set(['NOT_FOUND', 'PARTITION_EXISTS']);

/**
 * An error that a partition change may also return, because one of its steps is a read. The outcome is then unknown.
 */
const WHILE_CHANGING: ErrorCode = 'READ_TIMEOUT';

/**
 * The kinds of client call. A `change` affects a whole partition. The history records the changes that remove records,
 * as trims.
 */
export type CalledKind = OperationKind | 'scan' | 'change';

/**
 * Returns the outcome of a call that failed with `code`. A failed read has no effect. A failed write has an unknown
 * outcome unless its code rules that out.
 */
export function outcomeOf(kind: CalledKind, code: ErrorCode): Exclude<Outcome, 'ok'> {
  if (kind === 'get' || kind === 'scan') return 'fail';
  // A change has several steps, and only the last may have been rejected.
  if (kind === 'change') return CHANGE_ERRORS.has(code) ? 'fail' : 'unknown';
  return REFUSED.has(code) ? 'fail' : 'unknown';
}

/** Whether node and network faults can explain this error. */
export function isExpected(kind: CalledKind, code: ErrorCode): boolean {
  if (kind === 'get' || kind === 'scan') return READ_ERRORS.has(code);
  if (kind === 'change' && (CHANGE_ERRORS.has(code) || code === WHILE_CHANGING)) return true;
  return REFUSED.has(code) || UNKNOWN.has(code);
}
