/** The `Idempotency-Key` header of REST and tRPC requests, which stands for the input field `idempotencyKey`. */
import { MendlogError } from '@mendlog/core';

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
