// Which client addresses share a rate limit. Requests go through a loopback server whose sockets report the addresses
// of each case.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createNode } from '@mendlog/node';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';

test.each([
  ['2001:db8:1:2::1', '2001:db8:1:2:a:b:c:d', true],
  ['2001:db8::1', '2001:db8:0:0:1::', true],
  ['2001::2:a:b:c:d', '2001:0:0:2::1', true],
  ['::ffff:192.0.2.1', '192.0.2.1', true],
  ['2001:db8:1:2::1', '2001:db8:1:3::1', false],
  ['::ffff:192.0.2.1', '::ffff:192.0.2.2', false],
  ['fe80::1%eth0', 'fe80::1%eth1', false],
])('limits: an IPv6 /64 is one address (%s, %s, shared=%s)', async (first, second, isShared) => {
  using folder = temporaryFolder();
  const limits = { bytesPerSecond: 1000, connectionsPerAddress: 1 };
  await using node = await createNode({ dataDir: folder.path, limits });
  const handler = node.handler('/logs', { open: true });
  let address = first;
  const server = createServer((request, response) => handler(request, response))
    .on('upgrade', handler.upgrade)
    .on('connection', (socket) => Object.defineProperty(socket, 'remoteAddress', { get: () => address }));
  onTestFinished(() => server.close().closeAllConnections());
  const url = `${await listenLocally(server)}/logs`;
  const call = async () => {
    const socket = new WebSocket(`${url}/trpc`);
    onTestFinished(() => socket.terminate());
    const connection = await once(socket, 'open').then(() => 'open', String);
    const body = JSON.stringify({ partitionId: 'a', message: 'x'.repeat(100_000) });
    return [connection, (await fetch(`${url}/api/write`, { method: 'POST', body })).status];
  };

  expect(await call()).toEqual(['open', 201]);
  address = second;
  expect(await call()).toEqual(isShared ? [expect.stringContaining('429'), 429] : ['open', 201]);
});
