// Pages that tail: their cursors and schemas, how many a node serves, and how they spread over the nodes.
import { connect, createServer } from 'node:net';
import { createClient, type TailedRecord } from '@mendlog/browser';
import { LIMITS } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { expect, test } from 'vitest';
import { z } from 'zod';

const PATIENTLY = { timeout: 60_000 };

function pageAt(url: string) {
  const client = createClient({ url });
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

async function tailsAt(url: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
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
  const pages = LIMITS.connectionsMax + 76;
  using all = viewers(cluster.urlOf('n1'), { pages });
  await expect.poll(() => tailsAt(cluster.urlOf('n1')), PATIENTLY).toBe(pages);
  await cluster.withClient((client) => client.partition('scores').append('1:0'));
  await expect.poll(() => all.served.length, PATIENTLY).toBe(pages);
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
  let [turn, backends] = [0, 2];
  const balancer = createServer((front) => {
    const back = connect(Number(new URL(urls[turn++ % backends] ?? '').port), '127.0.0.1');
    for (const socket of [front, back]) socket.on('error', () => [front, back].map((one) => one.destroy()));
    front.pipe(back).pipe(front);
  });
  await using _closed = balancer;
  await new Promise<void>((resolve) => balancer.listen(0, '127.0.0.1', resolve));
  using all = viewers(`http://127.0.0.1:${Reflect.get(Object(balancer.address()), 'port')}`, { pages: 30 });
  await cluster.client('n1').partition('scores').append(1);
  await expect.poll(() => all.served.length, PATIENTLY).toBe(30);
  await cluster.start('n3');
  backends = 3;
  await expect.poll(() => tailsAt(urls[2] ?? ''), PATIENTLY).toBeGreaterThanOrEqual(7);
  await cluster.client('n1').partition('scores').append(2);
  await expect.poll(() => all.served, PATIENTLY).toEqual([...Array(30).fill(1), ...Array(30).fill(2)]);
  expect(all.errors).toEqual([]);
});
