/** Names a token's holder in a way that stays the same when the token is replaced by one of the same name. */

import type { TokenEntry } from '../../ports/stored/tokens.ts';
import { allowsPartition } from './grants.ts';

/** The name of a token that was given none. It says nothing about the holder. */
export const UNNAMED_TOKEN = 'unnamed';

type Named = Pick<TokenEntry, 'id' | 'name' | 'prefix' | 'grants'>;

/**
 * Any token can issue one of any name, so the names of the issuers count too. An issuer that administers all its
 * partitions is left out: it stands for the operator, like the cluster secret.
 */
export function principalOf(token: Named, issuers: readonly Named[]): string {
  const chain = [...issuers.filter(({ grants }) => !allowsPartition(grants, 'administer', '*')), token];
  return JSON.stringify([
    token.prefix,
    ...chain.map(({ id, name }) => (name === UNNAMED_TOKEN ? { id } : name)),
  ]);
}
