/** Credentials for a cluster: MENDLOG_TOKEN, or else a proof of the secret (only over TLS or loopback). */
import { decodeSecret, MendlogError } from '@mendlog/core';
import { isLoopback, ownerProof } from '@mendlog/node/config';
import { environmentToken, TOKEN_VARIABLE } from './token-variable.js';

export interface Credentials {
  readonly token?: string | undefined;
  readonly secret?: string | Uint8Array | undefined;
  /** The user gave the address explicitly. Only then is the token sent to a remote host without TLS. */
  readonly isNamed?: boolean;
}

/** A token grants less than the secret, so it takes precedence when both are set. */
export function credentialsWith(secret: Credentials['secret']): Credentials {
  const token = environmentToken();
  return token ? { token, secret } : { secret };
}

/** Returns the Authorization header for a request, if one may be sent. */
export function authorizationFor(url: string, { token, secret, isNamed }: Credentials): string | undefined {
  const { protocol, hostname } = new URL(url);
  const isPlaintext = protocol === 'http:' && !isLoopback(hostname);
  if (token !== undefined) return isPlaintext && !isNamed ? undefined : `Bearer ${token}`;
  if (secret === undefined || isPlaintext) return undefined;
  return `Bearer ${proofOf(secret)}`;
}

/** The bearer token that stands for a secret. */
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
