/** The token in the environment. It has a file of its own because every command loads it. */
import { MendlogError } from '@mendlog/core';

export const TOKEN_VARIABLE = 'MENDLOG_TOKEN';

export function environmentToken(): string | undefined {
  return process.env[TOKEN_VARIABLE]?.trim() || undefined;
}

/** Rethrows an error. A refusal also says where the token came from, because an export is easily forgotten. */
export function namingTokenSource(error: unknown): never {
  const isRefusal =
    error instanceof MendlogError && (error.code === 'UNAUTHORIZED' || error.code === 'FORBIDDEN');
  if (!isRefusal || environmentToken() === undefined) throw error;
  const source = `the token is from ${TOKEN_VARIABLE}, which takes precedence over the secret`;
  throw new MendlogError(error.code, `${error.message} (${source})`, {
    cause: error,
    details: error.details,
  });
}
