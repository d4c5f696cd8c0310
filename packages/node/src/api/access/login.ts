/**
 * Logins: callers that the embedding application has authenticated with its `authorize` hook. A login is treated as an
 * access token that is not stored anywhere.
 */
import { createHmac } from 'node:crypto';
import { MendlogError } from '@mendlog/core';
import type { Grants } from '@mendlog/core/cluster';
import { grantShape, NamePrefix, TokenName } from '@mendlog/storage/formats';
import { z } from 'zod';
import { type Identity, identityOf } from '../../protocol/identity.ts';

const GrantedAccess = z.strictObject({
  /**
   * Identifies the caller in errors and the audit log. Callers with one name share what the holders of one
   * token share, such as rate limits. Defaults to `application`.
   */
  name: TokenName.default('application'),
  ...grantShape,
  /**
   * Confines the caller to partitions with this prefix, which is prepended to every name that it uses. It must end in
   * `.`, `-` or `_`. For a caller who is not confined, leave the property out: an undefined one is refused.
   */
  prefix: NamePrefix.optional(),
});

/** The permissions that `authorize` grants to a request. They are those of an access token. */
export type GrantedAccess = z.input<typeof GrantedAccess>;

export interface Login {
  readonly name: string;
  readonly prefix: string;
  readonly grants: Grants;
}

/**
 * Converts the result of the `authorize` hook to a login. Returns undefined if the result grants nothing, and throws
 * BAD_CONFIG if it is invalid.
 */
export function loginOf(granted: unknown): Login | undefined {
  if (!granted) return undefined;
  const { data, error } = GrantedAccess.safeParse(granted);
  if (error !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `expected permissions such as { read: ['orders'] }: ${z.prettifyError(error)}`,
    );
  const { name, prefix = '', ...grants } = data;
  if (prefix === '' && 'prefix' in Object(granted))
    throw new MendlogError(
      'BAD_CONFIG',
      `the prefix of ${name} is undefined: omit it to grant access to all tenants`,
    );
  // Cluster-level calls reveal the names of all partitions.
  if (prefix !== '' && (grants.observe || grants.operate))
    throw new MendlogError('BAD_CONFIG', 'a caller with a prefix cannot be granted observe or operate');
  const isGranted = Object.values(grants).some((grant) =>
    typeof grant === 'object' ? grant.length > 0 : grant,
  );
  return isGranted ? { name, prefix, grants } : undefined;
}

/**
 * Builds the identity of a login, with a token ID that is the same on every node. The ID is a keyed hash, so that
 * nobody can choose a login name whose ID equals that of a real token.
 */
export function identityOfLogin(login: Login, key: Uint8Array): Identity {
  const id = createHmac('sha256', key)
    .update(`login ${login.prefix} ${login.name}`)
    .digest('hex')
    .slice(0, 12);
  const lifetime = { createdMs: 0, expiresMs: Number.MAX_SAFE_INTEGER, revoked: false };
  const identity = identityOf({ ...login, ...lifetime, id, hash: '', issuers: [] });
  return { ...identity, principal: `user ${login.prefix} ${login.name}`, isLogin: true };
}
