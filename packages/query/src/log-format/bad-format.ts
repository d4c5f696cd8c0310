import { MendlogError } from '@mendlog/core';

export function badFormat(problem: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `invalid log format: ${problem}`);
}
