/** `mendlog token`: creates, lists and revokes access tokens. */
import type { Token } from '@mendlog/client';
import { CLUSTER_OPERATIONS, MendlogError, PARTITION_OPERATIONS } from '@mendlog/core';
import { type ClusterOptions, runningCluster } from '../running-cluster.js';
import { keptToken } from '../saved-token.js';
import { printRows } from '../table.js';
import { safeJson } from '../terminal-text.js';

export interface CreateCommandOptions extends ClusterOptions {
  readonly name?: string;
  readonly read?: readonly string[];
  readonly append?: readonly string[];
  readonly put?: readonly string[];
  readonly delete?: readonly string[];
  readonly administer?: readonly string[];
  readonly observe?: boolean;
  readonly operate?: boolean;
  readonly prefix?: string;
  /** Lifetime in milliseconds. */
  readonly expires?: number;
  readonly keep?: string;
}

/** The token is the last line, so that a script can take it with `tail -n 1`. */
export async function runCreate(options: CreateCommandOptions, signal: AbortSignal): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  const { name = 'unnamed', read, append, put, administer, observe, operate } = options;
  const request = {
    read,
    append,
    put,
    delete: options.delete,
    administer,
    observe,
    operate,
    prefix: options.prefix,
    expiresAt: options.expires === undefined ? undefined : new Date(Date.now() + options.expires),
    signal,
  };
  if (options.keep !== undefined) {
    const { token: _, ...info } = await keptToken(cluster.client, options.keep, { name, ...request });
    printRows([info], COLUMNS, options);
    return 0;
  }
  const { token, ...info } = await cluster.client.createToken(name, request);
  if (options.json) {
    process.stdout.write(`${safeJson(JSON.stringify({ ...info, token }))}\n`);
    return 0;
  }
  process.stderr.write(`${info.id} expires ${info.expiresAt.toISOString()}. The token is shown only once:\n`);
  process.stdout.write(`${token}\n`);
  return 0;
}

export async function runList(options: ClusterOptions, signal: AbortSignal): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  printRows(await cluster.client.tokens({ signal }), COLUMNS, options);
  return 0;
}

export async function runRevoke(
  idOrName: string,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  const found = (await cluster.client.tokens({ signal })).filter(
    ({ id, name, state }) => id === idOrName || (name === idOrName && state === 'valid'),
  );
  const [token, ...others] = found;
  if (token === undefined) throw new MendlogError('NOT_FOUND', `no valid token is named ${idOrName}`);
  if (others.length > 0) {
    const ids = found.map(({ id }) => id).join(', ');
    throw new MendlogError('BAD_REQUEST', `${found.length} tokens are named ${idOrName}: give one of ${ids}`);
  }
  const revoked = await cluster.client.revokeToken(token.id, { signal });
  printRows([revoked], COLUMNS, options);
  if (revoked.unconfirmed !== undefined)
    process.stderr.write(
      `warning: not confirmed by ${revoked.unconfirmed.join(', ')}. A node that is running but cut off accepts the token until it reconnects or its tokenLeaseMs has passed.\n`,
    );
  return 0;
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
