// Replicas of a service that start and stop together.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { freePort } from '@mendlog/node/free-ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFinished, test } from 'vitest';
import { createNode } from '../src/index.ts';

test('ready: nodes, clients and ensurePartition wait for a quorum, and say what is missing (n=3)', async () => {
  const folder = temporaryFolder();
  onTestFinished(() => folder[Symbol.dispose]());
  const port = await freePort(3);
  const peers = Object.fromEntries([0, 1, 2].map((i) => [`n${i}`, `http://127.0.0.1:${port + i}`]));
  const start = async (i: number) => {
    const node = await createNode({
      id: `n${i}`,
      dataDir: join(folder.path, `${i}`),
      listen: `127.0.0.1:${port + i}`,
      peers,
    });
    onTestFinished(() => node.close());
    return node;
  };
  await using client = createClient({ nodes: Object.values(peers) });
  const options = { retention: { maxRecords: 10 } };
  const early = client.ensurePartition('audit', options);
  const written = client.ready().then(() => client.partition('other').append(0));

  const first = await start(0);
  const reason = expect.stringContaining('n1 is down');
  for (const one of [first, first.client()]) {
    expect(await one.health()).toMatchObject({ isReady: false, status: 'DOWN', reason });
    await expect(one.ready({ timeoutMs: 300 })).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: reason,
    });
    await expect(one.ready({ signal: AbortSignal.timeout(10) })).rejects.toMatchObject({
      name: 'TimeoutError',
    });
    await expect(one.ready({ timeoutMs: Number.NaN })).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  }

  const nodes = await Promise.all(
    [first, start(1), start(2)].map(async (starting) => {
      const node = await starting;
      await node.ready();
      const own = node.client();
      await Promise.all([
        own.ensurePartition('audit', options),
        ...[...'abcdef'].map((name) => own.partition(name).append(1)),
      ]);
      return node;
    }),
  );
  expect(await early).toMatchObject(options);
  await written;

  const pool = poolOf(client);
  const patiently = { timeout: 30_000 };
  await expect
    .poll(() => pool.nodesFor('').every(({ connection }) => connection.isOpen), patiently)
    .toBe(true);
  await expect.poll(() => client.health(), patiently).toMatchObject({ status: 'UP' });
  await first.close();
  await expect.poll(() => client.health(), patiently).toMatchObject({ isReady: true, status: 'DEGRADED' });
  expect(pool.isClusterStopped).toBe(false);
  await Promise.all(nodes.map((node) => node.close()));
  await expect.poll(() => pool.isClusterStopped, patiently).toBe(true);
  expect(await client.health()).toMatchObject({ isReady: false, status: 'DOWN', nodes: [] });
});

test.each([false, true])(
  'ready: a closed node or client fails without waiting (worker=%s)',
  async (worker) => {
    using folder = temporaryFolder();
    await using node = await createNode({ dataDir: folder.path, worker });
    const both = [node, node.client()];
    for (const one of both) expect(await one.health()).toMatchObject({ isReady: true, status: 'UP' });
    await node.close();
    for (const one of both) {
      expect(await one.health()).toMatchObject({ isReady: false, reason: expect.stringContaining('closed') });
      await expect(one.ready({ timeoutMs: Number.POSITIVE_INFINITY })).rejects.toMatchObject({
        code: 'CLOSED',
      });
    }
  },
);

test.each([false, true])(
  'ready: synced waits until the peers can reach the node (worker=%s)',
  async (worker) => {
    using folder = temporaryFolder();
    const port = await freePort(4);
    const peersAt = (offsets: number[]) =>
      Object.fromEntries(offsets.map((at, i) => [`n${i}`, `http://127.0.0.1:${port + at}`]));
    // The peers know n2 by an address that does not lead to it yet.
    const start = (i: number, peers = peersAt([0, 1, 3])) =>
      createNode({
        id: `n${i}`,
        dataDir: join(folder.path, `${i}`),
        listen: `127.0.0.1:${port + i}`,
        peers,
        worker: worker && i === 2,
      });
    const founders = await Promise.all([0, 1, 2].map((i) => start(i, peersAt([0, 1, 2]))));
    for (const node of founders) await node.ready({ synced: true });
    for (const node of founders) await node.close();
    const nodes = await Promise.all([start(0), start(1), start(2)]);
    await using _first = nodes[0];
    await using second = nodes[1];
    await using late = nodes[2];
    const reason = 'waiting for connections with n0, n1';
    await late.ready();
    await expect
      .poll(() => late.health({ synced: true }), { timeout: 20_000 })
      .toMatchObject({ isReady: false, reason });
    await expect(late.ready({ synced: true, timeoutMs: 100 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });

    const forward = createServer((socket) => {
      const onward = connect(port + 2, '127.0.0.1').on('error', () => socket.destroy());
      socket
        .on('error', () => onward.destroy())
        .pipe(onward)
        .pipe(socket);
    });
    onTestFinished(() => void forward.close());
    await once(forward.listen(port + 3, '127.0.0.1'), 'listening');
    await late.ready({ synced: true });
    await second.close();
    await nodes[0].client().partition('log').append(1);
  },
  40_000,
);

test('ensurePartition: concurrent calls agree, and other options are applied only on request', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const client = node.client();
  const ensure = () =>
    client.ensurePartition('audit', { timeZone: 'europe/berlin', retention: { maxRecords: 9 } });
  await Promise.all([ensure(), ensure(), ensure()]);
  const retention = { maxAgeMs: 60_000 };
  await expect(client.ensurePartition('audit', { retention })).rejects.toMatchObject({
    code: 'PARTITION_EXISTS',
    message: expect.stringContaining('retention.maxAgeMs is not set instead of 60000'),
  });
  await client.ensurePartition('audit', { retention, update: true });
  expect((await client.ensurePartition('audit')).retention).toEqual({ maxRecords: 9, ...retention });
  await expect(client.ensurePartition('audit', { replicationFactor: 2, update: true })).rejects.toThrow(
    'cannot be updated',
  );
  await expect(client.ensurePartition('new', { retention: { maxAgeMs: -1 } })).rejects.toThrow(
    'retention.maxAgeMs',
  );
});
