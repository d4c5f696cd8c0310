// records.tail, the standard tRPC subscription, on nodes and gateways.
import { createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import { type AppRouter, createGateway, type TailEvent } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { createTRPCClient, createWSClient, wsLink } from '@trpc/client';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';

function subscribe(url: string, input: { from?: 'start' | Date; query?: string; lastEventId?: string } = {}) {
  const socket = createWSClient({ url: `${url.replace('http', 'ws')}/trpc`, WebSocket: WebSocket as never });
  const events: { id: string; data: TailEvent }[] = [];
  const errors: unknown[] = [];
  createTRPCClient<AppRouter>({ links: [wsLink({ client: socket })] }).records.tail.subscribe(
    { partitionId: 'lines', ...input },
    { onData: (event) => events.push(event), onError: (error) => errors.push(error.data?.mendlog.code) },
  );
  const messages = () => events.flatMap(({ data }) => data.records.map(({ message }) => message));
  return {
    events,
    errors,
    begun: () => soon('the first event', () => events.length + errors.length, Boolean),
    until: (last: string) => soon(last, messages, (found) => found.includes(last)),
    [Symbol.asyncDispose]: () => socket.close(),
  };
}

const append = (cluster: BareCluster, ...values: number[]) =>
  cluster.withClient(async (client) => {
    for (const value of values) await client.partition('lines').append(value);
  });

test('a subscriber at a gateway misses nothing when the replica stops, and resumes at a node', async () => {
  await using cluster = await BareCluster.start();
  const nodes = Object.fromEntries(cluster.ids.map((id) => [id, cluster.urlOf(id)]));
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes });
  const [first = '', second = ''] = preferenceList('lines', cluster.ids, 3).primaries;
  await append(cluster, 0);
  await cluster.converged();
  await using tail = subscribe(gateway.urls[0] ?? '');
  await tail.begun();
  await append(cluster, 1);
  await tail.until('1');
  await cluster.stop(first);
  await append(cluster, 2, 3);
  expect([...new Set(await tail.until('3'))]).toEqual(['1', '2', '3']);
  await using resumed = subscribe(cluster.urlOf(second), { lastEventId: tail.events[0]?.id ?? '' });
  expect(await resumed.until('3')).toEqual(['1', '2', '3']);
});

test('a subscriber that started on an empty partition is notified of a gap when it resumes', async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  await using early = subscribe(url, { from: 'start' });
  await early.begun();
  const lastEventId = early.events[0]?.id ?? '';
  await append(cluster, 1, 2, 3);
  await cluster.withClient((client) => client.partition('lines').trim(2));
  await using late = subscribe(url, { from: 'start', lastEventId });
  await late.until('3');
  expect(late.events.flatMap(({ data }) => data.gaps)).toMatchObject([{ from: 1, to: 2 }]);
});

test('a subscriber is notified of a gap and of an invalid event ID', async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  await using early = subscribe(url);
  await early.begun();
  await append(cluster, 1, 2, 3);
  await cluster.withClient((client) => client.partition('lines').trim(2));
  await using late = subscribe(url, { lastEventId: early.events[0]?.id ?? '' });
  expect(await late.until('3')).toEqual(['3']);
  expect(late.events.flatMap(({ data }) => data.gaps)).toEqual([
    { partition: 'lines', cause: 'trim', from: 1, to: 2 },
  ]);
  await using invalid = subscribe(url, { lastEventId: 'nonsense' });
  await invalid.begun();
  expect(invalid.errors).toEqual(['BAD_REQUEST']);
});

test('a subscriber with a query receives only the matches, with their event times', async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  const values = [{ level: 50, time: '2020-01-02T03:04:05Z' }, { level: 30 }, { level: 60 }];
  await using tail = subscribe(url, { query: 'level:>=50' });
  await tail.begun();
  await cluster.withClient((client) => client.partition('lines').appendAll(values));
  await tail.until('{"level":60}');
  const records = tail.events.flatMap(({ data }) => data.records);
  expect(records.map(({ id, eventTimeMs }) => [id, eventTimeMs])).toEqual([
    [1, Date.UTC(2020, 0, 2, 3, 4, 5)],
    [3, records[1]?.timeMs],
  ]);
  await using invalid = subscribe(url, { query: '(level' });
  await invalid.begun();
  expect(invalid.errors).toEqual(['BAD_REQUEST']);
});

test("a subscriber's filter means what it does in a query, in the partition's format", async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  const lines = cluster.client('n1').partition('lines');
  await cluster.client('n1').ensurePartition('lines', { logFormat: { textFields: 'on' } });
  await using tail = subscribe(url, { query: 'level:>=warn OR tenant:=acme' });
  await tail.begun();
  await lines.appendAll([{ level: 'error' }, { level: 'info' }, { message: 'tenant=acme' }, { level: 60 }]);
  await tail.until('{"level":60}');
  expect(tail.events.flatMap(({ data }) => data.records).map(({ id }) => id)).toEqual([1, 3, 4]);
  for (const query of ['_time:5m', '* | limit 1']) {
    await using refused = subscribe(url, { query });
    await refused.begun();
    expect(refused.errors).toEqual(['BAD_REQUEST']);
  }
});

test('a process serves a bounded number of subscriptions, and frees those that end', async () => {
  await using cluster = await BareCluster.start(1, { tailsMax: 50 });
  const errorsOf = async (count: number) => {
    const socket = new WebSocket(`${cluster.urlOf('n1').replace('http', 'ws')}/trpc`);
    const outcomes: (string | undefined)[] = [];
    socket.on('message', (text) => {
      const { result, error } = JSON.parse(String(text));
      if (result?.type !== 'started' && result?.type !== 'stopped') outcomes.push(error?.data.mendlog.code);
    });
    await new Promise((resolve) => socket.once('open', resolve));
    const params = { path: 'records.tail', input: { partitionId: 'lines' } };
    for (let id = 1; id <= count; id++) socket.send(JSON.stringify({ id, method: 'subscription', params }));
    await soon(
      'all responses',
      () => outcomes.length,
      (length) => length >= count,
    );
    socket.terminate();
    return outcomes.filter((code) => code !== undefined);
  };
  expect(await errorsOf(52)).toEqual(['OVERLOADED', 'OVERLOADED']);
  await soon(
    'free slots',
    () => errorsOf(10),
    (errors) => errors.length === 0,
  );
});

test('server-sent events use the prefix of their token, and end when it is revoked', async () => {
  const secret = 'a secret for this test only';
  await using cluster = await BareCluster.start(1, { access: 'tokens', secret });
  await using owner = createClient({ nodes: [cluster.urlOf('n1')], secret });
  const { id, token } = await owner.createToken('reader', { read: ['*'], prefix: 'shop.' });
  const input = encodeURIComponent(JSON.stringify({ partitionId: 'lines', from: 'start' }));
  await owner.partition('lines').append('of another tenant');
  await owner.partition('shop.lines').append('before');
  const { body } = await fetch(`${cluster.urlOf('n1')}/trpc/records.tail?input=${input}`, {
    headers: { authorization: `Bearer ${token}` },
  });
  let text = '';
  let revoked: Promise<unknown> | undefined;
  for await (const chunk of body ?? []) {
    text += Buffer.from(chunk).toString();
    if (text.includes('before'))
      revoked ??= owner.revokeToken(id).then(() => owner.partition('shop.lines').append('after'));
  }
  await revoked;
  expect(text).toContain('UNAUTHORIZED');
  expect(text).not.toMatch(/after|another tenant/);
});

test('a subscriber that does not read pauses its subscription', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = createClient({ nodes: [cluster.urlOf('n1')] });
  const lines = client.partition('lines');
  const count = 64;
  for (let i = 0; i < count; i++) await lines.append('x'.repeat(500_000));
  const socket = new WebSocket(`${cluster.urlOf('n1').replace('http', 'ws')}/trpc`);
  await new Promise((resolve) => socket.once('open', resolve));
  socket.pause();
  socket.send(
    JSON.stringify({
      id: 1,
      method: 'subscription',
      params: { path: 'records.tail', input: { partitionId: 'lines', from: 'start' } },
    }),
  );
  // A subscription that did not wait would read the partition faster than this tail does.
  for await (const { id } of lines.tail({ from: 'start' })) if (id === count) break;
  await lines.trim(count - 1);
  const gaps: unknown[] = [];
  socket.on('message', (text) => gaps.push(...(JSON.parse(String(text)).result?.data?.data.gaps ?? [])));
  socket.resume();
  await soon('the trim to overtake the subscription', () => gaps.length, Boolean);
  socket.terminate();
});

test('a subscriber starts at a time, and keeps to it when it resumes from its first event', async () => {
  await using cluster = await BareCluster.start(1);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: cluster.urlOf('n1') } });
  await append(cluster, 1);
  const { timeMs = 0 } = (await cluster.client('n1').partition('lines').read(1)) ?? {};
  await expect.poll(Date.now).toBeGreaterThan(timeMs + 10);
  await append(cluster, 2);
  const from = new Date(timeMs + 1);
  for (const url of [cluster.urlOf('n1'), ...gateway.urls]) {
    await using tail = subscribe(url, { from });
    expect(await tail.until('2')).toEqual(['2']);
    await using resumed = subscribe(url, { from, lastEventId: tail.events[0]?.id ?? '' });
    expect(await resumed.until('2')).toEqual(['2']);
    await using invalid = subscribe(url, { from: new Date(Number.NaN) });
    await invalid.begun();
    expect(invalid.errors).toEqual(['BAD_REQUEST']);
  }
});
