// Cross-site requests from a real Chromium are all rejected, unless their origin is allowed.
import { createServer } from 'node:http';
import { createNode, type MendlogNode } from '@mendlog/node';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';

const REBOUND = 'rebound.example';

const folder = temporaryFolder();
const site = createServer((_, response) => {
  response.writeHead(200, { 'content-type': 'text/html' }).end('<!doctype html><title>a site</title>');
});
let node: MendlogNode;
let browser: Browser;

async function urlOfSite(): Promise<string> {
  return new URL(await listenLocally(site)).host;
}

let foreign: string;
let allowed: string;

beforeAll(async () => {
  const address = await urlOfSite();
  foreign = `http://${address}`;
  allowed = `http://${address.replace('127.0.0.1', 'localhost')}`;
  node = await createNode({
    id: 'n1',
    dataDir: folder.path,
    listen: '127.0.0.1:0',
    http: { allowedOrigins: [allowed] },
  });
  browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: [
      ...['--headless', '--disable-gpu', '--no-first-run', '--disable-quic'],
      ...['--disable-background-networking', '--disable-component-update', '--disable-sync'],
      `--host-resolver-rules=MAP ${REBOUND} 127.0.0.1`,
    ],
  });
});

afterAll(async () => {
  await browser.close();
  await node.close();
  site.closeAllConnections();
  site.close();
  folder[Symbol.dispose]();
});

/** Runs in the page: tries each kind of request and returns what the page could read of the response. */
async function tryEachWay(url: string): Promise<Record<string, string>> {
  const write = JSON.stringify({ partitionId: 'p', message: 'from a page' });
  const ask = async (path: string, init?: RequestInit) =>
    await fetch(url + path, init).then(
      async (response) => (response.type === 'opaque' ? 'unseen' : `${response.status}`),
      () => 'failed',
    );
  const open = async (path: string, protocol?: string) =>
    await new Promise<string>((resolve) => {
      const socket = new WebSocket(url.replace('http', 'ws') + path, protocol);
      socket.onopen = () => {
        socket.close();
        resolve('open');
      };
      socket.onerror = () => resolve('failed');
    });
  return {
    read: await ask('/api/health'),
    'write as text': await ask('/api/write', { method: 'POST', body: write, mode: 'no-cors' }),
    'write as JSON': await ask('/api/write', {
      method: 'POST',
      body: write,
      headers: { 'content-type': 'application/json' },
    }),
    put: await ask('/api/keys/p/k', { method: 'PUT', body: '{"message":"from a page"}' }),
    drop: await ask('/api/partitions/kept', { method: 'DELETE' }),
    'JSON WebSocket': await open('/trpc'),
    'binary WebSocket': await open('/trpc/binary', 'mendlog.11'),
  };
}

async function recordsOf(partition: string): Promise<number> {
  const response = await fetch(`${node.url}/api/scan/${partition}`);
  return response.status === 404 ? 0 : (await response.json()).records.length;
}

async function onPage<Result>(url: string, act: (page: Page) => Promise<Result>): Promise<Result> {
  const page = await browser.newPage();
  try {
    await page.goto(url);
    return await act(page);
  } finally {
    await page.close();
  }
}

test('origins: a cross-origin page in Chromium cannot read, write or open a WebSocket', async () => {
  const kept = await fetch(`${node.url}/api/write`, {
    method: 'POST',
    body: JSON.stringify({ partitionId: 'kept', message: 'x' }),
  });
  expect(kept.status).toBe(201);
  expect(await onPage(foreign, async (page) => await page.evaluate(tryEachWay, node.url))).toEqual({
    read: 'failed',
    'write as text': 'unseen',
    'write as JSON': 'failed',
    put: 'failed',
    drop: 'failed',
    'JSON WebSocket': 'failed',
    'binary WebSocket': 'failed',
  });
  expect([await recordsOf('p'), await recordsOf('kept')]).toEqual([0, 1]);
});

test('origins: a page in Chromium cannot reach a node through DNS rebinding', async () => {
  const url = node.url.replace('127.0.0.1', REBOUND);
  const answers = await onPage(`${url}/api/health`, async (page) => await page.evaluate(tryEachWay, url));
  expect(answers).toMatchObject({ read: '403', 'write as JSON': '403', put: '403', drop: '403' });
  expect(answers).toMatchObject({ 'JSON WebSocket': 'failed', 'binary WebSocket': 'failed' });
  expect([await recordsOf('p'), await recordsOf('kept')]).toEqual([0, 1]);
});

test('origins: a page of an allowed origin calls a node from Chromium and reads the responses', async () => {
  expect(await onPage(allowed, async (page) => await page.evaluate(tryEachWay, node.url))).toEqual({
    read: '200',
    'write as text': 'unseen',
    'write as JSON': '201',
    put: '200',
    drop: '200',
    'JSON WebSocket': 'open',
    'binary WebSocket': 'open',
  });
  expect([await recordsOf('p'), await recordsOf('kept')]).toEqual([3, 0]);
});
