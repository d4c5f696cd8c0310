/** Reads the access token from the environment. This is a separate, small module because every command loads it. */
import { MendlogError } from '@mendlog/core';

export const TOKEN_VARIABLE = 'MENDLOG_TOKEN';

let isInUse = false;

/** Returns the token in the environment, for a command that will send it. */
export function environmentToken(): string | undefined {
  const token = process.env[TOKEN_VARIABLE]?.trim() || undefined;
  isInUse = token !== undefined;
  return token;
}

/**
 * Rethrows an error. If MENDLOG_TOKEN was sent, an UNAUTHORIZED or FORBIDDEN error also names it as the source of the
 * token, because an exported variable is easily forgotten.
 */
export function namingTokenSource(error: unknown): never {
  const isRefusal =
    error instanceof MendlogError && (error.code === 'UNAUTHORIZED' || error.code === 'FORBIDDEN');
  if (!isRefusal || !isInUse) throw error;
  const source = `the token is from ${TOKEN_VARIABLE}`;
  throw new MendlogError(error.code, `${error.message} (${source})`, {
    cause: error,
    details: error.details,
  });
}
