// Java's HttpClient, Python's requests and Chromium, directly and through a real nginx.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { createNode, type NodeOptions } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { chromium } from 'playwright-core';
import { expect, test } from 'vitest';
import { startNginx } from './support/nginx.ts';
import { runTool } from './support/tool.ts';

const secret = 'a secret for the tests of HTTP';
const support = { cwd: join(import.meta.dirname, 'support') };

async function start(options: Pick<NodeOptions, 'http' | 'limits' | 'access'>) {
  const folder = temporaryFolder();
  const node = await createNode({ dataDir: folder.path, secret, access: 'tokens', ...options });
  await using owner = createClient({ nodes: [node.url], secret });
  const { token } = await owner.createToken('app', { read: ['*'], append: ['*'], administer: ['*'] });
  await owner.partition('orders').append('for your eyes');
  const close = () => node.close().then(() => folder[Symbol.dispose]());
  return { url: node.url, token, [Symbol.asyncDispose]: close };
}

test.each(['directly', 'through nginx'])('HTTP clients: Java and Python write and read (%s)', async (how) => {
  await using node = await start({});
  await using nginx = await startNginx(`location /logs/ { proxy_pass ${node.url}/; }`);
  const args = [how === 'directly' ? node.url : `${nginx.url}/logs`, node.token];
  const [java, python] = await Promise.all([
    runTool('java', ['RestCalls.java', ...args], support),
    runTool('python3', ['rest_calls.py', ...args], support),
  ]);
  expect(java.output).toContain('201 false\n201 false\n200 true\n');
  expect(python.output).toBe("201\n201\n['th\\xe9', 'one', 'two']\n");
});

test('nginx: the documented configuration forwards the client address, and a forged address cannot evade rate limits', async () => {
  await using node = await start({
    access: 'open',
    http: { trustedProxies: ['127.0.0.1'] },
    limits: { requestsPerSecond: 10 },
  });
  const page = readFileSync(join(import.meta.dirname, '../../docs/access.md'), 'utf8');
  const location = /```nginx\n(.*?)```/s.exec(page)?.[1] ?? '';
  await using nginx = await startNginx(location.replace('http://127.0.0.1:8081', node.url));
  await using client = createClient({ nodes: [nginx.url], token: node.token });
  await client.partition('orders').append('through the proxy');
  // 127.0.0.2 is not a trusted proxy.
  const forged = await Promise.all(
    Array.from({ length: 30 }, (_, i) =>
      statusFrom('127.0.0.2', `${nginx.url}/api/partitions`, `192.0.2.${i}`),
    ),
  );
  expect(forged).toContain(429);
  expect(await statusFrom('127.0.0.3', `${nginx.url}/api/partitions`, '127.0.0.2')).toBe(200);
});

async function statusFrom(localAddress: string, url: string, forwardedFor: string): Promise<number> {
  const [response] = await once(
    get(url, { localAddress, headers: { 'x-forwarded-for': forwardedFor } }),
    'response',
  );
  return response.resume().statusCode;
}

test('nginx: the console works behind a plain proxy_pass, and other sites stay locked out', async () => {
  await using node = await start({ http: { allowedHosts: ['logs.example.test'] } });
  await using nginx = await startNginx(`location / { proxy_pass ${node.url}; }`);
  await using browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: [
      '--headless',
      '--disable-gpu',
      '--disable-background-networking',
      '--no-proxy-server',
      `--host-resolver-rules=MAP *.test ${new URL(nginx.url).host}`,
    ],
  });
  const page = await browser.newPage();
  const write = (url: string) =>
    page.evaluate(
      ([target, token]) =>
        fetch(`${target}/api/write/orders`, {
          method: 'POST',
          body: 'x',
          headers: { authorization: `Bearer ${token}` },
        }).then(({ status }) => status),
      [url, node.token],
    );
  for (const url of [nginx.url, 'http://logs.example.test']) {
    await page.goto(`${url}/#/partitions`);
    await page.getByLabel('Access token').fill(node.token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('link', { name: 'orders' }).click();
    await page.getByText('for your eyes').waitFor();
    expect(await write(url), url).toBe(201);
  }
  // A site that has pointed its own name at the proxy.
  await page.goto('http://foreign.test/');
  expect(await write('http://foreign.test')).toBe(403);
  const headers = { origin: 'http://foreign.test', 'sec-fetch-site': 'cross-site' };
  expect((await fetch(`${nginx.url}/api/health`, { headers })).status).toBe(403);
});
