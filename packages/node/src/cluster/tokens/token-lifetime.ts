/** How long a token lives: by default, and at most. */
import { MendlogError } from '@mendlog/core';

const DAY_MS = 24 * 3600 * 1000;
const LIFETIME_MS = 365 * DAY_MS;
const LIFETIME_MS_MAX = 10 * LIFETIME_MS;

/** Returns when a new token expires, which is no later than its issuer does. Throws BAD_REQUEST. */
export function expiryOf(
  createdMs: number,
  expiresAt: number | undefined,
  issuerExpiresMs: number | undefined,
): number {
  const lastMs = issuerExpiresMs ?? createdMs + LIFETIME_MS_MAX;
  const expiresMs = expiresAt ?? Math.min(lastMs, createdMs + LIFETIME_MS);
  if (expiresMs <= createdMs) throw new MendlogError('BAD_REQUEST', 'expiresAt is in the past');
  if (expiresMs > lastMs)
    throw new MendlogError(
      'BAD_REQUEST',
      `expiresAt must not be later than ${new Date(lastMs).toISOString()}`,
    );
  return expiresMs;
}
