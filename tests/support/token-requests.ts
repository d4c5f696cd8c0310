// Clusters that require tokens, and requests to them.
import { type Client, createClient } from '@mendlog/client';
import { createGateway, type Gateway, type GatewayOptions, type NodeOptions } from '@mendlog/node';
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
