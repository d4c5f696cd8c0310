/** Creates, lists and revokes access tokens through any node. */

import { checkNames, MendlogError, namesOf } from '@mendlog/core';
import type { NewTokenInput, TokenFacts } from '@mendlog/node';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { copyOptions } from '../copy-options.ts';
import { requestAny } from './any-node.ts';
import { type ChangeOptions, signalOf } from './partition-options.ts';

/**
 * The options of `client.createToken()`: the token's permissions and expiry. A partition permission is a list of names
 * or prefixes, such as `orders*`. A cluster permission is a boolean.
 */
export interface CreateTokenOptions extends Omit<NewTokenInput, 'name' | 'expiresAt'>, ChangeOptions {
  /** When the token expires. Defaults to a year from now, or to the expiry of the creating token if that is sooner. */
  readonly expiresAt?: Date | undefined;
}

/** The permissions and lifetime of an access token, without its secret value. */
export interface Token extends Omit<TokenFacts, 'createdAt' | 'expiresAt'> {
  /** When the token was created. */
  readonly createdAt: Date;
  /** When the token stops being accepted. */
  readonly expiresAt: Date;
}

/** The result of `client.createToken()`. */
export interface CreatedToken extends Token {
  /** The secret value, which cannot be retrieved later. */
  readonly token: string;
  /** Present if the node or gateway that created the token also serves callers without one. */
  readonly warning?: string | undefined;
}

/** The result of `client.revokeToken()`. */
export interface RevokedToken extends Token {
  /** The nodes that have not confirmed the revocation, and may still accept the token. Absent if all have. */
  readonly unconfirmed?: readonly string[] | undefined;
}

const OPTION_NAMES = namesOf<CreateTokenOptions>({
  read: true,
  append: true,
  put: true,
  delete: true,
  administer: true,
  observe: true,
  operate: true,
  prefix: true,
  expiresAt: true,
  signal: true,
});

export async function createToken(
  pool: NodePool,
  name: string,
  given: CreateTokenOptions,
): Promise<CreatedToken> {
  checkNames('createToken', given, OPTION_NAMES);
  const { signal, expiresAt, ...options } = copyOptions(given);
  // An undefined prefix would not be sent, and most likely comes from a user who has no tenant.
  if ('prefix' in options && options.prefix === undefined)
    throw new MendlogError('BAD_REQUEST', 'the prefix is undefined: omit it to grant access to all tenants');
  const input = { name, ...options, ...(expiresAt !== undefined && { expiresAt: expiresAt.getTime() }) };
  const created = await requestAny(pool, signal, ({ tokens }) => tokens.create.mutate(input, { signal }));
  return { ...dated(created), token: created.token };
}

export async function listTokens(pool: NodePool, options: ChangeOptions = {}): Promise<Token[]> {
  const signal = signalOf('tokens', options);
  const list = await requestAny(pool, signal, ({ tokens }) => tokens.list.query(undefined, { signal }));
  return list.tokens.map(dated);
}

export async function revokeToken(
  pool: NodePool,
  id: string,
  options: ChangeOptions = {},
): Promise<RevokedToken> {
  const signal = signalOf('revokeToken', options);
  return dated(await requestAny(pool, signal, ({ tokens }) => tokens.revoke.mutate({ id }, { signal })));
}

function dated({ createdAt, expiresAt, ...fields }: TokenFacts): Token {
  return { ...fields, createdAt: new Date(createdAt), expiresAt: new Date(expiresAt) };
}
