/**
 * Credentials for a cluster: MENDLOG_TOKEN, or else a bearer token derived from the cluster secret, which is sent only
 * over TLS or loopback.
 */
import { decodeSecret, MendlogError } from '@mendlog/core';
import { isLoopback, ownerProof } from '@mendlog/node/config';
import { TOKEN_VARIABLE } from './token-variable.ts';

export interface Credentials {
  readonly token?: string | undefined;
  readonly secret?: string | Uint8Array | undefined;
  /** The user gave the address explicitly. Only then is the token sent to a remote host without TLS. */
  readonly isNamed?: boolean;
}

/** Returns the Authorization header for a request, if one may be sent. */
export function authorizationFor(url: string, { token, secret, isNamed }: Credentials): string | undefined {
  const { protocol, hostname } = new URL(url);
  const isPlaintext = protocol === 'http:' && !isLoopback(hostname);
  if (token !== undefined) return isPlaintext && !isNamed ? undefined : `Bearer ${token}`;
  if (secret === undefined || isPlaintext) return undefined;
  return `Bearer ${proofOf(secret)}`;
}

/** Derives the bearer token that proves knowledge of the cluster secret. */
export function proofOf(secret: string | Uint8Array): string {
  return ownerProof(decodeSecret(secret).meant);
}

/** The error for a command without credentials on a cluster that requires a token. */
export function needsToken(url: string): MendlogError {
  return new MendlogError(
    'UNAUTHORIZED',
    `the cluster at ${url} needs a token: set ${TOKEN_VARIABLE}, or give its secret with --secret-file`,
  );
}
