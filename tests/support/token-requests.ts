// Clusters that require tokens, and requests to them.

import { type Client, createClient } from '@mendlog/client';
import {
  createGateway,
  type Gateway,
  type GatewayOptions,
  type NodeCalls,
  type NodeOptions,
} from '@mendlog/node';
import { Connection } from '@mendlog/transport/connection';
import type { BareCluster } from './bare-cluster.ts';

const secret = 'a secret for the tests of tokens';
export const CLOSED: Partial<NodeOptions> = { access: 'tokens', secret };

export function ownerOf(cluster: BareCluster): Client {
  return createClient({ nodes: cluster.running.map(({ url }) => url), secret });
}

export async function gatewayOf(
  { urls: nodes }: BareCluster,
  options: Partial<GatewayOptions> = {},
): Promise<Gateway & { readonly url: string }> {
  const gateway = await createGateway({
    listen: ['127.0.0.1:0'],
    nodes,
    secret,
    access: 'tokens',
    ...options,
  });
  return { ...gateway, url: gateway.urls[0] ?? '' };
}

export async function statusOf(url: string, token: string, path = '/api/partitions'): Promise<number> {
  const response = await fetch(url + path, {
    headers: { authorization: `Bearer ${token}`, connection: 'close' },
  });
  await response.arrayBuffer();
  return response.status;
}

/** Asks one node or gateway for a consumer's lease. */
export async function renewAt(
  url: string,
  token: string,
  renewal: Parameters<NodeCalls['consuming']['renew']['mutate']>[0],
): Promise<unknown> {
  const connection = new Connection<NodeCalls>({ url, token });
  await connection.waitUntilOpen(5000);
  return await connection.call.consuming.renew.mutate(renewal).finally(() => connection.close());
}
