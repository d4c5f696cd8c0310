// The fault-injecting network of the chaos tests: a real process on it cannot bypass a blocked link by dialling
// another address of the peer.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { freePort } from '@mendlog/node/free-ports';
import { expect, onTestFinished, test } from 'vitest';
import type { NodeId } from '../src/fault.ts';
import { linkStatesUnder } from '../src/link-states.ts';
import { Network } from '../src/network.ts';

const DIAL = `http.get(process.argv[1], () => process.exit()).on('error', () => console.log('refused'))`;

test('network: a node that cannot dial reaches a peer at none of its addresses, but is still reached', async () => {
  await using network = await Network.start();
  const port = await freePort();
  const server = createServer((_, response) => response.end()).listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  for (const node of ['node1', 'node2'] as const) await network.setPort(node, port);
  const reaches = async (from: NodeId, url = '') => {
    const env = network.environmentFor(from, { node2: port });
    return (await promisify(execFile)(process.execPath, ['-e', DIAL, url], { env })).stdout === '';
  };
  const addresses = [
    network.urlsFor('node1').node2,
    network.urlsFor('node2').node2,
    `http://127.0.0.1:${port}`,
  ];

  await network.setLinkStates(linkStatesUnder([{ kind: 'no-dial', nodes: ['node1'], atMs: 0, forMs: 1 }]));
  for (const url of addresses) expect(await reaches('node1', url), url).toBe(false);
  expect(await reaches('node2', network.urlsFor('node2').node1)).toBe(true);

  await network.setLinkStates(linkStatesUnder([]));
  for (const url of addresses) expect(await reaches('node1', url), url).toBe(true);
});
