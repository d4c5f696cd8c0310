/** Reads the access token from the environment. This is a separate, small module because every command loads it. */
import { MendlogError } from '@mendlog/core';

export const TOKEN_VARIABLE = 'MENDLOG_TOKEN';

export function environmentToken(): string | undefined {
  return process.env[TOKEN_VARIABLE]?.trim() || undefined;
}

/**
 * Rethrows an error. If MENDLOG_TOKEN is set, an UNAUTHORIZED or FORBIDDEN error also names it as the source of the
 * token, because an exported variable is easily forgotten.
 */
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
