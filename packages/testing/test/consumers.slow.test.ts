// Consumers and key listings on real nodes.

import {
  bytesCodec,
  type ConsumedRecord,
  type ConsumeOptions,
  type CreateTokenOptions,
  createClient,
  type EntriesOptions,
  type Partition,
  type TailGap,
  textCodec,
} from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import type { Health } from '@mendlog/node';
import { allValues } from '@mendlog/test-support/collect';
import { eventually } from '@mendlog/test-support/eventually';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => from + i);

/** Starts a consumer that collects values. */
function collect(
  partition: Partition<unknown>,
  name: string,
  options: ConsumeOptions = {},
  handle = (_: ConsumedRecord<unknown>[]) => {},
) {
  const stopping = new AbortController();
  const values: unknown[] = [];
  const errors: unknown[] = [];
  const state = { isActive: false };
  const ended = partition.consume(
    name,
    async (records, { markHandled }) => {
      await handle(records);
      values.push(...records.map(({ value, deleted }) => (deleted ? 'deleted' : value)));
      markHandled(records);
    },
    {
      signal: stopping.signal,
      onError: (error) => errors.push(error),
      onActive: (isActive) => Object.assign(state, { isActive }),
      ...options,
    },
  );
  ended.catch(() => {});
  const stop = () => {
    stopping.abort();
    return ended;
  };
  return {
    values,
    errors,
    state,
    ended,
    stop,
    until: (count: number) => eventually(`${count} records`, () => values.length >= count),
  };
}

test('entries: each key appears once and in order, while it is rewritten and a replica is behind', async () => {
  await using cluster = await startCluster();
  const accounts = cluster.client.partition('accounts');
  const keys = numbers(0, 2100).map((i) => `user${i}`);
  await accounts.putMany([
    ['use', 0],
    ['v', 0],
    ['user\u{1F600}', 0],
    ['user\uFFFD', 0],
    ['usergone', 0],
  ]);
  await accounts.append('no key');
  await cluster.kill('node1');
  await accounts.putMany(keys.map((key) => [key, 0]));
  await accounts.delete('usergone');
  await cluster.restart('node1');
  await cluster.kill('node2');
  const listed: string[] = [];
  const puts: Promise<unknown>[] = [];
  for await (const { key } of accounts.entries({ prefix: 'user' })) {
    listed.push(key);
    puts.push(accounts.put(key, 1), accounts.put(keys[listed.length % keys.length] ?? '', 2));
  }
  await Promise.all(puts);
  expect(listed).toEqual([...keys.sort(), 'user\uFFFD', 'user\u{1F600}']);

  const page = await (await fetch(`${cluster.urls[0]}/api/keys/accounts?after=use&limit=2`)).json();
  expect(page).toMatchObject({ records: [{ key: 'user0' }, { key: 'user1' }], next: 'user1' });
  await expect(accounts.entries({ consistency: 'ALL' }).next()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
  });
});

test('entries: large values span pages, and deleted and trimmed keys do not count toward a limit', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const files = cluster.client.partition('files', { codec: textCodec });
  const { id } = await files.put('a', 'trimmed');
  await Promise.all(numbers(10, 40).map((i) => files.delete(`b${i}`)));
  for (const i of numbers(10, 20)) await files.put(`c${i}`, 'x'.repeat(900_000));
  await files.trim(id);
  const keysOf = async (options: EntriesOptions) => {
    const keys: string[] = [];
    for await (const { key } of files.entries(options)) keys.push(key);
    return keys;
  };
  expect(await keysOf({})).toEqual(numbers(10, 20).map((i) => `c${i}`));
  expect(await keysOf({ limit: 2 })).toEqual(['c10', 'c11']);
  expect(await keysOf({ prefix: 'c11', after: 'a' })).toEqual(['c11']);
  await expect(keysOf({ prefix: 'x'.repeat(1025) })).rejects.toMatchObject({ code: 'BAD_REQUEST' });
});

test('entries: passing a prefix instead of an options object is rejected', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const entries = cluster.client.partition('settings').entries('ui.' as EntriesOptions);
  await expect(entries.next()).rejects.toThrow('such as { prefix }');
});

test('consume: nothing repeats after a clean stop, and lag, reset and removal work', async () => {
  await using cluster = await startCluster();
  const { client } = cluster;
  const orders = client.partition('orders');
  await orders.appendAll(numbers(0, 50));
  let batches = 0;
  const first = collect(orders, 'billing', { batchRecordsMax: 7 }, () => {
    if (++batches === 3) void first.stop();
  });
  await first.ended;
  expect(first.values).toEqual(numbers(0, 21));
  expect(await client.consumers.list()).toEqual([
    { partition: 'orders', name: 'billing', isActive: false, position: 21, lag: 29 },
  ]);
  const metrics = await Promise.all(cluster.urls.map(async (url) => (await fetch(`${url}/metrics`)).text()));
  expect(metrics.join('').match(/^mendlog_consumer_lag_records\{.*$/gm)).toEqual([
    expect.stringMatching(/partition="orders",consumer="billing".* 29$/),
  ]);

  await orders.delete('key');
  const second = collect(orders, 'billing');
  await second.until(30);
  expect(second.values).toEqual([...numbers(21, 50), 'deleted']);
  await expect(client.consumers.remove('orders', 'billing')).rejects.toThrow('is active');
  await client.consumers.reset('orders', 'billing', { to: 'start' });
  await second.until(81);
  await second.stop();

  await orders.append('skipped');
  expect(await client.consumers.reset('orders', 'billing', { to: 'end' })).toMatchObject({ lag: 0 });
  await orders.append('next');
  const third = collect(orders, 'billing');
  await third.until(1);
  await third.stop();
  expect(third.values).toEqual(['next']);

  await client.consumers.remove('orders', 'billing');
  expect(await client.consumers.list()).toEqual([]);
  await expect(client.consumers.remove('orders', 'billing')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  for await (const { name } of client.partitions()) expect(name).toBe('orders');
});

test('consume: onCaughtUp follows the commit of the backlog, also if the last replica is isolated or dead', async () => {
  await using cluster = await startCluster();
  const orders = cluster.client.partition('orders');
  const drain = async () => {
    const options = { batchRecordsMax: 7, batchWaitMs: 3_600_000 };
    const consumer = collect(orders, 'billing', { ...options, onCaughtUp: () => void consumer.stop() });
    await consumer.ended;
    return consumer.values;
  };
  expect(await drain()).toEqual([]);
  await orders.appendAll(numbers(0, 20), { consistency: 'ALL' });
  expect(await drain()).toEqual(numbers(0, 20));
  expect(await drain()).toEqual([]);

  const [first = '', second = ''] = (await orders.details())?.primaries ?? [];
  await cluster.isolate(first);
  await orders.append('isolated');
  expect(await drain()).toContain('isolated');
  await cluster.rejoin(first);
  await cluster.untilHealed();
  await cluster.kill(second);
  await orders.append('dead');
  expect(await drain()).toContain('dead');
});

test('reset: uses the end of the partition, not the end of a lagging replica', async () => {
  await using cluster = await startCluster({ reconciliation: { intervalMs: 0 } });
  const { client } = cluster;
  const orders = client.partition('orders');
  await orders.append('first', { consistency: 'ALL' });
  // One of them would serve the reset.
  for (const { id } of cluster.nodes) {
    const others = cluster.nodes.filter((node) => node.id !== id);
    const post = (path: string, body = {}, nodes = others) =>
      Promise.all(
        nodes.map(async ({ url }) =>
          (await fetch(`${url}/api/${path}`, { method: 'POST', body: JSON.stringify(body) })).json(),
        ),
      );
    await post('coordinator/pause');
    await cluster.isolate(id);
    await post('write', { partitionId: 'orders', message: '"skipped"' }, others.slice(0, 1));
    expect(await post('hints/drop', { fraction: 1 })).toHaveProperty('0.dropped');
    await cluster.rejoin(id);
    expect(await client.consumers.reset('orders', 'billing', { to: 'end' })).toMatchObject({ lag: 0 });
    await post('coordinator/resume');
    await cluster.untilHealed();
    await orders.append('next');
    const consumer = collect(orders, 'billing');
    await eventually('the next record', () => consumer.values.includes('next'));
    await consumer.stop();
    expect(consumer.values).toEqual(['next']);
  }
});

test('reset: skips an isolated node, and needs a majority of the replicas', async () => {
  await using cluster = await startCluster();
  const { client } = cluster;
  await client.createPartition('orders', { replicationFactor: 2 });
  for (const { id } of cluster.nodes) {
    await cluster.isolate(id);
    // A new client has no open circuit breakers.
    await using fresh = createClient({ nodes: cluster.urls });
    await fresh.consumers.reset('orders', 'billing', { to: 'start' });
    await fresh.consumers.remove('orders', 'billing');
    await cluster.rejoin(id);
  }
  await cluster.kill((await client.partition('orders').details())?.primaries[0] ?? '');
  await using fresh = createClient({ nodes: cluster.urls });
  await expect(fresh.consumers.reset('orders', 'billing', { to: 'end' })).rejects.toMatchObject({
    code: 'UNAVAILABLE',
  });
});

test('consume: only one process is active, and another takes over after that process and a node crash', async () => {
  await using cluster = await startCluster();
  const orders = cluster.client.partition('orders');
  const doomed = createClient({ nodes: cluster.urls });
  const active = collect(doomed.partition('orders'), 'billing');
  await eventually('the first to be active', () => active.state.isActive);
  const standby = collect(orders, 'billing');
  await orders.appendAll(numbers(0, 10));
  await eventually('the commit', async () => (await cluster.client.consumers.list())[0]?.position === 10);
  expect(standby.state.isActive).toBe(false);

  poolOf(doomed).close();
  await expect(active.ended).rejects.toMatchObject({ code: 'CLOSED' });
  await orders.appendAll(numbers(10, 20));
  await standby.until(10);
  expect(standby.values).toEqual(numbers(10, 20));

  await cluster.kill((await orders.details())?.primaries[0] ?? '');
  await orders.append('last');
  await eventually('the last record', () => standby.values.includes('last'));
  await standby.stop();
});

test('consume: a handler is retried, and only the records that keep failing become dead letters', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const orders = client.partition('orders');
  await orders.appendAll([1, 'poison', 3]);
  await client.partition('orders', { codec: textCodec }).put('k', 'not JSON');
  const refuse = (records: ConsumedRecord<unknown>[]) => {
    if (records.some(({ value }) => value === 'poison')) throw new Error('refused');
  };

  await expect(collect(orders, 'strict').ended).rejects.toMatchObject({ code: 'MALFORMED' });
  const limited = collect(orders, 'limited', { attemptsMax: 2, onUnreadable() {} }, refuse);
  await expect(limited.ended).rejects.toThrow('refused');
  expect(limited.errors).toHaveLength(2);

  const lenient = collect(orders, 'lenient', { attemptsMax: 2, deadLetter: 'dead' }, refuse);
  await eventually('the commit', async () => (await client.consumers.list())[0]?.lag === 0);
  await lenient.stop();
  expect(lenient.values).toEqual([1, 3]);
  const dead: string[] = [];
  for await (const { key, value } of client.partition('dead', { codec: textCodec }).entries())
    dead.push(`${key.replace(/-\w{13}/, '')} ${value}`);
  expect(dead).toEqual(['orders/lenient/2 "poison"', 'orders/lenient/4/k not JSON']);
  expect(await client.consumers.list()).toMatchObject([{ lag: 0 }, { name: 'limited', lag: 4 }, { lag: 4 }]);

  for (const [name, options] of [
    ['a/b', {}],
    ['ok', { deadLetter: 'orders' }],
    ['ok', { deadLetter: true as never }],
    ['ok', { batchRecordsMax: 0 }],
  ] as const)
    await expect(orders.consume(name, () => {}, options)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  await Promise.all(numbers(3, 100).map((i) => client.consumers.reset('orders', `c${i}`, { to: 'start' })));
  await expect(collect(orders, 'one-more').ended).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await client.consumers.remove('orders', 'c3');
  const admitted = collect(orders, 'one-more', { onUnreadable() {} });
  await admitted.until(3);
  await admitted.stop();
  expect(admitted.values).toEqual([1, 'poison', 3]);
});

test('consumers: in a cluster at its limit, removing one makes space for another', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { consumers } = cluster.client;
  for (const kind of ['consumer', 'progress'])
    await cluster.client
      .partition('__mendlog.consumers')
      .putMany(numbers(0, 10_000).map((i) => [`${kind}/p${i}/c`, { generation: 'g', position: 0 }]));
  const create = () => consumers.reset('orders', 'billing', { to: 'start' });
  await expect(create()).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await consumers.remove('p0', 'c');
  expect(await create()).toMatchObject({ name: 'billing' });
});

test('consumers: a tenant can see and reset only its own consumers, and cannot access their internal storage', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const owner = cluster.client;
  const as = async (grants: CreateTokenOptions) =>
    createClient({ nodes: cluster.urls, token: (await owner.createToken('t', grants)).token });
  await using tenant = await as({ prefix: 't1.', read: ['orders'] });
  await using anyName = await as({ read: ['*'], put: ['*'] });
  for (const name of ['a', 't1.orders', 't1.secret', 't2.orders']) {
    await owner.partition(name).append(name);
    await owner.consumers.reset(name, 'other', { to: 'start' });
  }
  for (const expected of [['t1.orders'], ['again']]) {
    const consumer = collect(tenant.partition('orders'), 'billing');
    await consumer.until(1);
    await consumer.stop();
    expect(consumer.values).toEqual(expected);
    await owner.partition('t1.orders').append('again');
  }
  expect(await tenant.consumers.list()).toMatchObject([
    { partition: 'orders', name: 'billing' },
    { partition: 'orders', name: 'other' },
  ]);
  for (const refused of [
    () => collect(tenant.partition('secret'), 'billing').ended,
    () => tenant.consumers.list({ partition: 'secret' }),
    () => tenant.consumers.reset('orders', 'billing', { to: 'end' }),
    () => tenant.consumers.remove('orders', 'billing'),
    () => anyName.partition('__mendlog.consumers').put('x', 1),
    () => anyName.partition('__mendlog.consumers').entries().next(),
  ])
    await expect(refused()).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('waitFor: a purge stops at the position of a lagging consumer', async () => {
  await using cluster = await startCluster({ nodes: 1, tombstones: { purgeIntervalMs: 100 } });
  const keys = cluster.client.partition('keys');
  await cluster.client.createPartition('keys', { waitFor: 'archive' });
  await Promise.all(numbers(0, 10).map((i) => keys.delete(`k${i}`)));
  const consumer = collect(keys, 'archive', { batchRecordsMax: 4 }, () => void consumer.stop());
  await consumer.ended;
  const left = await eventually(
    'a purge',
    () => keys.details(),
    (details) => Number(details?.records) <= 10 - consumer.values.length,
  );
  expect(left?.records).toBe(10 - consumer.values.length);
});

test('waitFor: health warns while a replica that is down holds retention back', async () => {
  await using cluster = await startCluster({ retention: { intervalMs: 50 } });
  const logs = cluster.client.partition('logs');
  await cluster.client.createPartition('logs', { retention: { maxRecords: 5 }, waitFor: 'archive' });
  await cluster.kill('node3');
  await logs.appendAll(numbers(0, 20));
  const consumer = collect(logs, 'archive');
  await eventually('the commit', async () => (await cluster.client.consumers.list())[0]?.lag === 0);
  await eventually('the warning', async () =>
    (await (await fetch(`${cluster.urls[0]}/api/health`)).text()).includes('heldBack'),
  );
  expect(await logs.details()).toMatchObject({ trimmedTo: 0 });
  await cluster.restart('node3');
  await eventually('the trim', async () => (await logs.details())?.records === 5);
  await consumer.stop();
});

test('waitFor: retention stops at the position of the consumer, and health reports it', async () => {
  await using cluster = await startCluster({ retention: { intervalMs: 50 } });
  const { client } = cluster;
  const logs = client.partition('logs');
  await client.createPartition('logs', { retention: { maxRecords: 5 }, waitFor: 'archive' });
  await logs.appendAll(numbers(0, 3000));
  const heldBack = async () =>
    (await (await fetch(`${cluster.urls[0]}/api/health`)).json()).nodes.flatMap(
      (node: Health['nodes'][number]) => node.heldBack?.first ?? [],
    );
  const trimmedTo = async () => (await logs.details())?.trimmedTo;
  await eventually('the warning', async () => (await heldBack()).length > 0);
  expect(await heldBack()).toEqual([{ partitionId: 'logs', consumer: 'archive' }]);
  expect(await logs.details()).toMatchObject({ trimmedTo: 0, waitFor: 'archive' });

  const gaps: TailGap[] = [];
  const first = collect(
    logs,
    'archive',
    { batchRecordsMax: 600, onGap: (gap) => gaps.push(gap) },
    () => void first.stop(),
  );
  await first.ended;
  await eventually('a trim up to the cursor', async () => (await trimmedTo()) === first.values.length);

  const second = collect(logs, 'archive', { onGap: (gap) => gaps.push(gap) });
  await eventually('the whole trim', async () => (await trimmedTo()) === 2995);
  await eventually('the end of the warning', async () => (await heldBack()).length === 0);
  await second.stop();
  expect([...first.values, ...second.values]).toEqual(numbers(0, 3000));
  expect(gaps).toEqual([]);
});

test('consume: changes that a failed handler made to a record affect neither retries nor dead letters', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const blobs = cluster.client.partition('blobs', { codec: bytesCodec });
  await blobs.appendAll([Buffer.from('ab'), Buffer.from('cd')]);
  const seen: string[] = [];
  const stop = new AbortController();
  const options = { signal: stop.signal, onCaughtUp: () => stop.abort(), onError() {}, batchWaitMs: 60_000 };
  await blobs.consume(
    'wipe',
    (records) => {
      seen.push(records.map(({ value }) => String(value)).join());
      for (const { value } of records.splice(0)) value?.fill(0);
      throw new Error('failed');
    },
    { ...options, deadLetter: 'dead', attemptsMax: 2 },
  );
  expect(seen).toEqual(['ab,cd', 'ab,cd', 'ab', 'cd']);
  const dead = await allValues(cluster.client.partition('dead', { codec: textCodec }).entries());
  expect(dead).toEqual(['ab', 'cd']);
});

test('consume: a trim before the first commit is reported as a gap, unless it predates the consumer', async () => {
  await using cluster = await startCluster();
  const orders = cluster.client.partition('orders');
  await orders.appendAll(numbers(0, 100));
  await orders.trim(10);
  await cluster.client.consumers.reset('orders', 'reset', { to: 'start' });
  await expect(
    collect(orders, 'failed', { attemptsMax: 1 }, () => Promise.reject(new Error('down'))).ended,
  ).rejects.toThrow('down');
  await orders.trim(60);
  for (const name of ['reset', 'failed', 'new']) {
    const gaps: TailGap[] = [];
    const consumer = collect(orders, name, { onGap: (gap) => gaps.push(gap) });
    await consumer.until(40);
    await consumer.stop();
    expect(gaps, name).toEqual(
      name === 'new' ? [] : [{ partition: 'orders', cause: 'trim', from: 11, to: 60 }],
    );
  }
});

test('leases: a long lease outlasts the default duration, and a commit by a replaced owner counts if it is ahead', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const renew = async (name: string, owner: string, more = {}) => {
    const input = { partitionId: 'jobs', name, owner, from: 'start' as const, ...more };
    return (await poolOf(client).read('jobs', ({ call }) => call.consuming.renew.mutate(input))).lease;
  };
  await renew('patient', 'blocked', { leaseMs: 600_000 });
  const generation = (await renew('hasty', 'blocked'))?.generation;
  await eventually('a takeover', async () => {
    await renew('patient', 'standby');
    return (await renew('hasty', 'standby')) !== undefined;
  });
  expect(await renew('patient', 'standby')).toBeUndefined();

  const commit = async (counter: number) => {
    expect(await renew('hasty', 'blocked', { generation, cursor: { counter, places: [] } })).toBeUndefined();
    return (await renew('hasty', 'standby'))?.cursor.counter;
  };
  expect([await commit(7), await commit(5), await commit(9)]).toEqual([7, 7, 9]);
  await client.consumers.reset('jobs', 'hasty', { to: 'start' });
  expect(await commit(11)).toBe(0);
  await expect(client.partition('jobs').consume('c', () => {}, { leaseMs: 1 })).rejects.toThrow(
    'leaseMs is 1',
  );
});

test.each(
  (['erase', 'delete', 'overwrite', 'trim'] as const).flatMap((removal) =>
    [1, 2, 3].map((attemptsMax) => ({ removal, attemptsMax, batchRecordsMax: attemptsMax === 1 ? 1 : 10 })),
  ),
)(
  'consume: a record that is removed during an attempt is neither retried nor dead-lettered (%o)',
  async ({ removal, ...options }) => {
    await using cluster = await startCluster({ nodes: 1 });
    const orders = cluster.client.partition('orders');
    const { version } = await (removal === 'erase' ? orders.append('secret') : orders.put('k', 'secret'));
    await orders.appendAll(['poison', 'milk']);
    const remove = {
      erase: () => orders.erase([version]),
      delete: () => orders.delete('k'),
      overwrite: () => orders.put('k', 'new'),
      trim: () => orders.trim(1),
    }[removal];
    const gaps: TailGap[] = [];
    let attempts = 0;
    const settings = {
      ...options,
      deadLetter: 'dead',
      attemptsMax: 5,
      onGap: (gap: TailGap) => void gaps.push(gap),
    };
    const consumer = collect(orders, 'billing', settings, async (records) => {
      const values = records.map(({ value }) => value);
      if (values.includes('secret') && attempts++ === 0) await remove();
      if (values.includes('secret') || values.includes('poison')) throw new Error('refused');
    });
    const later = { erase: [], trim: [], delete: ['deleted'], overwrite: ['new'] }[removal];
    await consumer.until(1 + later.length);
    await consumer.stop();
    expect([attempts, consumer.values, gaps.length]).toEqual([
      1,
      ['milk', ...later],
      Number(removal === 'trim'),
    ]);
    expect(await allValues(cluster.client.partition('dead').entries())).toEqual(['poison']);
  },
);

test.each([
  { attemptsMax: 1, deadLetter: 'dead' },
  { attemptsMax: 3, deadLetter: 'dead' },
  { attemptsMax: 3, deadLetter: undefined },
])(
  'consume: keys that are overwritten during every attempt still use up their attempts (%o)',
  async (options) => {
    await using cluster = await startCluster({ nodes: 1 });
    const sensors = cluster.client.partition('sensors');
    const write = (first: string) =>
      sensors.putMany([
        ['a', first],
        ['b', 'good'],
      ]);
    await write('poison');
    let failures = 0;
    const consumer = collect(sensors, 'dashboard', options, async (records) => {
      if (!records.some(({ value }) => value === 'poison')) return;
      await write(++failures < 10 ? 'poison' : 'mended');
      throw new Error('refused');
    });
    if (options.deadLetter === undefined) {
      await expect(consumer.ended).rejects.toThrow('refused');
      expect(failures).toBe(options.attemptsMax);
      return;
    }
    await consumer.until(1);
    expect(consumer.values[0]).toBe('good');
    expect(failures).toBeLessThanOrEqual(options.attemptsMax + 2);
    failures = 10;
    await eventually('the last value', () => consumer.values.includes('mended'));
    await consumer.stop();
    expect(await allValues(cluster.client.partition('dead').entries())).toEqual([]);
  },
);
