// The retry rule for appends, for every error code.
import { expect, test } from 'vitest';
import { type ErrorCode, isErrorCode } from '../../src/errors/codes-statuses-and-retryability.ts';
import { type ErrorDetails, MendlogError } from '../../src/errors/mendlog-error.ts';
import { type AppendBudget, decideRetry, FIRST_SEND } from '../../src/quorum/retries/write-retry-rule.ts';

const BUDGET: AppendBudget = { sendsMax: 1000 };

/** The action and the next attempt number: after the first send, and after a send that follows a timeout. */
const EXPECTED = {
  unknown: ['retry 1', 'retry 2'],
  stale: ['retry 0', 'retry 1'],
  transient: ['nothing written 0', 'retry 1'],
  final: ['nothing written 0', 'outcome unknown 1'],
} as const;

/** A new error code does not compile until it is listed. */
const KINDS: Record<ErrorCode, keyof typeof EXPECTED> = {
  CONNECTION_LOST: 'unknown',
  INTERNAL: 'unknown',
  WRITE_TIMEOUT: 'unknown',
  FENCED: 'stale',
  TRIMMED: 'stale',
  CLOSED: 'transient',
  DISK_FAILED: 'transient',
  DISK_FULL: 'transient',
  NO_VOTE: 'transient',
  OVERLOADED: 'transient',
  RATE_LIMITED: 'transient',
  READ_TIMEOUT: 'transient',
  REQUEST_TIMEOUT: 'transient',
  UNAVAILABLE: 'transient',
  UNREACHABLE: 'transient',
  AMBIGUOUS_ID: 'final',
  IDEMPOTENCY_CONFLICT: 'final',
  RECORDS_MISSED: 'final',
  CONFLICT: 'final',
  BACKUP_INVALID: 'final',
  BAD_CONFIG: 'final',
  BAD_REQUEST: 'final',
  CLOCK_JUMP: 'final',
  DATA_DIR_LOCKED: 'final',
  FORBIDDEN: 'final',
  FORMAT_UNKNOWN: 'final',
  JOB_NOT_WAITING: 'final',
  KERNEL_UNAVAILABLE: 'final',
  LOG_DAMAGED: 'final',
  MALFORMED: 'final',
  METHOD_NOT_ALLOWED: 'final',
  NOT_FOUND: 'final',
  NOT_REPLICA: 'final',
  PARTITION_EXISTS: 'final',
  TOO_FEW_NODES: 'final',
  TOO_LARGE: 'final',
  UNAUTHORIZED: 'final',
  UNSUPPORTED_MEDIA_TYPE: 'final',
};
const CODES = Object.keys(KINDS).filter(isErrorCode);

const failure = (code: ErrorCode, details: ErrorDetails = {}) => new MendlogError(code, code, { details });
const TIMEOUT = failure('WRITE_TIMEOUT');
const lookupFailure = (details: ErrorDetails = {}) =>
  failure('WRITE_TIMEOUT', { lookupError: 'UNAVAILABLE', ...details });

/** The decisions after successive sends that fail with these errors. */
function decide(errors: readonly MendlogError[], budget: Partial<AppendBudget> = {}) {
  let send = FIRST_SEND;
  return errors.map((error) => {
    const decision = decideRetry(error, send, { ...BUDGET, ...budget });
    send = decision.next;
    return { ...decision, attempt: send.attempt };
  });
}

const attemptsAfter = (...parameters: Parameters<typeof decide>) =>
  decide(...parameters).map(({ attempt }) => attempt);

test.each(CODES)('retry rule: %s, first and after a timeout', (code) => {
  const decisions = [decide([failure(code)])[0], decide([TIMEOUT, failure(code)])[1]];
  expect(decisions.map((one) => `${one?.action} ${one?.attempt}`)).toEqual(EXPECTED[KINDS[code]]);
});

test.each(CODES)('retry rule: %s without budget says whether anything may be stored (I9)', (code) => {
  const error = failure(code);
  const isUnknown = KINDS[code] === 'unknown';
  for (const spent of [{ sendsMax: 1 }, { isExpired: true }]) {
    const budget = { ...spent, waitsOut: () => true };
    expect(decide([error], budget)[0]?.action).toBe(isUnknown ? 'outcome unknown' : 'nothing written');
    const last = decide([TIMEOUT, error], budget)[1];
    expect(last?.action).toBe('outcome unknown');
    expect(last?.error.toShape()).toEqual(
      isUnknown
        ? error.toShape()
        : { ...TIMEOUT.toShape(), message: `${TIMEOUT.message}; a retry was refused: ${error.message}` },
    );
  }
});

test.each(CODES)(
  'retry rule: a writer that cannot reuse its keys resends %s only if nothing was written',
  (code) => {
    const [decision] = decide([failure(code)], { attemptsMax: 1, waitsOut: () => true });
    expect(decision?.action).toBe(KINDS[code] === 'unknown' ? 'outcome unknown' : 'retry');
  },
);

test('retry rule: a writer that cannot reuse its keys stops at a failed lookup, which follows an unknown outcome', () => {
  const [decision] = decide([lookupFailure()], { attemptsMax: 1, waitsOut: () => true });
  expect(decision?.action).toBe('outcome unknown');
});

test('retry rule: a failed lookup stores nothing, so the same attempt is sent again', () => {
  expect(attemptsAfter([TIMEOUT, lookupFailure(), lookupFailure(), TIMEOUT])).toEqual([1, 1, 1, 2]);
});

test.each<[ErrorDetails, number]>([
  [{ needsMajority: false }, 0],
  // An earlier release does not report it, and the write may be at QUORUM.
  [{}, 1],
  [{ needsMajority: true }, 1],
  [{ needsMajority: false, lookupError: 'READ_TIMEOUT' }, 1],
])(
  'retry rule: the lookup is skipped only if the write can do without a majority (%j)',
  (details, attempt) => {
    expect(attemptsAfter([TIMEOUT, lookupFailure(details)], { maySkipLookup: true })).toEqual([1, attempt]);
  },
);

test('retry rule: a send that skipped the lookup counts only if it may have been stored', () => {
  const after = (error: MendlogError) =>
    attemptsAfter([TIMEOUT, lookupFailure({ needsMajority: false }), error], { maySkipLookup: true });
  expect(after(failure('UNAVAILABLE'))).toEqual([1, 0, 1]);
  expect(after(TIMEOUT)).toEqual([1, 0, 2]);
});

test('retry rule: attemptsMax counts neither refusals nor failed lookups', () => {
  const decisions = decide([TIMEOUT, failure('UNREACHABLE'), lookupFailure(), TIMEOUT], { attemptsMax: 2 });
  expect(decisions.map(({ action }) => action)).toEqual(['retry', 'retry', 'retry', 'outcome unknown']);
});

test('retry rule: the attempt number fits one byte, and stays below that of an eraser', () => {
  expect(decide(Array(300).fill(TIMEOUT)).at(-1)).toMatchObject({ action: 'retry', attempt: 254 });
});
