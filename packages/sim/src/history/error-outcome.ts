/** What the code of a failed call says of its outcome, by docs/errors.md. */
import type { ErrorCode } from '@mendlog/core';
import type { OperationKind, Outcome } from './history-line.js';

/** Nothing was written. */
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
/** The caller cannot know. CLOSED: a node that ends says it of calls that it has sent on. */
const UNKNOWN: ReadonlySet<ErrorCode> = new Set(['WRITE_TIMEOUT', 'CONNECTION_LOST', 'CLOSED']);
const OF_READS: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'OVERLOADED',
  'REQUEST_TIMEOUT',
  'UNREACHABLE',
  'READ_TIMEOUT',
  'CONNECTION_LOST',
  'CLOSED',
]);

/** Of whole partitions: there is none, or there is one already. */
const OF_CHANGES: ReadonlySet<ErrorCode> = new Set(['NOT_FOUND', 'PARTITION_EXISTS']);

/** A change reads first, and its outcome is unknown then: it has several steps. */
const WHILE_CHANGING: ErrorCode = 'READ_TIMEOUT';

/** A change is one of a whole partition; the history has those that remove records, as trims. */
export type CalledKind = OperationKind | 'scan' | 'change';

/** A read that failed has told nothing; of a write whose code says nothing the outcome is unknown. */
export function outcomeOf(kind: CalledKind, code: ErrorCode): Exclude<Outcome, 'ok'> {
  if (kind === 'get' || kind === 'scan') return 'fail';
  // It has several steps, and the last one may be what was refused.
  if (kind === 'change') return OF_CHANGES.has(code) ? 'fail' : 'unknown';
  return REFUSED.has(code) ? 'fail' : 'unknown';
}

/** Whether a call may end with this when nodes and network fail. */
export function isExpected(kind: CalledKind, code: ErrorCode): boolean {
  if (kind === 'get' || kind === 'scan') return OF_READS.has(code);
  if (kind === 'change' && (OF_CHANGES.has(code) || code === WHILE_CHANGING)) return true;
  return REFUSED.has(code) || UNKNOWN.has(code);
}
