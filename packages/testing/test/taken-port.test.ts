// A node of the test cluster picks a new port if another process takes its port before it listens, as can happen when
// test files run in parallel.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { freePort } from '@mendlog/node/free-ports';
import { expect, test, vi } from 'vitest';
import { startCluster } from '../src/index.ts';

vi.mock('@mendlog/node/free-ports', async (importOriginal) => {
  const original = await importOriginal<typeof import('@mendlog/node/free-ports')>();
  return { freePort: vi.fn(original.freePort) };
});

test('cluster: a node picks a new port if its previous port is taken', async () => {
  await using other = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  vi.mocked(freePort).mockResolvedValueOnce(port);
  await using cluster = await startCluster();
  await cluster.client.partition('visits').append('/');
  await cluster.untilHealed();
  // Three nodes and one retry, or more if another port was really taken.
  expect(vi.mocked(freePort).mock.calls.length).toBeGreaterThan(3);
});
