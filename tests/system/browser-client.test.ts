// The browser client in a real Chromium: a page writes, reads and follows, with and without a WebSocket.
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createClient as createNodeClient } from '@mendlog/client';
import { createNode, type MendlogNode } from '@mendlog/node';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { type Browser, chromium } from 'playwright-core';
import { build } from 'vite';
import { afterAll, beforeAll, expect, test } from 'vitest';

const BYTES_MAX = 30 * 1024;
const folder = temporaryFolder();
let node: MendlogNode;
let browser: Browser;
let server: Server;
let url: string;
/** Whether WebSockets get through. Some proxies block them. */
let hasSockets = true;
const connections = new Set<Socket>();

beforeAll(async () => {
  const entry = join(import.meta.dirname, '../../packages/browser/src/index.ts');
  await build({
    logLevel: 'error',
    configFile: false,
    build: { lib: { entry, formats: ['es'], fileName: 'client' }, outDir: folder.path, emptyOutDir: false },
  });
  node = await createNode({ dataDir: join(folder.path, 'data') });
  const handler = node.handler('/logs', { open: true });
  const page = `<!doctype html><title>an app</title><script type="module">
    import { createClient } from './client.js';
    window.createClient = createClient;
  </script>`;
  server = createServer((request, response) => {
    if (request.url === '/') response.setHeader('content-type', 'text/html').end(page);
    else if (request.url === '/client.js')
      response
        .setHeader('content-type', 'text/javascript')
        .end(readFileSync(join(folder.path, 'client.js'), 'utf8'));
    else handler(request, response);
  });
  server.on('connection', (socket) => connections.add(socket));
  server.on('upgrade', (request, socket, head) => {
    if (hasSockets) handler.upgrade(request, socket, head);
    else socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  url = await listenLocally(server);
  browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--headless', '--disable-gpu'],
  });
});

afterAll(async () => {
  await browser.close();
  server.closeAllConnections();
  server.close();
  await node.close();
  folder[Symbol.dispose]();
});

test('browser client: the bundle stays within its size limit', () => {
  expect(gzipSync(readFileSync(join(folder.path, 'client.js'))).length).toBeLessThan(BYTES_MAX);
});

/** Runs in the page. */
async function useClient(partition: string): Promise<unknown> {
  type Create = typeof import('@mendlog/browser').createClient;
  const createClient: Create = Reflect.get(window, 'createClient');
  const client = createClient({ url: `${location.origin}/logs` });
  const orders = client.partition(partition);
  const ending = new AbortController();
  const followed: unknown[] = [];
  let following = Promise.resolve();
  await new Promise<void>((onBegin) => {
    following = (async () => {
      for await (const { value } of orders.tail({ signal: ending.signal, everyMs: 20, onBegin }))
        if (followed.push(value) === 2) ending.abort();
    })();
  });
  await orders.append({ item: 'tea' }, { idempotencyKey: 'k' });
  const { id, acks } = await orders.append({ item: 'tea' }, { idempotencyKey: 'k' });
  await orders.put('colour', '<b>green</b>');
  await following;
  const scanned: unknown[] = [];
  for await (const { value } of orders.scan({ reverse: true })) scanned.push(value);
  const colour = await orders.get('colour');
  await orders.delete('colour');
  const gone = await orders.get('colour');
  const latest: unknown[] = [];
  for await (const { value } of orders.scan({ reverse: true, limit: 1 })) latest.push(value);
  const refusal = await client
    .partition('no spaces')
    .append(1)
    .catch((thrown: unknown) => Reflect.get(Object(thrown), 'code'));
  const first = await orders.read(id);
  const since = await orders.tail({ from: new Date(first?.timeMs ?? 0) }).next();
  client.close();
  return {
    id,
    acks,
    followed,
    scanned,
    latest,
    key: colour?.key,
    gone: gone === undefined,
    refusal,
    first: first?.value,
    since: since.value?.value,
  };
}

test.each([true, false])(
  'browser client: a page writes, reads and follows (WebSockets=%s)',
  async (sockets) => {
    hasSockets = sockets;
    const page = await browser.newPage();
    await page.goto(url);
    await page.waitForFunction(() => 'createClient' in window);
    expect(await page.evaluate(useClient, `orders-${sockets}`)).toEqual({
      id: 1,
      acks: 1,
      followed: [{ item: 'tea' }, '<b>green</b>'],
      scanned: ['<b>green</b>', { item: 'tea' }],
      latest: [{ item: 'tea' }],
      key: 'colour',
      gone: true,
      refusal: 'BAD_REQUEST',
      first: { item: 'tea' },
      since: { item: 'tea' },
    });
    await page.close();
  },
);

test('browser client: a page searches, counts and cancels', async () => {
  await node.service.createPartition('found-none', {});
  const lines = ['{"level":50,"time":1798000000000,"id":12345678901234567890}', '{"level":30}', 'plain 50'];
  await fetch(`${url}/logs/api/write/found-some`, { method: 'POST', body: lines.join('\n') });
  const page = await browser.newPage();
  await page.goto(url);
  await page.waitForFunction(() => 'createClient' in window);
  const seen = await page.evaluate(async () => {
    const createClient: typeof import('@mendlog/browser').createClient = Reflect.get(window, 'createClient');
    const client = createClient({ url: `${location.origin}/logs` });
    const hits: unknown[] = [];
    for await (const hit of client.search('found-*', 'level:>=50')) hits.push(hit);
    const counts = await client.query(['found-*'], '50 | stats by (level) count() n');
    const cancelled = await client
      .query('found-*', '', { signal: AbortSignal.abort('enough') })
      .catch(String);
    const { rows } = await client.query('found-*', '_level:error | top by (_partition)');
    return { hits, counts, cancelled, rows };
  });
  expect(seen).toMatchObject({
    hits: [{ partition: 'found-some', eventTimeMs: 1_798_000_000_000, text: lines[0], value: { level: 50 } }],
    counts: { partitions: ['found-none', 'found-some'], rows: [{ n: 1 }, { level: 50, n: 1 }] },
    cancelled: 'enough',
    rows: [{ _partition: 'found-some', hits: 1 }],
  });
  await page.close();
});

test('browser client: options that only the Node.js client supports are rejected', async () => {
  const { createClient } = await import('@mendlog/browser');
  const options = { nodes: ['http://127.0.0.1:1'], token: 'mendlog_x' };
  expect(() => createClient(options)).toThrow(/takes url and token/);
});

test.each([true, false])(
  'browser client: a tail reconnects and misses nothing (WebSockets=%s)',
  async (sockets) => {
    hasSockets = sockets;
    const page = await browser.newPage();
    await page.goto(url);
    await page.waitForFunction(() => 'createClient' in window);
    const name = `resumed-${sockets}`;
    await using writer = createNodeClient({ nodes: [node] });
    const count = 300;
    // Each record is an event of its own, so the first one's slow consumer also overflows its queue.
    const write = async () => {
      for (let i = 0; i < count; i++) {
        await writer.partition(name).append(i);
        if (i % 100 === 50) for (const socket of connections) socket.destroy();
      }
    };
    await page.exposeFunction('write', write);
    const values = await page.evaluate(
      async ([partition, last]) => {
        const client = Reflect.get(window, 'createClient')({ url: `${location.origin}/logs` });
        const found: unknown[] = [];
        let written: Promise<void> | undefined;
        const onBegin = () => {
          written = Reflect.get(window, 'write')();
        };
        for await (const { value } of client.partition(partition).tail({ everyMs: 20, onBegin })) {
          await written;
          if (found.push(value) === last) break;
        }
        return found;
      },
      [name, count] as const,
    );
    expect(values).toEqual(Array.from({ length: count }, (_, i) => i));
    await page.close();
  },
);

/** Runs in the page. */
async function useConditions(partition: string): Promise<unknown> {
  type Create = typeof import('@mendlog/browser').createClient;
  const createClient: Create = Reflect.get(window, 'createClient');
  const client = createClient({ url: `${location.origin}/logs` });
  const state = client.partition(partition);
  await state.writeAll([{ append: 'opened' }, { put: 'n', value: 0, ifAbsent: true }]);
  await Promise.all([1, 2, 3].map(() => state.modify('n', (n) => Number(n) + 1)));
  const refusal = await state.put('n', 0, { ifAbsent: true }).catch(({ code }) => code);
  const result = { refusal, value: (await state.get('n'))?.value, head: await state.head() };
  client.close();
  return result;
}

test.each([true, false])('browser client: a page writes with conditions (WebSockets=%s)', async (sockets) => {
  hasSockets = sockets;
  await using page = await browser.newPage();
  await page.goto(url);
  await page.waitForFunction(() => 'createClient' in window);
  expect(await page.evaluate(useConditions, `state-${sockets}@serial`)).toEqual({
    refusal: 'CONFLICT',
    value: 3,
    head: 5,
  });
});

/** Runs in the page, before and after a reload. Each time, it reads two numbers of each kind of tail. */
async function resume(prefix: string): Promise<unknown> {
  type Create = typeof import('@mendlog/browser').createClient;
  const createClient: Create = Reflect.get(window, 'createClient');
  const client = createClient({ url: `${location.origin}/logs` });
  const schema = {
    parse(value: unknown): number {
      if (typeof value !== 'number') throw new Error('not a number');
      return value;
    },
  };
  const numbers = client.partition(`${prefix}.numbers`, { schema });
  const seen: Record<string, unknown[]> = {
    cursor: [],
    version: [],
    unreadable: [],
    trimmed: [],
    pattern: [],
  };
  const onUnreadable = ({ code }: { code: string }) => void seen.unreadable?.push(code);
  for (const kind of ['cursor', 'version'] as const) {
    const from = sessionStorage.getItem(kind) ?? 'start';
    const onTrimmed = (beginning: unknown) => void seen.trimmed?.push(beginning);
    for await (const record of numbers.tail({ from, onUnreadable, onTrimmed })) {
      sessionStorage.setItem(kind, record[kind]);
      if (seen[kind]?.push(record.value) === 2) break;
    }
  }
  const onBegin = () => void client.partition(`${prefix}.new`, { schema }).append(7);
  for await (const { partition, value } of client.tail([`${prefix}.new*`], { schema, onBegin })) {
    seen.pattern?.push(partition, value);
    break;
  }
  client.close();
  return seen;
}

test.each([true, false])(
  'browser client: a page resumes after a reload, with schemas, patterns and a trim (WebSockets=%s)',
  async (sockets) => {
    hasSockets = sockets;
    const prefix = `reloaded-${sockets}`;
    await using writer = createNodeClient({ nodes: [node] });
    const numbers = writer.partition(`${prefix}.numbers`);
    await numbers.appendAll([1, 2, 3, 'four', 5, 6]);
    await numbers.trim(1);
    await using page = await browser.newPage();
    const visit = async () => {
      await page.goto(url);
      await page.waitForFunction(() => 'createClient' in window);
      return await page.evaluate(resume, prefix);
    };
    const beginning = { head: 6, trimmedTo: 1 };
    const always = { trimmed: [beginning, beginning], pattern: [`${prefix}.new`, 7] };
    expect(await visit()).toEqual({ ...always, cursor: [2, 3], version: [2, 3], unreadable: [] });
    const unreadable = ['MALFORMED', 'MALFORMED'];
    expect(await visit()).toEqual({ ...always, cursor: [5, 6], version: [5, 6], unreadable });
  },
);
