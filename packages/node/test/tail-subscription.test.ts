// records.tail, the standard tRPC subscription, on nodes and gateways.
import { LIMITS, preferenceList } from '@mendlog/core';
import { type AppRouter, createGateway, type TailEvent } from '@mendlog/node';
import { createTRPCClient, createWSClient, wsLink } from '@trpc/client';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { eventually } from './eventually.js';
import { TestCluster } from './test-cluster.js';

function subscribe(url: string, input: { from?: 'start'; lastEventId?: string } = {}) {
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
    begun: () => eventually({ for: 'the first event' }, () => events.length + errors.length, Boolean),
    until: (last: string) => eventually({ for: last }, messages, (found) => found.includes(last)),
    [Symbol.asyncDispose]: () => socket.close(),
  };
}

const append = (cluster: TestCluster, ...values: number[]) =>
  cluster.withClient(async (client) => {
    for (const value of values) await client.partition('lines').append(value);
  });

test('a subscriber at a gateway misses nothing when the replica stops, and resumes at a node', async () => {
  await using cluster = await TestCluster.start();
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

test('a subscriber is told of a gap, and of an invalid event id', async () => {
  await using cluster = await TestCluster.start(1);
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

test('a process serves a bounded number of subscriptions, and frees those that end', async () => {
  await using cluster = await TestCluster.start(1);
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
    await eventually(
      { for: 'all responses' },
      () => outcomes.length,
      (length) => length >= count,
    );
    socket.terminate();
    return outcomes.filter((code) => code !== undefined);
  };
  expect(await errorsOf(LIMITS.jsonSubscriptionsMax + 2)).toEqual(['OVERLOADED', 'OVERLOADED']);
  await eventually(
    { for: 'free slots' },
    () => errorsOf(10),
    (errors) => errors.length === 0,
  );
});
