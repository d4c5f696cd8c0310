// An operator learns of a token before it expires, and of senders whose token is refused.
import { createClient } from '@mendlog/client';
import { createGateway, createNode, silentLog } from '@mendlog/node';
import { ownerProof } from '@mendlog/node/config';
import { mendlog, runMendlog } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { loadRelease } from '@mendlog/test-support/releases';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const secret = 'a secret for the tests of token warnings';
const DAY_MS = 86_400_000;

test('a node and a gateway count each refused token, and log the first', async () => {
  using folder = temporaryFolder();
  const logged: unknown[] = [];
  const options = {
    secret,
    access: 'tokens',
    log: { ...silentLog, warn: (...line: unknown[]) => logged.push(line) },
  } as const;
  await using node = await createNode({ dataDir: folder.path, ...options });
  await using client = createClient({ nodes: [node.url], secret });
  const { id, token } = await client.createToken('sender', { append: ['*'] });
  const observer = await client.createToken('prometheus', { observe: true });
  await client.revokeToken(id);
  await using gateway = await createGateway({
    listen: ['127.0.0.1:0'],
    nodes: { node1: node.url },
    ...options,
  });
  const headersOf = (bearer: string) => ({ authorization: `Bearer ${bearer}` });
  for (const url of [node.url, gateway.urls[0]])
    for (const path of ['api/ingest/app', 'v1/logs', 'loki/api/v1/push', 'elasticsearch/_bulk'])
      expect(
        (await fetch(`${url}/${path}`, { method: 'POST', body: '{}', headers: headersOf(token) })).status,
      ).toBe(401);
  const metrics = await (
    await fetch(`${gateway.urls[0]}/metrics`, { headers: headersOf(observer.token) })
  ).text();
  expect(metrics).toContain('mendlog_token_refusals_total{reason="revoked",node="node1"} 4');
  expect(metrics).toContain('mendlog_token_refusals_total{reason="revoked"} 4');
  expect(JSON.stringify(logged).match(/refused a token that is revoked/g)).toHaveLength(2);
  expect(JSON.stringify(logged)).not.toContain(token);
});

test('status and a metric warn of a token in its last month', async () => {
  using folder = temporaryFolder();
  const listen = `127.0.0.1:${await freeBasePort()}`;
  {
    await using node = await createNode({ dataDir: folder.path, listen, secret });
    await using client = createClient({ nodes: [node.url], secret });
    await client.createToken('yearly', { append: ['*'] });
    for (const days of [300, 400])
      await client.createToken(`${days} days`, {
        append: ['*'],
        expiresAt: new Date(Date.now() + days * DAY_MS),
      });
  }
  const env = { MENDLOG_CLUSTER: `http://${listen}`, MENDLOG_CLUSTER_SECRET: secret };
  const later = encodeURIComponent(`const { now } = Date; Date.now = () => now() + ${340 * DAY_MS};`);
  await using _node = mendlog(['serve', '--id', 'node1', '--data', folder.path, '--listen', listen], {
    env: { ...env, NODE_OPTIONS: `--import=data:text/javascript,${later}` },
  });
  await eventually(
    'the warning',
    () => runMendlog(['status'], { env }),
    ({ stderr }) => stderr.includes('1 token will expire soon: yearly'),
  );
  const headers = { authorization: `Bearer ${ownerProof(Buffer.from(secret))}` };
  expect(await (await fetch(`http://${listen}/metrics`, { headers })).text()).toContain(
    'mendlog_tokens_expiring{node="node1"} 1',
  );
});

test('after an upgrade, status names refused senders and the tokens whose prefix has no separator', async () => {
  using folder = temporaryFolder();
  const options = { id: 'node1', dataDir: folder.path, listen: `127.0.0.1:${await freeBasePort()}`, secret };
  {
    await using old = await (await loadRelease('d24c9eb')).createNode(options);
    for (const prefix of ['tenant1', 'tenant2.'])
      await fetch(`${old.url}/api/tokens`, {
        method: 'POST',
        body: JSON.stringify({ name: `of ${prefix}`, prefix, read: ['*'] }),
      });
  }
  await using node = await createNode(options);
  expect((await fetch(`${node.url}/api/ingest/app`, { method: 'POST', body: 'a line' })).status).toBe(401);
  const env = { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret };
  const { stderr } = await runMendlog(['status'], { env });
  expect(stderr).toMatch(/^1 token may reach other tenants.*of tenant1 \(\w+, prefix tenant1\);/m);
  expect(stderr).toMatch(/^node1 has refused 1 call without a token.*set access to open/m);
});
