// A node and a gateway with a heap of 256 MiB survive every call, made many times at once over each API.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createClient } from '@mendlog/client';
import { soon } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { jsonCalls } from '../../../src/process/all-calls.ts';

const ENTRY = new URL('../../../src/index.ts', import.meta.url).href;
const folder = temporaryFolder();
const children: ChildProcess[] = [];
const urls = { node: '', gateway: '' };

/** One character beyond Latin-1 doubles a string in memory. */
const WIDE = `€${'x'.repeat(1_000_000)}`;
const times = <Item>(length: number, create: (i: number) => Item) =>
  Array.from({ length }, (_, i) => create(i));

/** Inputs with the largest responses. Any other query is called without one. */
const INPUTS: Readonly<Record<string, readonly unknown[]>> = {
  'records.scan': [{ partitionId: 'wide' }, { partitionId: 'escaped', consistency: 'ONE' }],
  'records.read': [{ partitionId: 'wide', id: '1' }],
  'records.get': [{ partitionId: 'wide', key: 'k' }],
  'partitions.list': [{ limit: 1000 }],
  'partitions.get': [{ partitionId: 'wide' }],
};
const QUERIES = Object.entries(jsonCalls).flatMap(([subject, calls]) =>
  Object.entries<{ readonly declared: { readonly type: string } }>(calls)
    .filter(([, { declared }]) => declared.type === 'query')
    .flatMap(([name]) =>
      (INPUTS[`${subject}.${name}`] ?? [undefined]).map((input) => ({ path: `${subject}.${name}`, input })),
    ),
);

async function start(create: string, options: object): Promise<string> {
  const script = `const it = await (await import('${ENTRY}')).${create}(${JSON.stringify(options)});
    console.log(it.url ?? it.urls[0]);
    process.stdin.on('end', process.exit).resume();`;
  const child = spawn(process.execPath, ['--max-old-space-size=256', '--input-type=module', '-e', script], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  children.push(child);
  return String((await once(child.stdout, 'data'))[0]).trim();
}

beforeAll(async () => {
  // These tests are about memory. The default timeouts would make them depend on the machine's speed.
  const timeouts = { writeTimeoutMs: 30_000, readTimeoutMs: 30_000 };
  urls.node = await start('createNode', { dataDir: folder.path, ...timeouts });
  urls.gateway = await start('createGateway', {
    listen: ['127.0.0.1:0'],
    nodes: { node1: urls.node },
    suspectAfterMs: 10_000,
    deadAfterMs: 30_000,
  });
  await using client = createClient({ nodes: [urls.node] });
  await client.partition('wide').append(WIDE);
  await client.partition('wide').put('k', WIDE);
  // JSON takes six characters for a control one.
  const body = JSON.stringify({
    partitionId: 'escaped',
    messageBase64: Buffer.alloc(1_000_000).toString('base64'),
  });
  for (let i = 0; i < 3; i++) await fetch(`${urls.node}/api/write`, { method: 'POST', body });
  await Promise.all(
    Array.from({ length: 1000 }, (_, i) => client.partition(`${i}`.padEnd(200, 'p')).append(1)),
  );
});

afterAll(async () => {
  const running = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  folder[Symbol.dispose]();
});

/** Sends the calls in one message, and returns the error codes and `OK`. */
async function overSocket(url: string, method: string, calls: readonly object[]): Promise<Set<string>> {
  const socket = new WebSocket(`${url}/trpc`);
  await once(socket, 'open');
  const outcomes: string[] = [];
  socket.on('message', (bytes: Buffer) => {
    const isResult = bytes.subarray(0, 30).includes('"result"');
    outcomes.push(isResult ? 'OK' : JSON.parse(String(bytes)).error.data.mendlog.code);
    if (outcomes.length === calls.length) socket.close();
  });
  socket.send(JSON.stringify(calls.map((params, id) => ({ id, method, params }))));
  await once(socket, 'close');
  expect(outcomes).toHaveLength(calls.length);
  return new Set(outcomes);
}

describe.each(['node', 'gateway'] as const)('small heap (%s)', (kind) => {
  const expectAlive = async () => expect((await fetch(`${urls[kind]}/livez`)).status).toBe(200);

  test.each(QUERIES)(
    'small heap: the process survives many $path calls in a batch and on a WebSocket',
    async (call) => {
      const count = call.input === undefined ? 10 : 50;
      const inputs = JSON.stringify({ ...Array(count).fill(call.input) });
      const target = `/trpc/${Array(count).fill(call.path)}?batch=1&input=${encodeURIComponent(inputs)}`;
      const batch = await (await fetch(urls[kind] + target)).json();
      expect(batch).toHaveLength(count);
      // On a busy machine, the gateway may have given up on the node for a moment.
      await expect
        .poll(async () => (await fetch(`${urls[kind]}/readyz`)).status, { timeout: 15_000 })
        .toBe(200);
      const outcomes = await overSocket(urls[kind], 'query', Array(3 * count).fill(call));
      if (call.input !== undefined) expect(outcomes).toContain('OK');
      expect(outcomes).not.toContain('INTERNAL');
      await expectAlive();
    },
  );

  test('small heap: invalid values are not reported individually', async () => {
    const call = (count: number) => ({
      path: 'records.appendMany',
      input: { partitionId: 'a', messages: Array(count).fill(1) },
    });
    for (const calls of [[call(1_000_000)], Array(60).fill(call(4000))])
      expect(await overSocket(urls[kind], 'mutation', calls)).toEqual(new Set(['BAD_REQUEST']));
    await expectAlive();
  });

  test('small heap: valid writes beyond the heap are rejected', async () => {
    const many = { path: 'records.appendMany', input: { partitionId: 'a', messages: Array(4096).fill('') } };
    const large = { path: 'records.append', input: { partitionId: 'a', message: WIDE } };
    const post = async (path: string, text: string) => {
      // A stream has no declared length.
      const body = new Blob([text]).stream();
      const headers = { 'content-type': 'application/json' };
      const init = { method: 'POST', headers, body, duplex: 'half' } as const;
      const response = await fetch(urls[kind] + path, init);
      await response.arrayBuffer();
      return response.status;
    };
    const outcomes = await Promise.all(
      times(3, () =>
        overSocket(
          urls[kind],
          'mutation',
          times(150, () => many),
        ),
      ),
    );
    expect(new Set(outcomes.flatMap((one) => [...one]))).toEqual(new Set(['OK', 'OVERLOADED']));
    const text = JSON.stringify(large.input);
    const statuses = await Promise.all(times(160, () => post('/trpc/records.append', text)));
    expect(statuses.filter((status) => status !== 200 && status !== 503)).toEqual([]);
    expect(await overSocket(urls[kind], 'mutation', [large])).toEqual(new Set(['OK']));
  });

  test('small heap: active tails receive every record while other tails are stalled', async () => {
    const partitionId = `tailed-${kind}`;
    await using client = createClient({ nodes: [urls.node] });
    const params = { path: 'records.tail', input: { partitionId, from: 'start' } };
    const subscribe = async (count: number) => {
      const socket = new WebSocket(`${urls[kind]}/trpc`);
      await once(socket, 'open');
      socket.send(JSON.stringify(times(count, (id) => ({ id, method: 'subscription', params }))));
      return socket;
    };
    await client.partition(partitionId).append('first');
    await client.partition(partitionId).append(WIDE);
    const stalled = await subscribe(150);
    stalled.pause();
    const reading = await subscribe(8);
    const received = times(8, (): number[] => []);
    reading.on('message', (bytes: Buffer) => {
      const { id, result } = JSON.parse(String(bytes));
      for (const record of result.data?.data.records ?? []) received[id]?.push(record.id);
    });
    await client.partition(partitionId).append('last');
    await expect.poll(() => received, { timeout: 30_000 }).toEqual(times(8, () => [1, 2, 3]));
    for (const socket of [stalled, reading]) socket.terminate();
    await expectAlive();
  });

  test('small heap: the process survives clients that do not read their responses', async () => {
    const scan = `${urls[kind]}/api/scan/wide`;
    const request = 'GET /api/scan/wide HTTP/1.1\r\nHost: localhost\r\n\r\n';
    const sockets = Array.from({ length: 12 }, () =>
      connect(Number(new URL(scan).port), '127.0.0.1').on('error', () => {}),
    );
    const served = sockets.map(
      (socket) => new Promise((resolve) => socket.on('readable', () => resolve(0)).on('close', resolve)),
    );
    const batch = `/trpc/${Array(10).fill('records.scan')}?batch=1&input=${encodeURIComponent(JSON.stringify({ ...Array(10).fill({ partitionId: 'wide' }) }))}`;
    for (const [i, socket] of sockets.entries())
      socket.write(i < 6 ? request.replace('/api/scan/wide', batch) : request.repeat(20));
    const status = async () => {
      const response = await fetch(scan);
      await response.arrayBuffer();
      return response.status;
    };
    await soon('a rejection', status, (seen) => seen === 503);
    // Connections that it has not accepted yet would keep the node busy during the next test.
    await Promise.all(served);
    for (const socket of sockets) socket.destroy();
    await soon('a page', status, (seen) => seen === 200);
  });
});
