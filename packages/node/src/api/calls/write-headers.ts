/** The HTTP headers that make a write conditional or safe to repeat. A write that cannot honour one is refused. */
import { MendlogError } from '@mendlog/core';
import type { KeyCondition } from '@mendlog/core/extensions';

export type ConditionHeader = 'If-Match' | 'If-None-Match' | 'If-Unmodified-Since';

/** The states that a request's headers expect of its key. All must hold. */
export type Preconditions = readonly KeyCondition['expected'][];

/** Returns the name of the first such header that a request has. */
export function conditionHeaderIn(headers: Readonly<Record<string, unknown>>): ConditionHeader | undefined {
  if (headers['if-match'] !== undefined) return 'If-Match';
  if (headers['if-none-match'] !== undefined) return 'If-None-Match';
  return headers['if-unmodified-since'] === undefined ? undefined : 'If-Unmodified-Since';
}

export function unsupportedCondition(what: string): MendlogError {
  return new MendlogError(
    'BAD_REQUEST',
    `this request cannot honour ${what}, so nothing was written: in a partition whose name ends in @serial, send If-Match or If-None-Match to /api/keys/PARTITION/KEY, or give a record call ifVersion, ifAbsent or ifHead`,
  );
}

export interface IdempotencyHeader {
  readonly value: string;
  /** The request is a tRPC batch of several calls. */
  readonly isShared: boolean;
}

/** Returns the input with the header's key. Throws BAD_REQUEST. */
export function withHeaderKey(input: unknown, { value, isShared }: IdempotencyHeader): unknown {
  if (isShared) throw refusal('cannot apply to a batch of calls: give each its own idempotencyKey');
  if (/[^ -~]/.test(value)) throw refusal('must be printable ASCII: pass other keys as idempotencyKey');
  if (typeof input !== 'object' || input === null) return input;
  // The IETF draft puts the key in quotes, and most clients do not.
  const key = /^"((?:[^"\\]|\\.)*)"$/.exec(value)?.[1]?.replace(/\\(.)/g, '$1') ?? value;
  if ('idempotencyKey' in input && input.idempotencyKey !== key) throw refusal('differs from idempotencyKey');
  return { ...input, idempotencyKey: key };
}

function refusal(problem: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `the Idempotency-Key header ${problem}`);
}
