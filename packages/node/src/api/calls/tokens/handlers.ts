/** Handlers for token calls, on nodes and gateways. */

import { MendlogError } from '@mendlog/core';
import { allowsCluster, type Grants, grantBeyond, grantsUnder, type TokenEntry } from '@mendlog/core/cluster';
import { ISSUERS_MAX, PREFIX_CHARS_MAX } from '@mendlog/storage/formats';
import { addToken, revokeToken, type TokenChangesOptions } from '../../../cluster/tokens/create-revoke.ts';
import { newToken } from '../../../cluster/tokens/token-format.ts';
import { expiryOf } from '../../../cluster/tokens/token-lifetime.ts';
import type { TokenStore } from '../../../cluster/tokens/token-store.ts';
import type { TokenSync } from '../../../cluster/tokens/token-sync.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import type { Identity } from '../../../protocol/identity.ts';
import type { ClusterAccess } from '../../access/open-or-token-access.ts';
import { lapseFor } from '../../access/token-lease.ts';
import type { TokenFacts, tokens } from './procedures.ts';

const OPEN_WARNING =
  'Callers without a token still have full access. To require tokens, give the nodes a cluster secret, and do not set access to open.';

export function tokenHandlers(
  parts: TokenChangesOptions & { readonly tokenSync: Pick<TokenSync, 'refresh'> },
  access: Pick<ClusterAccess, 'mode'>,
): Handlers<typeof tokens> {
  const { runtime, tokens: store, tokenSync } = parts;
  /** A token sees itself and its descendants. A caller without a token sees all tokens. */
  const isOwn = (token: TokenEntry, { token: callerToken }: Identity) =>
    callerToken === undefined || token.id === callerToken.id || token.issuers.includes(callerToken.id);
  const describe = (token: TokenEntry): TokenFacts => {
    const { id, name, grants, prefix, issuers, createdMs, expiresMs } = token;
    const issuer = issuers.at(-1);
    return {
      id,
      name,
      ...grants,
      ...(prefix === '' ? {} : { prefix }),
      ...(issuer === undefined ? {} : { issuer }),
      createdAt: new Date(createdMs).toISOString(),
      expiresAt: new Date(expiresMs).toISOString(),
      state: store.stateOf(token),
    };
  };

  return {
    async create({ name, prefix = '', expiresAt, ...grants }, { identity }) {
      if (identity.isLogin)
        throw new MendlogError(
          'FORBIDDEN',
          `the user ${identity.name} cannot create tokens, which would outlive the login`,
        );
      // Sync first: the number of tokens is limited, and other processes may have created or revoked some.
      await tokenSync.refresh();
      identity.expectServed?.();
      const createdMs = store.nowMs();
      checkGrants(identity, grants, prefix);
      expectOwnNames(store, identity.prefix, prefix);
      const expiresMs = expiryOf(createdMs, expiresAt, identity.token?.expiresMs);
      const issuers = issuersOf(identity);
      const { text, ...generated } = newToken(runtime);
      const token = {
        ...generated,
        name,
        grants,
        prefix: identity.prefix + prefix,
        issuers,
        createdMs,
        expiresMs,
        revoked: false,
      };
      await addToken(parts, token);
      return {
        ...describe(token),
        state: 'valid',
        token: text,
        ...(access.mode === 'open' && { warning: OPEN_WARNING }),
      };
    },

    async list(_, { identity }) {
      if (identity.isLogin) return { tokens: [], granted: identity.grants };
      await tokenSync.refresh();
      return { tokens: store.listed.filter((token) => isOwn(token, identity)).map(describe) };
    },

    own(_, { identity }) {
      const lapse = lapseFor(identity);
      if (lapse !== undefined && !allowsCluster(identity.grants, 'observe')) throw lapse;
      return { grants: identity.grants, prefix: identity.prefix, isConfirmed: lapse === undefined };
    },

    async revoke({ id }, { identity }) {
      const isCurrent = store.entryOf(id) !== undefined || (await tokenSync.refresh());
      const token = store.entryOf(id);
      if (token === undefined && !isCurrent)
        throw new MendlogError('UNAVAILABLE', `too few nodes are up to look up the token ${id}`);
      if (token === undefined || !isOwn(token, identity))
        throw new MendlogError('NOT_FOUND', `unknown token ${id}`);
      const unconfirmed = await revokeToken(parts, token);
      return { ...describe(token), ...(unconfirmed.length > 0 ? { unconfirmed } : {}) };
    },
  };
}

/** Validates the grants and prefix of a new token. Throws BAD_REQUEST, or FORBIDDEN if they exceed the caller's own. */
function checkGrants(identity: Identity, grants: Grants, prefix: string): void {
  if (Object.values(grants).every((grant) => grant === undefined || grant === false))
    throw new MendlogError('BAD_REQUEST', 'the token has no permissions: grant at least one');
  // The issuers' prefixes are prepended to the new one.
  if (identity.prefix.length + prefix.length >= PREFIX_CHARS_MAX)
    throw new MendlogError('BAD_REQUEST', 'the prefix is too long to leave space for a partition name');
  // Cluster-level calls reveal the names of all partitions.
  if (identity.prefix + prefix !== '' && (grants.observe === true || grants.operate === true))
    throw new MendlogError('BAD_REQUEST', 'a token with a prefix cannot be granted observe or operate');
  const beyond = grantBeyond(identity.grants, grantsUnder(prefix, grants));
  if (beyond !== undefined)
    throw new MendlogError(
      'FORBIDDEN',
      `the token ${identity.name} cannot grant a permission that it lacks: ${beyond}`,
    );
}

/**
 * Throws BAD_REQUEST if a new prefix would give one tenant the partitions of another, as `acme-` covers `acme-corp-`.
 * Tenants are the prefixes that were added to the same `issuerPrefix`, so a tenant can still divide its own names.
 */
function expectOwnNames(store: TokenStore, issuerPrefix: string, prefix: string): void {
  const tenants = store.listed
    .filter((token) => store.stateOf(token) === 'valid')
    .filter(({ issuers }) => (store.entryOf(issuers.at(-1) ?? '')?.prefix ?? '') === issuerPrefix)
    .map((token) => token.prefix.slice(issuerPrefix.length));
  if (prefix === '' || tenants.includes(prefix)) return;
  const other = tenants.find((one) => one !== '' && (one.startsWith(prefix) || prefix.startsWith(one)));
  if (other !== undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      `the prefix ${prefix} overlaps ${other} of a valid token, so one tenant could use the other's partitions: choose another, or let the token with the shorter prefix create the other`,
    );
}

function issuersOf({ token }: Identity): readonly string[] {
  if (token === undefined) return [];
  if (token.issuers.length < ISSUERS_MAX) return [...token.issuers, token.id];
  throw new MendlogError('BAD_REQUEST', `a token can have at most ${ISSUERS_MAX} issuers in its chain`);
}
