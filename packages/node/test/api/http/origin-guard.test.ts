// The origin guard rejects cross-site requests and DNS rebinding.

import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { OriginGuard, type SiteOptions } from '../../../src/api/http/block-cross-site-requests.ts';
import { originOf } from '../../../src/common/parse-addresses.ts';
import { rawRequest, sendRaw } from '../../support/raw-http.ts';

interface Asked {
  readonly headers: Readonly<Record<string, string>>;
  readonly method?: string;
  readonly localAddress?: string;
}

function refusal(
  { headers, method = 'GET', localAddress = '127.0.0.1' }: Asked,
  options: SiteOptions = {},
): string {
  const guard = new OriginGuard(options, ['http://node1.internal:8081', '']);
  const refused = guard.refusalOf({ headers, method, socket: { localAddress } });
  return refused === undefined ? 'answered' : refused.message;
}

const PUBLIC: SiteOptions = { allowedHosts: ['logs.example.com'] };

function proxied(origin: string, site?: string): Asked {
  return { headers: { host: '127.0.0.1:8081', origin, ...(site && { 'sec-fetch-site': site }) } };
}

describe('origin guard', () => {
  test.each<[what: string, asked: Asked, options?: SiteOptions]>([
    ['curl', { headers: { host: '127.0.0.1:8081' } }],
    ['HTTP/1.0', { headers: {} }],
    ['localhost in capitals', { headers: { host: 'LocalHost:8081' } }],
    ['IPv6', { headers: { host: '[::1]:8081' } }],
    ['a port that is forwarded', { headers: { host: '192.0.2.7:80' } }],
    ['the name in the list of peers', { headers: { host: 'node1.internal:8081' } }],
    ['a configured name', { headers: { host: 'logs.example.com' } }, { allowedHosts: ['Logs.example.com'] }],
    ['the name of a container', { headers: { host: 'node1:8081' }, localAddress: '172.17.0.2' }],
    ['its own page', { headers: { host: 'localhost:8081', origin: 'http://localhost:8081' } }],
    [
      'its own page behind a proxy',
      { headers: { host: 'logs.example.com', origin: 'https://logs.example.com' } },
      { allowedHosts: ['logs.example.com'] },
    ],
    ['its own page, Host replaced, HTTPS', proxied('https://logs.example.com', 'same-origin')],
    ['its own page, Host replaced, loopback', proxied('http://localhost:8000', 'same-origin')],
    ['its own page, Host replaced, HTTP', proxied('http://logs.example.com'), PUBLIC],
    [
      'a page of an allowed site',
      { headers: { host: 'localhost:8081', origin: 'https://app.example.com' } },
      { allowedOrigins: ['https://app.example.com/'] },
    ],
    [
      'a link on another site',
      { headers: { host: 'localhost:8081', 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' } },
    ],
  ])('origin guard: allowed (%s)', (_, asked, options) => {
    expect(refusal(asked, options)).toBe('answered');
  });

  test.each<[what: string, asked: Asked, message: string, options?: SiteOptions]>([
    ['DNS rebinding', { headers: { host: 'foreign.example:8081' } }, 'http.allowedHosts'],
    [
      'DNS rebinding, same origin',
      { headers: { host: 'foreign.example:8081', origin: 'http://foreign.example:8081' } },
      'http.allowedHosts',
    ],
    ['DNS rebinding to a proxy', proxied('http://foreign.example', 'same-origin'), 'foreign.example', PUBLIC],
    [
      'another site, Host replaced',
      proxied('https://foreign.example', 'cross-site'),
      'foreign.example',
      PUBLIC,
    ],
    ['another port, Host replaced', proxied('http://logs.example.com:3000'), ':3000', PUBLIC],
    [
      'another scheme, Host replaced',
      proxied('http://logs.example.com', 'cross-site'),
      'http://logs',
      PUBLIC,
    ],
    [
      'another port, no proxy',
      { headers: { host: 'logs.example.com:8081', origin: 'http://logs.example.com' } },
      'http://logs',
      PUBLIC,
    ],
    ['a name without a dot on loopback', { headers: { host: 'foreign' } }, 'http.allowedHosts'],
    [
      'a top-level domain',
      { headers: { host: 'example.' }, localAddress: '172.17.0.2' },
      'http.allowedHosts',
    ],
    ['a Host with user info', { headers: { host: 'foreign.example@localhost' } }, 'http.allowedHosts'],
    [
      'another site',
      { headers: { host: 'localhost:8081', origin: 'https://foreign.example' } },
      'https://foreign.example',
    ],
    [
      'another port',
      { headers: { host: 'localhost:8081', origin: 'http://localhost:3000' } },
      'http://localhost:3000',
    ],
    [
      'a frame without an origin',
      { headers: { host: 'localhost:8081', origin: 'null' } },
      'serve it over HTTP',
    ],
    [
      'an allowed origin with a suffix',
      { headers: { host: 'localhost:8081', origin: 'https://app.example.com.foreign.example' } },
      'foreign.example',
      { allowedOrigins: ['https://app.example.com'] },
    ],
    [
      'an image on another site',
      { headers: { host: 'localhost:8081', 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'image' } },
      'another site',
    ],
    [
      'a frame on another port',
      { headers: { host: 'localhost:8081', 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'iframe' } },
      'another site',
    ],
  ])('origin guard: rejected (%s)', (_, asked, message, options) => {
    expect(refusal(asked, options)).toContain(message);
  });

  test('origin guard: valid and invalid origins are distinguished', () => {
    expect(originOf('HTTPS://App.example.com:443/')).toBe('https://app.example.com');
    expect(originOf('chrome-extension://abcdef')).toBe('chrome-extension://abcdef');
    for (const text of ['*', 'null', 'app.example.com', 'https://*.example.com', 'https://a.example/path'])
      expect(() => originOf(text), text).toThrow('expected e.g. https://app.example.com');
  });
});

const FOREIGN = 'https://foreign.example';
const APP = 'https://app.example.com';

async function answerOfSocket(url: string, protocol: string | undefined, origin: string | undefined) {
  const socket = new WebSocket(url, protocol, origin === undefined ? {} : { origin });
  return await new Promise<number>((resolve) => {
    socket.on('open', () => {
      socket.terminate();
      resolve(101);
    });
    socket.on('unexpected-response', (request, { statusCode = 0 }) => {
      request.destroy();
      resolve(statusCode);
    });
    socket.on('error', () => {});
  });
}

test('origin guard: a node rejects other origins on every endpoint, and lets an allowed one read', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({
    id: 'n1',
    dataDir: folder.path,
    listen: '127.0.0.1:0',
    http: { allowedOrigins: [APP] },
  });
  const ask = async (path: string, origin: string, init: RequestInit = {}) =>
    await fetch(`${node.url}${path}`, { ...init, headers: { origin, ...init.headers } });
  const write = { method: 'POST', body: JSON.stringify({ partitionId: 'p', message: 'x' }) };

  for (const [path, body] of [
    ['/api/write', { code: 'FORBIDDEN' }],
    ['/trpc/records.append', { error: { data: { code: 'FORBIDDEN' } } }],
  ] as const) {
    const refused = await ask(path, FOREIGN, write);
    expect([refused.status, await refused.json()]).toMatchObject([403, body]);
    expect(refused.headers.get('access-control-allow-origin')).toBeNull();
  }
  expect((await ask('/api/scan/p', FOREIGN)).status).toBe(403);
  expect((await ask('/api/scan/p', APP)).status).toBe(404);

  const written = await ask('/api/write', APP, write);
  expect([written.status, written.headers.get('access-control-allow-origin')]).toEqual([201, APP]);
  const read = await ask(`/trpc/records.scan?input=${encodeURIComponent('{"partitionId":"p"}')}`, APP);
  expect(read.headers.get('access-control-allow-origin')).toBe(APP);
  expect(read.headers.get('vary')).toContain('origin');
  expect(await read.json()).toMatchObject({ result: { data: { records: [{ message: 'x' }] } } });

  const question = { method: 'OPTIONS', headers: { 'access-control-request-method': 'PUT' } };
  expect((await ask('/api/keys/p/k', FOREIGN, question)).status).toBe(403);
  const answer = await ask('/api/keys/p/k', APP, question);
  expect([answer.status, answer.headers.get('access-control-allow-methods')]).toEqual([
    204,
    'GET, HEAD, POST, PUT, PATCH, DELETE',
  ]);

  const rebound = await sendRaw(node.url, rawRequest('GET /api/health', { host: 'foreign.example' }));
  expect(rebound.status).toBe(403);

  const socketUrl = node.url.replace('http', 'ws');
  for (const [path, protocol] of [
    ['/trpc', undefined],
    ['/trpc/binary', 'mendlog.11'],
  ] as const) {
    const answers = [FOREIGN, APP, undefined].map((origin) =>
      answerOfSocket(`${socketUrl}${path}`, protocol, origin),
    );
    expect(await Promise.all(answers), path).toEqual([403, 101, 101]);
  }
  const metrics = await (await fetch(`${node.url}/metrics`)).text();
  expect(metrics).toMatch(/mendlog_connection_faults_total\{[^}]*reason="other-site"[^}]*\} 7/);
});
