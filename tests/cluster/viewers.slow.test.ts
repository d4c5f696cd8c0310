// Pages that tail: their cursors and schemas, how many a node serves, and how they spread over the nodes.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { createClient, type TailedRecord } from '@mendlog/browser';
import { LIMITS } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { startBalancer } from '@mendlog/test-support/balancer';
import { BareCluster, type Create } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { eventsAt } from '../../packages/browser/src/event-stream.ts';

const previous = await loadRelease(PREVIOUS_RELEASE);
const PATIENTLY = { timeout: 60_000 };

function pageAt(url: string, token?: string) {
  const client = createClient({ url, token });
  return Object.assign(client, { [Symbol.dispose]: client.close });
}

async function take<T>(tail: AsyncIterable<TailedRecord<T>>, count: number): Promise<TailedRecord<T>[]> {
  const records: TailedRecord<T>[] = [];
  for await (const record of tail) if (records.push(record) === count) break;
  return records;
}

/** Pages that each tail `scores`. Each is listed in `served` for every record. */
function viewers(url: string, { pages = 1, tailsEach = 1 }) {
  const clients = Array.from({ length: pages }, () => createClient({ url }));
  const [served, errors]: [unknown[], unknown[]] = [[], []];
  const follow = async (tail: AsyncIterable<TailedRecord>) => {
    for await (const { value } of tail) served.push(value);
  };
  for (const client of clients)
    for (let i = 0; i < tailsEach; i++)
      follow(client.partition('scores').tail({ from: 'start', everyMs: 100 })).catch((thrown) =>
        errors.push(thrown),
      );
  return { served, errors, [Symbol.dispose]: () => void clients.map((client) => client.close()) };
}

const portOf = (url: string) => Number(new URL(url).port);

async function tailsAt(url: string, headers = {}): Promise<number> {
  const text = await (await fetch(`${url}/metrics`, { headers })).text();
  return Number(/^mendlog_limit_used\{.*limit="tails".*\} (\d+)/m.exec(text)?.[1]);
}

test('viewers: a page resumes by a cursor or a version, and learns that a stream has expired', async () => {
  await using cluster = await BareCluster.start(1);
  using page = pageAt(cluster.urlOf('n1'));
  const chat = page.partition<number>('chat');
  for (const value of [1, 2, 3]) await chat.append(value);
  const [first] = await take(chat.tail({ from: 'start' }), 1);
  for (const from of [first?.cursor, first?.version])
    expect(await take(chat.tail({ from }), 2)).toMatchObject([{ value: 2 }, { value: 3, partition: 'chat' }]);
  await expect(take(page.partition('other').tail({ from: first?.cursor }), 1)).rejects.toMatchObject({
    code: 'BAD_REQUEST',
  });
  await cluster.client('n1').partition('chat').trim(3);
  const trimmed = await new Promise((onTrimmed) =>
    take(chat.tail({ from: 'start', onTrimmed }), 1).catch(() => {}),
  );
  expect(trimmed).toEqual({ head: 3, trimmedTo: 3 });
});

test('viewers: a page tails patterns, and resumes them by a cursor', async () => {
  await using cluster = await BareCluster.start(1);
  using page = pageAt(cluster.urlOf('n1'));
  const onBegin = () => {
    for (const name of ['other', 'job.a', 'job.b']) void page.partition(name).append(name);
  };
  const records = await take(page.tail('job.*', { schema: z.string(), onBegin }), 2);
  expect(records.map(({ partition, value }) => `${partition}=${value}`).sort()).toEqual([
    'job.a=job.a',
    'job.b=job.b',
  ]);
  await page.partition('job.c').append('later');
  for await (const { value } of page.tail('job.*', { from: records[1]?.cursor }))
    if (value === 'later') break;
});

test('viewers: a schema checks what a page writes and reads, as in Node.js', async () => {
  await using cluster = await BareCluster.start(1);
  using page = pageAt(cluster.urlOf('n1'));
  const schema = z.object({ item: z.string(), count: z.number().default(1) });
  const [orders, untyped] = [page.partition('orders@serial', { schema }), page.partition('orders@serial')];
  const inNode = cluster.client('n1').partition('orders@serial', { schema });
  const { message } = await inNode.append({ item: 1 } as never).catch((thrown) => thrown);
  await expect(orders.append({ item: 1 } as never)).rejects.toMatchObject({ code: 'BAD_REQUEST', message });
  const { version } = await untyped.append('no order');
  await orders.put('tea', { item: 'tea' });
  expect((await untyped.get('tea'))?.value).toEqual({ item: 'tea', count: 1 });
  const malformed = { code: 'MALFORMED', details: { version } };
  await expect(orders.read(version)).rejects.toMatchObject(malformed);
  await expect(Array.fromAsync(orders.scan())).rejects.toMatchObject(malformed);
  await expect(take(orders.tail({ from: 'start' }), 1)).rejects.toMatchObject(malformed);
  const skipped: unknown[] = [];
  const onUnreadable = (error: unknown) => void skipped.push(error);
  expect(await Array.fromAsync(orders.scan({ onUnreadable }))).toMatchObject([{ key: 'tea' }]);
  expect(await take(orders.tail({ from: 'start', onUnreadable }), 1)).toMatchObject([{ key: 'tea' }]);
  expect(skipped).toMatchObject([malformed, malformed]);
  await untyped.put('tea', { item: 'tea', note: 'green' });
  await expect(orders.modify('tea', () => ({ item: 'tea' }))).rejects.toThrow(/drops the stored field note/);
});

test('viewers: a node serves more sockets than binary connections, and still takes a client (pages=1,100)', async () => {
  await using cluster = await BareCluster.start(1);
  using stack = new DisposableStack();
  const groups: { served: unknown[] }[] = [];
  const served = () => groups.flatMap((group) => group.served).length;
  await cluster.withClient((client) => client.partition('scores').append('0:0'));
  // In groups, because the pages share the node's event loop, and would time out their own handshakes.
  while (50 * groups.length <= LIMITS.connectionsMax + 50) {
    groups.push(stack.use(viewers(cluster.urlOf('n1'), { pages: 50 })));
    await expect.poll(served, PATIENTLY).toBe(50 * groups.length);
  }
  expect(await tailsAt(cluster.urlOf('n1'))).toBe(1100);
  await cluster.withClient((client) => client.partition('scores').append('1:0'));
  await expect.poll(served, PATIENTLY).toBe(2 * 1100);
});

test('viewers: a node that is nearly full warns, and a full one refuses at once (tailsMax=600)', async () => {
  await using cluster = await BareCluster.start(1, { tailsMax: 600 });
  const url = cluster.urlOf('n1');
  const health = async () => (await fetch(`${url}/api/health`)).text();
  await cluster.client('n1').partition('scores').append('1:0');
  using most = viewers(url, { pages: 20, tailsEach: 25 });
  await expect.poll(() => most.served.length, PATIENTLY).toBe(500);
  expect(await tailsAt(url)).toBe(500);
  await expect.poll(health, PATIENTLY).toMatch(/500 tails.*near its limit of 600/);
  using more = viewers(url, { tailsEach: 101 });
  await soon('a refusal', () => more.errors.length, Boolean);
  expect(more.errors).toMatchObject([{ code: 'OVERLOADED', details: { limit: 'tails', max: 600 } }]);
  await expect.poll(health, PATIENTLY).toMatch(/DEGRADED.*tailsMax/);
});

test('viewers: they spread again when a node returns behind a load balancer that takes turns (pages=30)', async () => {
  await using cluster = await BareCluster.start();
  const urls = cluster.ids.map((id) => cluster.urlOf(id));
  await cluster.stop('n3');
  let backends = 2;
  using balancer = await startBalancer(() => urls.slice(0, backends).map(portOf));
  using all = viewers(balancer.url, { pages: 30 });
  await cluster.client('n1').partition('scores').append(1);
  await expect.poll(() => all.served.length, PATIENTLY).toBe(30);
  await cluster.start('n3');
  backends = 3;
  await expect.poll(() => tailsAt(urls[2] ?? ''), PATIENTLY).toBeGreaterThanOrEqual(7);
  await cluster.client('n1').partition('scores').append(2);
  await expect.poll(() => all.served, PATIENTLY).toEqual([...Array(30).fill(1), ...Array(30).fill(2)]);
  expect(all.errors).toEqual([]);
});

test('viewers: a page whose node was down returns from an event stream to a WebSocket', async () => {
  await using cluster = await BareCluster.start(1);
  const scores = cluster.client('n1').partition('scores');
  await scores.append(1);
  const [opened, sockets] = [new Set<unknown>(), 'undici:websocket:open'];
  const onOpen = (event: unknown) => void opened.add(event);
  subscribe(sockets, onOpen);
  using _unsubscribed = { [Symbol.dispose]: () => void unsubscribe(sockets, onOpen) };
  const closedPort = await freeBasePort();
  let connections = 0;
  using balancer = await startBalancer(() => [
    connections++ === 0 ? closedPort : portOf(cluster.urlOf('n1')),
  ]);
  using page = viewers(balancer.url, {});
  await expect.poll(() => page.served, PATIENTLY).toEqual([1]);
  expect(opened.size).toBe(0);
  await expect.poll(() => opened.size, PATIENTLY).toBe(1);
  await scores.append(2);
  await expect.poll(() => page.served, PATIENTLY).toEqual([1, 2]);
});

test("viewers: a page's idle tails end when its token is revoked, and those of other tokens go on", async () => {
  const secret = 'the secret of this test';
  await using cluster = await BareCluster.start(1, { secret });
  const owner = cluster.client('n1', { secret });
  const [revoked, kept] = await Promise.all(
    ['a', 'b'].map((name) => owner.createToken(name, { read: ['*'] })),
  );
  using page = pageAt(cluster.urlOf('n1'), revoked?.token);
  using other = pageAt(cluster.urlOf('n1'), kept?.token);
  const tails = [page.partition('scores').tail(), page.tail('sc*'), other.partition('scores').tail()];
  const [one, pattern, third] = tails.map((tail) => take(tail, 1).catch((thrown) => thrown));
  const headers = { authorization: `Bearer ${(await owner.createToken('c', { observe: true })).token}` };
  await expect.poll(() => tailsAt(cluster.urlOf('n1'), headers), PATIENTLY).toBe(3);
  await owner.revokeToken(revoked?.id ?? '');
  expect([await one, await pattern]).toMatchObject([{ code: 'UNAUTHORIZED' }, { code: 'UNAUTHORIZED' }]);
  await owner.partition('scores').append(1);
  expect(await third).toMatchObject([{ value: 1 }]);
});

test('viewers: a page that moves between nodes of both releases during an upgrade misses nothing', async () => {
  let create: Create = previous.createNode;
  await using cluster = await BareCluster.start(3, {}, (options) => create(options));
  create = createNode;
  let serving = 'n1';
  using balancer = await startBalancer(() => [portOf(cluster.urlOf(serving))]);
  using page = viewers(balancer.url, {});
  const written: number[] = [];
  async function expectServedBy(id: string): Promise<void> {
    serving = id;
    balancer.dropAll();
    await cluster.allSeen();
    await cluster.withClient((client) => client.partition('scores').append(written.push(written.length + 1)));
    await expect.poll(() => [page.errors, page.served], PATIENTLY).toEqual([[], written]);
  }
  await expectServedBy('n1');
  for (const id of ['n1', 'n2']) {
    await cluster.stop(id);
    await cluster.start(id);
  }
  for (const id of ['n1', 'n3', 'n2']) await expectServedBy(id);
});

test('viewers: the more event streams a node has, the less often it pings a new one (streams=400)', async () => {
  await using cluster = await BareCluster.start(1);
  const address = `${cluster.urlOf('n1')}/trpc/records.tail?input={"partitionId":"scores"}`;
  await using open = new AsyncDisposableStack();
  const announced: number[] = [];
  for (let i = 0; i < 400; i++) {
    const { body } = await fetch(address);
    const chunks = open.use((body as ReadableStream).pipeThrough(new TextDecoderStream()).values());
    let text = '';
    while (!text.includes('}')) text += (await chunks.next()).value;
    announced.push(Number(/"reconnectAfterInactivityMs":(\d+)/.exec(text)?.[1]));
  }
  expect([announced[0], announced[199], announced[399]]).toEqual([15_000, 15_000, 20_000]);
});

test('viewers: a page gives up a silent event stream after the announced time', {
  timeout: 10_000,
}, async () => {
  await using server = createServer((_, response) =>
    response.write('event: connected\ndata: {"reconnectAfterInactivityMs":50}\n\n'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const events = eventsAt(`http://127.0.0.1:${port}`, {}, new AbortController().signal);
  await expect(events.next()).rejects.toMatchObject({ code: 'CONNECTION_LOST' });
});

test('viewers: event streams that wait behind another on their connection end with it', async () => {
  await using cluster = await BareCluster.start(1);
  const { host, port } = new URL(cluster.urlOf('n1'));
  const used = async () => {
    const metrics = await (await fetch(`${cluster.urlOf('n1')}/metrics`)).text();
    return ['tails', 'openFiles'].map((limit) =>
      Number(new RegExp(`_used\\{limit="${limit}",node="n1"\\} (\\d+)`).exec(metrics)?.[1]),
    );
  };
  const socket = connect(Number(port), '127.0.0.1').resume();
  const input = encodeURIComponent('{"partitionId":"scores"}');
  socket.write(`GET /trpc/records.tail?input=${input} HTTP/1.1\r\nhost: ${host}\r\n\r\n`.repeat(3));
  await expect.poll(used, PATIENTLY).toEqual([3, 3]);
  socket.destroy();
  await expect.poll(used, PATIENTLY).toEqual([0, 0]);
});
