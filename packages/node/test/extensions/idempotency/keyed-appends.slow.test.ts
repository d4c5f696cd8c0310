// Idempotency keys on real nodes. The `idempotency` simulation covers crashes and competing coordinators.
import { textCodec } from '@mendlog/client';
import { IDEMPOTENCY_PARTITION } from '@mendlog/core/extensions';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Catalog } from '../../../src/cluster/catalog/catalog.ts';
import { GroupWriter } from '../../../src/quorum/group-writer.ts';

const once = { idempotencyKey: 'k' };
let cluster: BareCluster;

beforeAll(async () => {
  cluster = await BareCluster.start(3, { retention: { intervalMs: 100 } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function post(url: string, body: object | string, headers: Record<string, string> = {}) {
  const isText = typeof body === 'string';
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'idempotency-key': 'k',
      'content-type': isText ? 'text/plain' : 'application/json',
      connection: 'close',
      ...headers,
    },
    body: isText ? body : JSON.stringify(body),
  });
  return { status: response.status, body: JSON.parse(await response.text()) };
}

test('idempotency keys: concurrent calls over every API and node leave one record, which arrives once', async () => {
  const input = { partitionId: 'all', message: '"tea"' };
  const versions = await Promise.all(
    cluster.running.flatMap(({ id, url }) => [
      cluster
        .client(id)
        .partition('all')
        .append('tea', once)
        .then(({ version }) => version),
      post(`${url}/api/write`, input).then(({ body }) => body.version),
      post(`${url}/api/write`, input, { 'idempotency-key': '"k"' }).then(({ body }) => body.version),
      post(`${url}/trpc/records.append`, input).then(({ body }) => body.result.data.version),
    ]),
  );
  expect(new Set(versions).size).toBe(1);
  const partition = cluster.client('n1').partition('all');
  await expect(partition.append('milk', once)).rejects.toMatchObject({
    code: 'IDEMPOTENCY_CONFLICT',
    details: { version: versions[0] },
  });
  expect(await partition.append('next')).toMatchObject({ id: 2 });
  expect(await cluster.contents('all', 'ALL')).toEqual(['next', 'tea']);
});

test('idempotency keys: batches are stored once, even beyond the limit of calls in flight', async () => {
  const url = `${cluster.urlOf('n1')}/api/write/lines`;
  expect(await post(url, '1\n2')).toEqual(await post(url, '1\n2'));
  expect(await post(url, '12')).toMatchObject({ status: 409 });
  expect(await cluster.contents('lines')).toEqual(['1', '2']);
  const partition = cluster.client('n1').partition('many');
  const values = new Array(150).fill('same');
  expect(await partition.appendAll(values, once)).toEqual(await partition.appendAll(values, once));
  expect(await cluster.contents('many')).toEqual(values);
});

test('idempotency keys: a refused call does not use up its key', async () => {
  const partition = cluster.client('n1').partition('bad');
  for (const idempotencyKey of ['', 'x'.repeat(256), '\ud800'])
    await expect(partition.append(1, { idempotencyKey })).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  await expect(partition.append(1, { ...once, consistency: { r: 1, w: 4 } })).rejects.toMatchObject({
    code: 'TOO_FEW_NODES',
  });
  const [url, input] = [cluster.urlOf('n1'), { partitionId: 'bad', message: '1' }];
  const responses = await Promise.all([
    post(`${url}/api/write`, { ...input, idempotencyKey: 'other' }),
    post(`${url}/api/write`, input, { 'idempotency-key': '' }),
    post(`${url}/trpc/records.append,records.append?batch=1`, { 0: input, 1: input }),
  ]);
  expect(responses.map(({ status }) => status)).toEqual([400, 400, 400]);
  expect(await partition.append(2, { ...once, consistency: 'ONE' })).toMatchObject({ id: 1, acks: 2 });
});

test('idempotency keys: a client holds a bounded number of bytes', async () => {
  const stop = new AbortController();
  const partition = cluster.client('n1').partition('large', { codec: textCodec });
  const value = 'x'.repeat(2 ** 20);
  const held = Promise.allSettled(
    Array.from({ length: 63 }, (_, i) =>
      partition.append(value, { idempotencyKey: `held${i}`, signal: stop.signal }),
    ),
  );
  const excess = partition.append(value, once);
  stop.abort();
  await expect(excess).rejects.toMatchObject({ code: 'OVERLOADED' });
  await held;
});

test('idempotency keys: a key outlives its record and its coordinator', async () => {
  const partition = cluster.client('n1').partition('kept');
  const first = await partition.append('tea', once);
  await partition.trim(first.id);
  for (const id of cluster.ids) {
    await cluster.stop(id);
    expect(await partition.append('tea', once)).toEqual(first);
    await cluster.start(id);
    await cluster.allSeen();
  }
});

test('idempotency keys: the disk report shows them, and they expire after the configured time', async () => {
  await using lone = await BareCluster.start(1);
  const append = (value: string) =>
    lone.withClient((client) => client.partition('brief').append(value, once));
  const keysOnDisk = async () => {
    const { partitions } = JSON.parse(
      await (await fetch(`${lone.urlOf('n1')}/api/disks`, { headers: { connection: 'close' } })).text(),
    );
    return partitions.find(
      ({ partitionId }: { partitionId: string }) => partitionId === IDEMPOTENCY_PARTITION,
    )?.storedBytes;
  };
  const first = await append('tea');
  expect(await keysOnDisk()).toBeGreaterThan(200);
  await lone.stopAll();
  await lone.startAll({ retention: { intervalMs: 100, idempotencyKeysMs: 1000 } });
  await expect.poll(keysOnDisk, { timeout: 20_000 }).toBeUndefined();
  expect((await append('milk')).id).toBeGreaterThan(first.id);
});

test('idempotency keys: batched calls keep their own outcomes, also from compressed blocks (keys=600)', async () => {
  await using lone = await BareCluster.start(1);
  const appendAll = (valueAt: (i: number) => number) =>
    lone.withClient((client) =>
      Promise.all(
        Array.from({ length: 600 }, (_, i) =>
          client
            .partition(`p${i % 3}`)
            .append(valueAt(i), { idempotencyKey: `k${i}` })
            .then(
              ({ version }) => version,
              ({ code }) => code,
            ),
        ),
      ),
    );
  const versions = await appendAll((i) => i);
  await lone.stopAll();
  await lone.startAll();
  expect(await appendAll((i) => (i % 7 === 1 ? -1 : i))).toEqual(
    versions.map((version, i) => (i % 7 === 1 ? 'IDEMPOTENCY_CONFLICT' : version)),
  );
  const client = lone.client('n1');
  const records = await Promise.all(
    versions.map((version, i) => client.partition(`p${i % 3}`).read(version)),
  );
  expect(records.map((record) => record?.value)).toEqual([...versions.keys()]);
});

test('idempotency keys: each token has its own, also through a gateway, and cannot see where they are kept', async () => {
  await using closed = await BareCluster.start(1, CLOSED);
  await using owner = ownerOf(closed);
  await using gateway = await gatewayOf(closed);
  await owner.partition('audit').append('owner', once);
  for (const name of ['ann', 'bob']) {
    const { token } = await owner.createToken(name, { append: ['*'], read: ['*'] });
    const client = closed.client('n1', { token });
    const { version } = await client.partition('audit').append(name, once);
    const input = { partitionId: 'audit', message: JSON.stringify(name) };
    expect(await post(`${gateway.url}/api/write`, input, { authorization: `Bearer ${token}` })).toMatchObject(
      { body: { version } },
    );
    await expect(client.partition(IDEMPOTENCY_PARTITION).scan().next()).rejects.toMatchObject({
      code: 'FORBIDDEN',
    });
  }
  expect(await owner.query('*', '')).toMatchObject({ rows: { length: 3 }, partitions: ['audit'] });
});

test('idempotency keys: a drop frees them, also once the catalog has forgotten it', async () => {
  const client = cluster.client('n1');
  const partition = client.partition('reloaded');
  const longest = { idempotencyKey: 'k'.repeat(255) };
  const load = async () => {
    const [first, again] = await Promise.all([1, 2].map(() => partition.appendAll(['a', 'b'], longest)));
    expect(again).toEqual(first);
    expect(await cluster.contents('reloaded')).toEqual(['a', 'b']);
  };
  await load();
  await partition.drop();
  await load();
  await partition.drop();

  const forgetting = vi.spyOn(Catalog.prototype, 'forgetMissing');
  onTestFinished(() => forgetting.mockRestore());
  const others = Array.from({ length: 64 }, (_, i) => client.partition(`short-lived-${i}`));
  await Promise.all(others.map((other) => other.append(1).then(() => other.drop())));
  const haveForgotten = () =>
    forgetting.mock.contexts.filter((one) => one instanceof Catalog && !one.entry('reloaded'));
  await expect.poll(() => new Set(haveForgotten()).size, { timeout: 20_000 }).toBeGreaterThanOrEqual(2);
  await load();
});

test('idempotency keys: unused ones share the puts of their register, and a repeat writes nothing', async () => {
  await using own = await BareCluster.start(3);
  const client = own.client('n1');
  const appendAll = () =>
    Promise.all(
      Array.from({ length: 300 }, (_, n) => client.partition('shared').append(n, { idempotencyKey: `${n}` })),
    );
  const puts = async () => (await client.partition(IDEMPOTENCY_PARTITION).details())?.head ?? 0;
  const first = await appendAll();
  const afterFirst = await puts();
  expect(afterFirst).toBeLessThan(320);
  expect((await appendAll()).map(({ version, isRepeat }) => [version, isRepeat])).toEqual(
    first.map(({ version }) => [version, true]),
  );
  expect(await puts()).toBe(afterFirst);
});

test('idempotency keys: new partitions share the writes of their ballots, batches and results (partitions=100)', async () => {
  const writes = vi.spyOn(GroupWriter.prototype, 'write');
  onTestFinished(() => writes.mockRestore());
  const client = cluster.client('n2');
  const results = await Promise.all(
    Array.from({ length: 100 }, (_, n) => client.partition(`new-${n}`).append(n, once)),
  );
  expect(results).toMatchObject(new Array(100).fill({ id: 1, isRepeat: false }));
  // One node has executed them all. It needs three writes, unless a slow round has let some go ahead.
  expect(new Set(writes.mock.contexts).size).toBe(1);
  const ofKeys = writes.mock.calls.filter(([, { partition }]) => partition === IDEMPOTENCY_PARTITION);
  expect(ofKeys.length).toBeLessThan(20);
});

test("idempotency keys: a first use is no repeat, although the partition's ballot expires during its batch", async () => {
  await using own = await BareCluster.start(1);
  const client = own.client('n1');
  const append = (key: string) => client.partition('expiring').append(key, { idempotencyKey: key });
  await append('first');
  const { write } = GroupWriter.prototype;
  const writes = vi.spyOn(GroupWriter.prototype, 'write').mockImplementation(async function (
    this: GroupWriter,
    drafts,
    options,
  ) {
    if (options.partition === 'expiring')
      await client.partition(IDEMPOTENCY_PARTITION).delete('batch:expiring');
    return await write.call(this, drafts, options);
  });
  onTestFinished(() => writes.mockRestore());
  for (const [i, key] of ['second', 'third'].entries())
    expect(await append(key)).toMatchObject({ id: 2 + i, isRepeat: false });
});
