// The whole client API, with only one route open at a time. tests/system/client-routes.test.ts adds nginx.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createClient } from '@mendlog/client';
import { testClientApi } from '@mendlog/test-support/client-api';
import { FirewalledCluster } from '@mendlog/test-support/firewalled-cluster';
import { afterAll, beforeAll } from 'vitest';

const cluster = new FirewalledCluster();
const app = createServer();

beforeAll(async () => {
  await cluster.open({ worker: 'n2' });
  const handler = cluster.node('n3').handler('/logs', { open: true });
  await once(app.on('request', handler).on('upgrade', handler.upgrade).listen(0, '127.0.0.1'), 'listening');
});

afterAll(async () => {
  await cluster.close();
  app.close();
});

for (const [route, firewall, seed] of [
  ['through a gateway', 'hold', () => cluster.urlOf('gateway')],
  ['direct', 'open', () => String(cluster.peers.n1)],
  ['in process', 'refuse', () => cluster.node('n1')],
  ['in a worker', 'refuse', () => cluster.node('n2')],
  ['through a mount', 'refuse', () => `http://127.0.0.1:${(app.address() as AddressInfo).port}/logs`],
] as const)
  testClientApi(route, (options) => {
    cluster.setFirewall(firewall);
    const node = seed();
    return typeof node === 'string' ? createClient({ nodes: [node], ...options }) : node.client(options);
  });
