// A client of an in-process node behaves the same, but does not use the network.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { createClient } from '@mendlog/client';
import { createNode, type MendlogNode } from '@mendlog/node';
import { allValues } from '@mendlog/test-support/collect';
import { soon } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const TLS_HANDSHAKE = 22;

/** Nothing listens at this address. */
const offline = (node: MendlogNode) => ({
  id: node.id,
  url: 'http://127.0.0.1:1',
  connect: () => node.connect(),
});

test('local node: writes, reads and tails bypass the network', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  await using client = createClient({ nodes: [offline(node)] });
  const partition = client.partition('orders');
  const value = 'x'.repeat(100_000);
  const written = await Promise.all(Array.from({ length: 50 }, () => partition.append(value)));
  const followed: unknown[] = [];
  for await (const record of partition.tail({ from: 'start' })) {
    followed.push(record.version);
    if (followed.length === written.length) break;
  }
  expect(followed).toEqual(written.map(({ version }) => version));
  expect((await partition.read(written[0]?.id ?? 0))?.value).toBe(value);
});

test('local node: access control still applies', async () => {
  using folder = temporaryFolder();
  const secret = 'a secret for the tests of local nodes';
  await using node = await createNode({ dataDir: folder.path, access: 'tokens', secret });
  await using stranger = createClient({ nodes: [offline(node)], timeoutMs: 1000 });
  await expect(stranger.partition('orders').append(1)).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
  await using owner = createClient({ nodes: [offline(node)], secret });
  await owner.partition('orders').append(1);
});

test('local node: once the node is closed, the client falls back to its network address', async () => {
  using folder = temporaryFolder();
  const node = await createNode({ dataDir: folder.path });
  await using client = createClient({ nodes: [node] });
  const partition = client.partition('orders');
  await partition.append('before');
  await node.close();
  await expect(partition.append('between')).rejects.toMatchObject({ code: 'UNREACHABLE' });
  await using _again = await createNode({ dataDir: folder.path, listen: new URL(node.url).host });
  await soon(
    'the client to be back',
    () => partition.append('after'),
    () => true,
  );
  const values = await allValues(partition.scan());
  expect(values).toEqual(['before', 'after']);
});

test('local node: a token is never sent in plaintext to another node', async () => {
  using folder = temporaryFolder();
  const firstBytes: number[] = [];
  const other = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', ([first = 0]: Buffer) => {
      firstBytes.push(first);
      socket.destroy();
    });
  }).listen(0, '127.0.0.1');
  await once(other, 'listening');
  const secret = 'a secret for the tests of local nodes';
  // An address that reaches this machine but is not recognized as loopback.
  const peers = { a: 'http://127.0.0.1:1', b: `http://0.0.0.0:${(other.address() as AddressInfo).port}` };
  const listen = '127.0.0.1:0';
  await using node = await createNode({ id: 'a', dataDir: folder.path, secret, peers, listen });
  await using client = createClient({ nodes: [offline(node)], token: `mendlog_owner_${'0'.repeat(64)}` });
  const before = firstBytes.length;
  await client
    .partition('orders')
    .append(1)
    .catch(() => {});
  await soon(
    'the client and the node to try the other one',
    () => firstBytes.length,
    (count) => count >= before + 3,
  );
  expect(new Set(firstBytes)).toEqual(new Set([TLS_HANDSHAKE]));
  other.close();
});
