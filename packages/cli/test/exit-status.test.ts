// The exit status for each error code. Scripts rely on status 4 to mean that nothing was written.
import { MendlogError } from '@mendlog/core';
import { expect, test } from 'vitest';
import { exitStatusOf } from '../src/common/exit-status.ts';

test.each([
  ['NOT_FOUND', {}, 2],
  ['BAD_REQUEST', { isPartlyWritten: true }, 1],
  ['CONFLICT', {}, 5],
  ['WRITE_TIMEOUT', {}, 3],
  ['UNAVAILABLE', {}, 4],
  ['UNAVAILABLE', { isPartlyWritten: false }, 4],
  ['UNAVAILABLE', { isPartlyWritten: true }, 3],
] as const)('exit status: the status is 4 only if nothing was written (%s, %j)', (code, details, status) => {
  expect(exitStatusOf(new MendlogError(code, 'why', { details }))).toBe(status);
});
