// A node in a worker thread has the interface of any other. mounted-handler.slow.test.ts covers its handler in frameworks.
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer, request, type Server } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { createClient } from '@mendlog/client';
import type { Store } from '@mendlog/core';
import { createNode, type LoneNodeOptions, type MendlogNode } from '@mendlog/node';
import { allValues } from '@mendlog/test-support/collect';
import { startCommand } from '@mendlog/test-support/command';
import { listenLocally } from '@mendlog/test-support/listen';
import { valuesUntil } from '@mendlog/test-support/tails';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel } from '@mendlog/test-support/test-store';
import { verifyBackup } from '@mendlog/transfer/offline';
import { expect, test, vi } from 'vitest';

const secret = 'a secret for tests only';

/** The node, and the thread that it runs in. */
async function started(options: LoneNodeOptions): Promise<[MendlogNode, Worker]> {
  const created = once(process, 'worker');
  const node = await createNode({ ...options, worker: true });
  return [node, (await created)[0]];
}

async function mounted(node: MendlogNode, onConnection?: Parameters<Server['on']>[1]) {
  const handler = node.handler('/logs', { open: true });
  const server = createServer(handler).on('upgrade', handler.upgrade);
  if (onConnection) server.on('connection', onConnection);
  const url = `${await listenLocally(server)}/logs`;
  return { url, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

test('worker: a client, the service and the log work across threads', async () => {
  using folder = temporaryFolder();
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn() };
  await using node = await createNode({ dataDir: folder.path, worker: true, log });
  expect(log.info).toHaveBeenCalledWith('node listens', { node: 'node1', url: node.url });

  await using client = createClient({ nodes: [node] });
  const values = ['small', ...Array.from({ length: 8 }, (_, i) => `${i}`.repeat(900_000))];
  await Promise.all(values.map((value) => client.partition('orders').append(value)));
  const read = await allValues(client.partition('orders').scan());
  expect(read).toEqual(values);

  expect(await node.service.partition('orders')).toMatchObject({ records: 9 });
  await expect(node.service.partition('none')).rejects.toMatchObject({
    name: 'MendlogError',
    code: 'NOT_FOUND',
  });
  await using tail = client.partition('orders').tail({ from: 'start' });
  expect(await valuesUntil(tail, values.at(-1))).toEqual(values);
});

test('worker: a backup reports its progress, and can be cancelled', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: join(folder.path, 'data'), worker: true, secret });
  await using client = createClient({ nodes: [node], secret });
  await client.partition('orders').append('tea');
  const onProgress = vi.fn();
  const manifest = await node.backup(join(folder.path, 'one'), { onProgress });
  expect(onProgress).toHaveBeenCalled();
  const verified = await verifyBackup(join(folder.path, 'one'), { kernel, secret: Buffer.from(secret) });
  expect(verified).toEqual(manifest);
  await expect(node.backup(join(folder.path, 'one'))).rejects.toMatchObject({ code: 'BAD_CONFIG' });
  await expect(node.backup({ to: 'one' } as never)).rejects.toThrow('must be the path of a directory');

  const stop = new AbortController();
  const cancelled = node.backup(join(folder.path, 'two'), { signal: stop.signal });
  stop.abort('enough');
  await expect(cancelled).rejects.toBe('enough');
  expect(existsSync(join(folder.path, 'two'))).toBe(false);
});

test('worker: a failed start rejects with the usual error code, and leaves no thread running', async () => {
  using folder = temporaryFolder();
  await using _first = await createNode({ dataDir: folder.path, worker: true });
  const exited = once(process, 'worker').then(([worker]) => once(worker, 'exit'));
  await expect(createNode({ dataDir: folder.path, worker: true })).rejects.toMatchObject({
    code: 'DATA_DIR_LOCKED',
  });
  await exited;
});

test.each([
  [
    { store: { apply() {} } as unknown as Store, dataDir: undefined },
    'a custom store cannot be passed to a worker thread',
  ],
  [{ httpTimeouts: new Proxy({}, {}) }, 'only plain data can cross threads'],
  [{ worker: 'yes' as unknown as boolean }, 'worker is "yes": expected true or false'],
])('worker: options that cannot cross threads are refused (%#)', async (options, message) => {
  using folder = temporaryFolder();
  await expect(createNode({ dataDir: folder.path, worker: true, ...options })).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringContaining(message),
  });
});

test('worker: a thread that dies during writes is reported, frees its directory, and loses nothing', async () => {
  using folder = temporaryFolder();
  const log = { debug() {}, info() {}, warn: vi.fn() };
  const [node, worker] = await started({ dataDir: folder.path, log });
  using app = await mounted(node);
  const acknowledged: number[] = [];
  const warned = once(process, 'warning');
  {
    await using client = createClient({ nodes: [node], timeoutMs: 1000 });
    const write = async (writer: number) => {
      for (let value = writer; ; value += 64) {
        await client.partition('orders').append(value);
        if (acknowledged.push(value) === 2000) void worker.terminate();
      }
    };
    await Promise.allSettled(Array.from({ length: 64 }, (_, writer) => write(writer)));
  }
  expect((await warned)[0]).toMatchObject({ code: 'MENDLOG_WORKER_DIED' });
  expect(log.warn).toHaveBeenCalledWith('the worker thread of the node died', expect.anything());
  await expect(node.service.health()).rejects.toThrow(/the worker thread of node node1 died/);
  expect((await fetch(`${app.url}/livez`)).status).toBe(503);
  await node.close();

  await using again = await createNode({ dataDir: folder.path, worker: true });
  await using client = createClient({ nodes: [again] });
  const stored = new Set<unknown>();
  for await (const { value } of client.partition('orders').scan()) stored.add(value);
  expect(acknowledged.length).toBeGreaterThanOrEqual(2000);
  expect(acknowledged.filter((value) => !stored.has(value))).toEqual([]);
});

test('worker: access control sees the address and encryption of the caller, not of the thread', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path, worker: true, secret, access: 'tokens' });
  const statusFrom = async (socketFields: object) => {
    using app = await mounted(node, (socket) => {
      for (const [name, value] of Object.entries(socketFields))
        Object.defineProperty(socket, name, { value });
    });
    return (await fetch(`${app.url}/api/partitions`)).status;
  };
  expect(await statusFrom({})).toBe(401);
  expect(await statusFrom({ remoteAddress: '192.0.2.1' })).toBe(403);
  expect(await statusFrom({ remoteAddress: '192.0.2.1', encrypted: true })).toBe(401);
});

test('worker: the handler passes on a chunked upload, and a 413 before the body has ended', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path, worker: true });
  using app = await mounted(node);
  const upload = request(`${app.url}/api/ingest/app`, { method: 'POST' });
  for (let i = 0; i < 40; i++) upload.write(`${'x'.repeat(100_000)}\n`);
  const [stored] = await once(upload.end(), 'response');
  expect(JSON.parse((await stored.toArray()).join(''))).toEqual({ records: 40, rejected: 0 });

  const large = request(`${app.url}/api/ingest/app`, { method: 'POST', headers: { 'content-length': 1e9 } });
  large.on('error', () => {}).write('x');
  const [refused] = await once(large, 'response');
  expect([refused.statusCode, refused.headers.connection]).toEqual([413, 'close']);
  large.destroy();
});

test('worker: a program run with --eval can start a worker node, and exits after close()', async () => {
  using folder = temporaryFolder();
  const program = `
    import { createNode } from '@mendlog/node';
    const node = await createNode({ dataDir: ${JSON.stringify(folder.path)}, worker: true });
    console.log((await node.service.health()).status);
    await node.close();`;
  const args = ['--max-old-space-size=512', '--input-type=module', '--eval', program];
  await using command = startCommand(process.execPath, args, { cwd: import.meta.dirname });
  expect(await command.ended).toMatchObject({ status: 0, stdout: 'UP\n', stderr: '' });
});

test.each(['log/data.mdb', 'log/lock.mdb'])(
  'worker: process.exit() does not abort during a backup that has created %s',
  async (file) => {
    using folder = temporaryFolder();
    const [dataDir, backup] = ['data', 'backup'].map((name) => JSON.stringify(join(folder.path, name)));
    const program = `
    import { existsSync } from 'node:fs';
    import { createNode } from '@mendlog/node';
    const node = await createNode({ dataDir: ${dataDir}, worker: true });
    for (let i = 0; i < 30; i++)
      await (await fetch(node.url + '/api/ingest/p', { method: 'POST', body: 'x'.repeat(900_000) })).text();
    void node.backup(${backup});
    const has = (name) => existsSync(${backup} + '/' + name);
    const endMs = Date.now() + 30_000;
    while (!has('${file}') && !has('manifest.json') && Date.now() < endMs);
    process.exit(has('log') ? 0 : 1);`;
    const args = ['--input-type=module', '--eval', program];
    await using command = startCommand(process.execPath, args, { cwd: import.meta.dirname });
    expect(await command.ended).toMatchObject({ status: 0, stdout: '', stderr: '' });
  },
);

test('worker: the handler serves HTTP/1.0 without a host, and ends the queued requests of a lost connection', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path, worker: true });
  using app = await mounted(node);
  const open = (text: string) => {
    const socket = connect(Number(new URL(app.url).port), '127.0.0.1');
    socket.write(text);
    return socket;
  };
  const ports = () => process.getActiveResourcesInfo().filter((name) => name === 'MessagePort').length;
  const before = ports();
  expect((await open('GET /logs/livez HTTP/1.0\r\n\r\n').toArray()).join('')).toMatch(/^HTTP\/1.1 200/);

  const input = encodeURIComponent(JSON.stringify({ partitionId: 'orders' }));
  const tails = open(
    `GET /logs/trpc/records.tail?input=${input} HTTP/1.1\r\nhost: localhost\r\n\r\n`.repeat(5),
  );
  await once(tails, 'data');
  await expect.poll(ports).toBeGreaterThanOrEqual(before + 5);
  tails.destroy();
  await expect.poll(ports, { timeout: 20_000 }).toBeLessThanOrEqual(before);
});

test('worker: a preloaded OpenTelemetry SDK exports the spans of the thread before it closes', async () => {
  using folder = temporaryFolder();
  const preload = join(folder.path, 'tracing.cjs');
  const manifest = JSON.stringify(join(import.meta.dirname, '../../packages/node/package.json'));
  writeFileSync(
    preload,
    `const load = require('node:module').createRequire(${manifest});
    const { TracerProvider, BatchSpanProcessor } = load('@opentelemetry/sdk-trace');
    const print = (spans, done) => {
      require('node:fs').writeSync(1, spans.map(({ name }) => name).join());
      done({ code: 0 });
    };
    const spanProcessors = [new BatchSpanProcessor({ exporter: { export: print }, scheduledDelayMillis: 600000 })];
    load('@opentelemetry/api').trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors }));`,
  );
  const program = `
    import { createNode } from '@mendlog/node';
    const node = await createNode({ dataDir: ${JSON.stringify(join(folder.path, 'data'))}, worker: true });
    const headers = { traceparent: '00-${'1'.repeat(32)}-${'2'.repeat(16)}-01' };
    await (await fetch(node.url + '/api/ingest/app', { method: 'POST', body: 'line', headers })).text();
    await node.close();`;
  const args = ['--require', preload, '--input-type=module', '--eval', program];
  await using command = startCommand(process.execPath, args, { cwd: import.meta.dirname });
  expect(await command.ended).toMatchObject({ status: 0, stdout: expect.stringContaining('records.ingest') });
});
