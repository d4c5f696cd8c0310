/** Finds the tokens that an operator should replace. */
import { endsInSeparator } from '@mendlog/core/cluster';
import { expiresSoon } from '../../common/expires-soon.ts';
import type { NodeTotals } from '../../protocol/node-status.ts';
import type { TokenStore } from './token-store.ts';

const DAY_MS = 24 * 3600 * 1000;
/** The shortest lifetime for which a token's expiry is reported. A shorter-lived token is meant to expire. */
const LIFETIME_MS_MIN = 7 * DAY_MS;
const NAMED_MAX = 5;

/** Returns the part of a node's status that lists the tokens about to expire, or an empty object if there are none. */
export function expiringTokens(
  tokens: Pick<TokenStore, 'listed' | 'stateOf' | 'nowMs'>,
): Pick<NodeTotals, 'expiringTokens'> {
  const nowMs = tokens.nowMs();
  const expiring = tokens.listed.filter((token) => {
    const lifetimeMs = token.expiresMs - token.createdMs;
    return expiresSoon(token, nowMs) && lifetimeMs >= LIFETIME_MS_MIN && tokens.stateOf(token) === 'valid';
  });
  const first = expiring
    .sort((a, b) => a.expiresMs - b.expiresMs)
    .slice(0, NAMED_MAX)
    .map(({ id, name, expiresMs }) => ({ id, name, expiresAt: new Date(expiresMs).toISOString() }));
  return first.length === 0 ? {} : { expiringTokens: { count: expiring.length, first } };
}

/**
 * Returns the part of a node's status that lists the tokens with a prefix such as `tenant1`, which also covers
 * `tenant10`. Earlier releases created them.
 */
export function tokensWithoutSeparator(
  tokens: Pick<TokenStore, 'listed' | 'stateOf'>,
): Pick<NodeTotals, 'tokensWithoutSeparator'> {
  const found = tokens.listed.filter(
    (token) => token.prefix !== '' && !endsInSeparator(token.prefix) && tokens.stateOf(token) === 'valid',
  );
  const first = found.slice(0, NAMED_MAX).map(({ id, name, prefix }) => ({ id, name, prefix }));
  return first.length === 0 ? {} : { tokensWithoutSeparator: { count: found.length, first } };
}
