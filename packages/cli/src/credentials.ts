/**
 * What a command shows to a cluster that wants to know who asks: the token in MENDLOG_TOKEN, else a proof of the cluster
 * secret, which does not leave this machine where others could read it on the way.
 */
import { MendlogError, secretReadings } from '@mendlog/core';
import { isLoopback, ownerProof } from '@mendlog/node/config';

export interface Credentials {
  readonly token?: string | undefined;
  readonly secret?: string | Uint8Array | undefined;
  /** Whoever names an address means it to get the token, also without TLS; one that the settings have may not be meant so. */
  readonly isNamed?: boolean;
}

const VARIABLE = 'MENDLOG_TOKEN';

/** A token says less than the secret: who has both means the token. */
export function credentialsWith(secret: Credentials['secret']): Credentials {
  const token = process.env[VARIABLE]?.trim();
  return token ? { token, secret } : { secret };
}

/** For the Authorization header of a request. */
export function authorizationFor(url: string, { token, secret, isNamed }: Credentials): string | undefined {
  const { protocol, hostname } = new URL(url);
  const isInTheClear = protocol === 'http:' && !isLoopback(hostname);
  if (token !== undefined) return isInTheClear && !isNamed ? undefined : `Bearer ${token}`;
  if (secret === undefined || isInTheClear) return undefined;
  return `Bearer ${ownerProof(secretReadings(secret).meant)}`;
}

/** For somebody who has shown nothing to a closed cluster. */
export function needsToken(url: string): MendlogError {
  return new MendlogError(
    'UNAUTHORIZED',
    `the cluster at ${url} needs a token: set ${VARIABLE}, or give its secret with --secret-file`,
  );
}
