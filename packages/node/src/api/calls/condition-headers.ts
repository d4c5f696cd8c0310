/** The HTTP headers that make a write conditional. A write that cannot honour one is refused. */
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
