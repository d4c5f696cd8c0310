// Conditional writes on real nodes, through the typed client. takeovers.slow.test.ts covers failures.

import { bytesCodec, type Client, createClient, type MendlogError } from '@mendlog/client';
import { BALLOTS_PARTITION, ballotsOf } from '@mendlog/core/extensions';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

let cluster: BareCluster;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start(3, { retention: { intervalMs: 100 } });
  client = cluster.client('n1');
});
afterAll(() => cluster[Symbol.asyncDispose]());

const conflict = (details: object = {}) => ({ code: 'CONFLICT', details });
const range = (length: number) => Array.from({ length }, (_, i) => i);

async function valuesOf(partition: string, from = client): Promise<unknown[]> {
  const values: unknown[] = [];
  for await (const { value } of from.partition(partition).scan()) values.push(value);
  return values;
}

async function post(url: string, body: string, headers: Record<string, string> = {}) {
  const type = body.startsWith('{') ? 'application/json' : 'text/plain';
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': type, connection: 'close', ...headers },
    body,
  });
  return { status: response.status, body: JSON.parse(await response.text()) };
}

test('conditions: a put or delete is written only if its condition holds, and a conflict has the version', async () => {
  const keys = client.partition('keys@serial');
  const { version } = await keys.put('ann', 100, { ifAbsent: true });
  await expect(keys.put('ann', 1, { ifAbsent: true })).rejects.toMatchObject(conflict({ version }));
  const second = await keys.put('ann', 70, { ifVersion: version });
  await expect(keys.delete('ann', { ifVersion: version })).rejects.toMatchObject(
    conflict({ version: second.version }),
  );
  expect(await keys.get('ann')).toMatchObject({ value: 70, version: second.version });
  await keys.delete('ann', { ifVersion: second.version });
  await expect(keys.put('ann', 1, { ifVersion: second.version })).rejects.toMatchObject(
    conflict({ isAbsent: true }),
  );
  expect(await keys.put('ann', 5, { ifAbsent: true })).toMatchObject({ id: 4 });
});

test('conditions: of concurrent writes with one condition, exactly one wins', async () => {
  const calls = range(30).map((i) =>
    cluster
      .client(`n${1 + (i % 3)}`)
      .partition('race@serial')
      .put('k', i, { ifAbsent: true }),
  );
  const outcomes = await Promise.allSettled(calls);
  const winners = outcomes.flatMap(({ status }, i) => (status === 'fulfilled' ? i : []));
  expect(winners).toHaveLength(1);
  expect(new Set(outcomes.flatMap((one) => (one.status === 'rejected' ? one.reason.code : [])))).toEqual(
    new Set(['CONFLICT']),
  );
  expect(await valuesOf('race@serial')).toEqual(winners);
});

test('conditions: appends with ifHead directly follow that head, all or none', async () => {
  const ledger = client.partition('ledger@serial');
  expect(await ledger.head()).toBe(0);
  expect(await ledger.appendAll(['a', 'b'], { ifHead: 0 })).toMatchObject([{ id: 1 }, { id: 2 }]);
  await expect(ledger.appendAll(['c', 'd'], { ifHead: 1 })).rejects.toMatchObject(conflict({ head: 2 }));
  await ledger.append('e', { ifHead: await ledger.head() });
  expect(await valuesOf('ledger@serial')).toEqual(['a', 'b', 'e']);
});

test('writeAll: stores all or none, and a repeat with its idempotency key returns the first result', async () => {
  const orders = client.partition('orders@serial');
  const { version } = await orders.put('o1', 'new');
  await orders.put('cart', 'full');
  const writes = [{ put: 'o1', value: 'paid', ifVersion: version }, { delete: 'cart' }, { append: 'event' }];
  const once = { idempotencyKey: 'request' };
  await expect(
    orders.writeAll([...writes, { put: 'cart', value: '', ifAbsent: true }], once),
  ).rejects.toMatchObject(conflict({ index: 3 }));
  expect(await orders.head()).toBe(2);
  const [first, twin] = await Promise.all([orders.writeAll(writes, once), orders.writeAll(writes, once)]);
  const repeat = await cluster.client('n2').partition('orders@serial').writeAll(writes, once);
  expect([twin, repeat]).toEqual([first, first]);
  expect([first, twin, repeat].map(([result]) => result?.isRepeat)).toEqual([false, true, true]);
  await expect(
    orders.writeAll([{ put: 'o2', value: 'paid' }, ...writes.slice(1)], once),
  ).rejects.toMatchObject({ code: 'IDEMPOTENCY_CONFLICT' });
  expect(await valuesOf('orders@serial')).toEqual(['paid', 'event']);

  await orders.drop();
  expect(await orders.writeAll([{ put: 'o1', value: 'again', ifAbsent: true }], once)).toMatchObject([
    { id: 6 },
  ]);
});

test('modify: sixteen clients that change one key all make progress, and no update is lost', async () => {
  const results = await Promise.all(
    range(16).map(async (i) => {
      const counters = cluster.client(`n${1 + (i % 3)}`).partition<number>('counter@serial');
      const seen: number[] = [];
      for (const _ of range(4)) seen.push((await counters.modify('n', (n = 0) => n + 1)).value);
      return seen;
    }),
  );
  expect(results.flat().sort((a, b) => a - b)).toEqual(range(64).map((i) => i + 1));
}, 30_000);

test("modify: one client's calls run in turn, and an error of the function writes nothing", async () => {
  const counters = client.partition<number>('turns@serial');
  const add = vi.fn((n = 0) => n + 1);
  const failing = counters.modify('n', () => Promise.reject(new RangeError('no')));
  await Promise.all([
    expect(failing).rejects.toThrow(RangeError),
    ...range(10).map(() => counters.modify('n', add)),
  ]);
  expect([add.mock.calls.length, await counters.head()]).toEqual([10, 10]);
});

test('modify: an abort lets the next call for the key run, even if the function never settles', async () => {
  const counters = client.partition<number>('hung@serial');
  const stop = new AbortController();
  const hang = () => new Promise<number>(() => stop.abort(new RangeError('gave up')));
  await expect(counters.modify('n', hang, { signal: stop.signal })).rejects.toThrow('gave up');
  expect((await counters.modify('n', (n = 0) => n + 1)).value).toBe(1);
});

test('conditions: none is ignored', async () => {
  const [plain, serial] = [client.partition('plain'), client.partition('strict@serial')];
  const version = '1-0000000000000';
  const untyped = (options: object) => options;
  const withRemedy = [
    () => plain.put('k', 1, { ifVersion: version }),
    () => plain.delete('k', { ifAbsent: true }),
    () => plain.putMany([['k', 1]], { ifAbsent: true }),
    () => plain.append(1, { ifHead: 0 }),
    () => plain.appendAll([1], { ifHead: 0, idempotencyKey: 'k' }),
    () => plain.writeAll([{ append: 1 }]),
    () => plain.modify('k', () => 1),
    () => plain.head(),
  ];
  for (const call of withRemedy)
    await expect(call()).rejects.toMatchObject({
      code: 'BAD_REQUEST',
      message: expect.stringContaining('plain@serial'),
    });
  const misused = [
    () => serial.put('k', 1, { ifVersion: undefined }),
    () => serial.put('k', 1, { ifVersion: '1' }),
    () => serial.put('k', 1, { ifVersion: version, ifAbsent: true }),
    () => serial.put('k', 1, untyped({ ifHead: 0 })),
    () => serial.put('k', 1, untyped({ ifversion: version })),
    () => serial.append(1, untyped({ ifAbsent: true })),
    () => serial.appendAll([1], untyped({ ifAbsent: true, idempotencyKey: 'k' })),
    () => serial.append(1, { ifHead: -1 }),
    () => serial.writeAll([{ append: 1 }], untyped({ ifHead: 5 })),
    () => serial.writeAll([{ append: 1, ...untyped({ ifAbsent: true }) }]),
    () => serial.modify('k', () => 1, untyped({ ifAbsent: true })),
    ...['ifMatch', 'version', 'expectedVersion', 'ifNotExists', 'idempotencyKey'].flatMap((name) => [
      () => serial.put('k', 1, untyped({ [name]: version })),
      () => serial.delete('k', untyped({ [name]: version })),
      () => serial.modify('k', () => 1, untyped({ [name]: version })),
    ]),
    () => serial.put('k', 1, version as never),
    () => serial.modify('k', (n) => Number(n) + 1),
    () => serial.modify('k', () => undefined),
    () => serial.drop(untyped({ ifHead: 0 })),
  ];
  for (const call of misused)
    await expect(call(), String(call)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  expect([await plain.details(), await serial.head()]).toEqual([undefined, 0]);
});

test('serial partitions: plain writes of every path and level get consecutive counters from one owner', async () => {
  const name = 'paths@serial';
  await Promise.all(
    cluster.running.flatMap(({ id, url }) => {
      const partition = cluster.client(id).partition(name);
      return [
        partition.append(1, { consistency: 'ANY' }),
        partition.append(1, { order: 'causal' }),
        partition.append(1),
        partition.appendAll([1, 1], { idempotencyKey: 'shared' }),
        partition.put(id, 1, { consistency: 'ONE' }),
        cluster.client(id).partition('ordinary').put(id, 1),
        expect(partition.append(1, { consistency: 'ALL' })).resolves.toMatchObject({ acks: 3 }),
        post(`${url}/api/write`, JSON.stringify({ partitionId: name, message: '1' })),
        post(`${url}/api/write/${name}`, '1\n1'),
        post(`${url}/api/write/${name}`, '1\n1', { 'idempotency-key': 'lines' }),
      ];
    }),
  );
  const records = await all(client.partition(name).scan({ consistency: 'ALL' }));
  expect(records.map(({ id }) => id)).toEqual(range(3 * 8 + 4).map((i) => i + 1));
  expect(new Set(records.map(({ version }) => version.split('-')[1])).size).toBe(1);
  expect(await valuesOf('ordinary')).toEqual([1, 1, 1]);
});

test('serial partitions: batches of independent appends may exceed the size of one write', async () => {
  const line = 'x'.repeat(1000);
  const body = range(2500)
    .map(() => line)
    .join('\n');
  expect(await post(`${cluster.urlOf('n1')}/api/ingest/lines@serial`, body)).toMatchObject({
    body: { records: 2500 },
  });
  const partition = client.partition('lines@serial');
  await partition.appendAll(range(1500).map((i) => (i % 500 === 200 ? line.repeat(1000) : line)));
  expect(await partition.head()).toBe(4000);
});

test('serial partitions: a write must fit in the register', async () => {
  const large = client.partition('large@serial', { codec: bytesCodec });
  const value = new Uint8Array(1024 * 1024 - 2048);
  await Promise.all(range(4).map((i) => large.put(`k${i}`, value, { ifAbsent: true })));
  const stale = range(4).map((i) => ({ delete: `k${i}`, ifAbsent: i === 3 }));
  await expect(large.writeAll(stale)).rejects.toMatchObject(conflict({ index: 3 }));
  await expect(large.put('k', new Uint8Array(1024 * 1024))).rejects.toMatchObject({ code: 'TOO_LARGE' });
  const versions = await Promise.all(range(4).map(async (i) => (await large.get(`k${i}`))?.version));
  await large.writeAll(versions.map((ifVersion, i) => ({ delete: `k${i}`, ifVersion })));
  expect(await large.head()).toBe(8);
});

test('serial partitions: trimmed and expired keys are absent, and counters go on', async () => {
  const sessions = client.partition('sessions@serial');
  await sessions.put('a', 1);
  await sessions.trim(100);
  expect(await sessions.put('a', 2, { ifAbsent: true })).toMatchObject({ id: 2 });
  await sessions.update({ retention: { maxAgeMs: 1 } });
  await expect.poll(() => sessions.get('a'), { timeout: 10_000 }).toBeUndefined();
  expect(await sessions.put('a', 3, { ifAbsent: true })).toMatchObject({ id: 3 });
}, 15_000);

test('serial partitions: their names work in lists and queries, and the registers stay hidden', async () => {
  await client.partition('named@serial').appendAll([{ n: 1 }, { n: 2 }]);
  const listed = async (prefix: string) => (await all(client.partitions({ prefix }))).map(({ name }) => name);
  expect([await listed('named@'), await listed('__')]).toEqual([['named@serial'], []]);
  expect(await countOf(client, ['named@serial', 'nam*'], '*')).toBe(2);
  for (const name of ['@serial', 'a@b', 'a@serial@serial', `${'a'.repeat(194)}@serial`])
    expect(() => client.partition(name)).toThrow('partition name');
});

test.each([BALLOTS_PARTITION, ballotsOf('guarded@serial')])(
  'serial partitions: nothing writes around the owner, or changes %s',
  async (name) => {
    const { version } = await client.partition('guarded@serial').append(1);
    const ballots = client.partition(name);
    const calls = [
      () => ballots.erase([version]),
      () => ballots.put('guarded@serial', 1),
      () => ballots.append(1, { idempotencyKey: 'k' }),
      () => ballots.trim(1),
      () => ballots.drop(),
      () => ballots.update({ retention: { maxRecords: 1 } }),
    ];
    for (const call of calls)
      await expect(call(), String(call)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  },
);

test('conditions: tokens and prefixes apply to each write, also at a gateway, and a conflict reveals nothing', async () => {
  await using closed = await BareCluster.start(3, CLOSED);
  await using owner = ownerOf(closed);
  await using gateway = await gatewayOf(closed);
  for (const [i, url] of [closed.urlOf('n1'), gateway.url].entries()) {
    const prefix = `t${i}.`;
    const as = async (name: string, grants: object) => {
      const { token } = await owner.createToken(name + i, { prefix, ...grants });
      const tenant = createClient({ nodes: [url], token });
      onTestFinished(() => tenant.close());
      return tenant.partition('s@serial');
    };
    const [blind, reader] = [
      await as('blind', { put: ['s@serial'], append: ['s*'] }),
      await as('reader', { put: ['*'], read: ['*'] }),
    ];
    const { version } = await blind.put('k', 1, { ifAbsent: true });
    for (const write of [() => blind.put('k', 2, { ifAbsent: true }), () => blind.append(2, { ifHead: 0 })]) {
      const error: MendlogError = await write().catch((thrown) => thrown);
      expect(error.message).toMatch(/: a condition is false: nothing was written$/);
      expect(Object.keys(error.details)).toEqual(['call', 'partition']);
    }
    await expect(reader.put('k', 2, { ifAbsent: true })).rejects.toMatchObject(conflict({ version }));
    await expect(blind.writeAll([{ put: 'j', value: 1 }, { delete: 'k' }])).rejects.toMatchObject({
      code: 'FORBIDDEN',
    });
    await expect(blind.head()).rejects.toMatchObject({ code: 'FORBIDDEN' });
    for (const [value, tenant] of [blind, reader].entries())
      await tenant.writeAll([{ put: `own${value}`, value }], { idempotencyKey: 'same' });
    expect(await reader.head()).toBe(3);
    expect(await valuesOf(`${prefix}s@serial`, owner)).toEqual([1, 0, 1]);
  }
}, 20_000);
