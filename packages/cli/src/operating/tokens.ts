/** `mendlog token`: creates, lists and revokes access tokens. */

import type { CreateTokenOptions, RevokedToken, Token } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { CLUSTER_OPERATIONS, PARTITION_OPERATIONS, UNNAMED_TOKEN } from '@mendlog/core/cluster';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { ensureSavedToken } from '../connection/saved-token.ts';
import { say } from '../terminal/standard-error.ts';
import { printRows } from '../terminal/table.ts';
import { safeJson } from '../terminal/terminal-text.ts';

export interface CreateCommandOptions extends ClusterOptions, Omit<CreateTokenOptions, 'expiresAt'> {
  readonly name?: string;
  /** Lifetime in milliseconds. */
  readonly expires?: number;
  readonly keep?: string;
}

/**
 * Creates an access token. Unless it is saved to a file, it is printed on the last line, so that a script can take it
 * with `tail -n 1`.
 */
export async function runCreate(options: CreateCommandOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const { name = UNNAMED_TOKEN, prefix, read, append, put, administer, observe, operate } = options;
  const request = {
    read,
    append,
    put,
    delete: options.delete,
    administer,
    observe,
    operate,
    ...(prefix !== undefined && { prefix }),
    expiresAt: options.expires === undefined ? undefined : new Date(Date.now() + options.expires),
    signal,
  };
  const { token, warning, ...info } =
    options.keep === undefined
      ? await cluster.client.createToken(name, request)
      : await ensureSavedToken(cluster.client, options.keep, { name, ...request });
  if (warning !== undefined) say(`warning: ${warning}`);
  if (options.keep !== undefined) {
    printRows([info], COLUMNS, options);
    return;
  }
  if (options.json) {
    process.stdout.write(`${safeJson(JSON.stringify({ ...info, token }))}\n`);
    return;
  }
  say(`${info.id} expires ${info.expiresAt.toISOString()}. The token is shown only once:`);
  process.stdout.write(`${token}\n`);
}

export async function runList(options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  printRows(await cluster.client.tokens({ signal }), COLUMNS, options);
}

export async function runRevoke(
  idOrName: string,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const named = (await cluster.client.tokens({ signal })).filter(
    ({ id, name }) => id === idOrName || name === idOrName,
  );
  const valid = named.filter(({ state }) => state === 'valid');
  // Repeating a revocation shows which nodes have still not confirmed it.
  const found = valid.length > 0 ? valid : named;
  if (found.length === 0) throw new MendlogError('NOT_FOUND', `no token is named ${idOrName}`);
  if (valid.length > 1) {
    const ids = found.map(({ id }) => id).join(', ');
    throw new MendlogError('BAD_REQUEST', `${found.length} tokens are named ${idOrName}: give one of ${ids}`);
  }
  const revoked: RevokedToken[] = [];
  for (const { id } of found) revoked.push(await cluster.client.revokeToken(id, { signal }));
  printRows(revoked, COLUMNS, options);
  const unconfirmed = [...new Set(revoked.flatMap((token) => token.unconfirmed ?? []))];
  if (unconfirmed.length > 0)
    say(
      `warning: not confirmed by ${unconfirmed.join(', ')}. A node that is running but cut off accepts the token until it reconnects or its tokenLeaseMs has passed.`,
    );
}

const COLUMNS = {
  id: ({ id }: Token) => id,
  name: ({ name }: Token) => name,
  state: ({ state }: Token) => state,
  expires: ({ expiresAt }: Token) => expiresAt.toISOString(),
  prefix: ({ prefix }: Token) => prefix,
  permissions: (token: Token) => grantsOf(token).join(' '),
};

function grantsOf(token: Token): string[] {
  const partitionGrants = PARTITION_OPERATIONS.flatMap((operation) =>
    token[operation] === undefined ? [] : `${operation}=${token[operation].join(',')}`,
  );
  const clusterGrants = CLUSTER_OPERATIONS.filter((operation) => token[operation] === true);
  return [...partitionGrants, ...clusterGrants];
}
