/** What answers calls about tokens, on a node as on a gateway. */

import { type Grants, grantBeyond, grantsUnder, LIMITS, MendlogError, type TokenEntry } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import type { Identity } from '../../replication/protocol/identity.js';
import { ISSUERS_MAX, PREFIX_CHARS_MAX } from '../../replication/protocol/token-schemas.js';
import type { TokenStore } from '../../replication/tokens/token-store.js';
import { newToken } from '../../replication/tokens/token-text.js';
import type { TokenFacts, tokens } from './procedures.js';

const DAY_MS = 24 * 3600 * 1000;
const LIFE_MS = 365 * DAY_MS;
const LIFE_MS_MAX = 10 * LIFE_MS;

export function tokenHandlers(
  runtime: Runtime,
  store: TokenStore,
  nowMs: () => number,
): Handlers<typeof tokens> {
  /** What its own list has, whoever made them. */
  const isOwn = (token: TokenEntry, { token: asking }: Identity) =>
    asking === undefined || token.id === asking.id || token.issuers.includes(asking.id);
  const factsOf = (token: TokenEntry): TokenFacts => {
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
      const createdMs = nowMs();
      checkGrants(identity, grants, prefix);
      const lastMs = identity.token?.expiresMs ?? createdMs + LIFE_MS_MAX;
      const expiresMs = expiresAt ?? Math.min(lastMs, createdMs + LIFE_MS);
      if (expiresMs <= createdMs) throw new MendlogError('BAD_REQUEST', 'expiresAt has passed already');
      if (expiresMs > lastMs)
        throw new MendlogError(
          'BAD_REQUEST',
          `a token made here ends by ${new Date(lastMs).toISOString()} at the latest`,
        );
      const issuers = issuersOf(identity);
      const [first] = issuers;
      const siblings = store.tokens.filter((other) => first !== undefined && other.issuers[0] === first);
      if (siblings.length >= LIMITS.tokensOfOneMax)
        throw new MendlogError(
          'OVERLOADED',
          `${siblings.length} tokens come from one already, and each counts until a day after its end`,
        );
      const { text, ...made } = newToken(runtime);
      const token = {
        ...made,
        name,
        grants,
        prefix: identity.prefix + prefix,
        issuers,
        createdMs,
        expiresMs,
        revoked: false,
      };
      await store.add(token);
      return { ...factsOf(token), token: text };
    },

    list: (_, { identity }) => ({
      tokens: store.tokens.filter((token) => isOwn(token, identity)).map(factsOf),
    }),

    async revoke({ id }, { identity }) {
      const token = store.find(id);
      if (token === undefined || !isOwn(token, identity))
        throw new MendlogError('NOT_FOUND', `there is no token ${id}`);
      await store.revoke(token);
      return factsOf(store.find(id) ?? token);
    },
  };
}

/** Throws BAD_REQUEST, and FORBIDDEN for what whoever asks may not do. */
function checkGrants(identity: Identity, grants: Grants, prefix: string): void {
  if (Object.values(grants).every((grant) => grant === undefined || grant === false))
    throw new MendlogError('BAD_REQUEST', 'the token would be of no use: name something that it may do');
  // Those of its issuers are in front of it.
  if (identity.prefix.length + prefix.length >= PREFIX_CHARS_MAX)
    throw new MendlogError('BAD_REQUEST', 'with this prefix no name of a partition would be short enough');
  // What concerns the cluster shows the names of all partitions.
  if (identity.prefix + prefix !== '' && (grants.observe === true || grants.operate === true))
    throw new MendlogError('BAD_REQUEST', 'a token with a prefix sees its own partitions, not the cluster');
  const beyond = grantBeyond(identity.grants, grantsUnder(prefix, grants));
  if (beyond !== undefined)
    throw new MendlogError('FORBIDDEN', `the token ${identity.name} may not give what it has not: ${beyond}`);
}

function issuersOf({ token }: Identity): readonly string[] {
  if (token === undefined) return [];
  if (token.issuers.length < ISSUERS_MAX) return [...token.issuers, token.id];
  throw new MendlogError('BAD_REQUEST', `at most ${ISSUERS_MAX} tokens come from each other in a row`);
}
