// The whole client API through a real nginx, configured as in the manual.
import { readFileSync } from 'node:fs';
import { createClient } from '@mendlog/client';
import { testClientApi } from '@mendlog/test-support/client-api';
import { FirewalledCluster } from '@mendlog/test-support/firewalled-cluster';
import { afterAll, beforeAll } from 'vitest';
import { startNginx } from './support/nginx.ts';

const cluster = new FirewalledCluster();
let nginx: Awaited<ReturnType<typeof startNginx>>;

beforeAll(async () => {
  await cluster.open();
  cluster.setFirewall('hold');
  const manual = readFileSync(new URL('../../docs/access.md', import.meta.url), 'utf8');
  const location = /```nginx\n(.*?)```/s.exec(manual)?.[1] ?? '';
  nginx = await startNginx(location.replace(/proxy_pass [^;]+/, `proxy_pass ${cluster.urlOf('n1')}`));
});

afterAll(async () => {
  await nginx?.[Symbol.asyncDispose]();
  await cluster.close();
});

testClientApi('through nginx', (options) => createClient({ nodes: [nginx.url], ...options }));
