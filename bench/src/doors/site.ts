/** Three nodes, a gateway and a client of one built checkout, with records to read. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Client, WriteSettled } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import type { ClusterNodes, ClusterNodesOptions } from '../cluster/cluster-nodes.js';

export const VALUE = 'v'.repeat(256);
/** Records in partition `log`, with IDs from 1, and in `keys`, with the same numbers as keys. */
export const RECORDS = 100_000;
const FILLED_AT_ONCE = 2000;

export interface Site extends AsyncDisposable {
  readonly client: Client;
  readonly gatewayUrl: string;
  /** The URL of the partition's coordinator. */
  nodeUrl(partition: string): string;
}

export async function startSite(checkout: string, options: ClusterNodesOptions): Promise<Site> {
  const load = (path: string) => import(pathToFileURL(join(checkout, path)).href);
  const bench: { ClusterNodes: typeof ClusterNodes } = await load('bench/dist/cluster/cluster-nodes.js');
  const { createClient }: typeof import('@mendlog/client') = await load('packages/client/dist/index.js');
  const nodes = await bench.ClusterNodes.start(options);
  const gateway = fork(join(checkout, 'bench/dist/cluster/gateway-process.js'), [
    JSON.stringify({ listen: ['127.0.0.1:0'], nodes: nodes.urlOf }),
  ]);
  const exited = once(gateway, 'exit');
  const client = createClient({ nodes: nodes.urls });
  const close = async () => {
    await client.close();
    gateway.kill();
    await Promise.all([exited, nodes[Symbol.asyncDispose]()]);
  };
  try {
    const [gatewayUrl] = await Promise.race([once(gateway, 'message', { signal: options.signal }), exited]);
    if (typeof gatewayUrl !== 'string') throw new Error('the gateway did not start');
    await fill(options.signal, (numbers) => client.partition('log').appendMany(numbers.map(() => VALUE)));
    await fill(options.signal, (numbers) =>
      client.partition('keys').putMany(numbers.map((key) => [String(key), VALUE])),
    );
    const nodeUrl = (partition: string) => {
      const [leader = ''] = preferenceList(partition, Object.keys(nodes.urlOf).sort(), 3).primaries;
      return nodes.urlOf[leader] ?? '';
    };
    return { client, gatewayUrl, nodeUrl, [Symbol.asyncDispose]: close };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}

async function fill(
  signal: AbortSignal,
  write: (numbers: number[]) => Promise<WriteSettled[]>,
): Promise<void> {
  for (let first = 1; first <= RECORDS; first += FILLED_AT_ONCE) {
    signal.throwIfAborted();
    for (const outcome of await write(Array.from({ length: FILLED_AT_ONCE }, (_, i) => first + i)))
      if (!outcome.ok) throw outcome.error;
  }
}
