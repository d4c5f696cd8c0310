// A consumer never passes records that were removed before it had handled them, unless it asks to.
import { type Client, type ConsumeOptions, createClient, type Partition } from '@mendlog/client';
import { cursorPages, preferenceList } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, test } from 'vitest';

/** Runs a consumer until it has caught up, and returns what it has handled. */
async function caughtUp(log: Partition<unknown>, name: string, options: ConsumeOptions = {}) {
  const [stop, handled] = [new AbortController(), [] as unknown[]];
  await log.consume(name, (records) => handled.push(...records.map((one) => one.deleted ?? one.value)), {
    ...options,
    signal: stop.signal,
    onCaughtUp: () => stop.abort(),
  });
  return handled;
}

const missed = async (cluster: BareCluster) =>
  (await cluster.client('n1').consumers.list()).flatMap(({ name, missed }) =>
    missed ? `${name} ${missed}` : [],
  );

test('consume: a gap rejects each run, until onGap accepts it', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition('orders');
  await log.append(1);
  await caughtUp(log, 'billing');
  await log.appendAll([2, 3, 4]);
  await log.trim(3);
  for (const _ of [1, 2])
    await expect(caughtUp(log, 'billing')).rejects.toMatchObject({
      code: 'RECORDS_MISSED',
      details: { from: 2, to: 3 },
    });
  expect(await caughtUp(log, 'new')).toEqual([4]);
  for (const [name, to] of [
    ['from-start', 'start'],
    ['from-time', new Date(0)],
  ] as const)
    await cluster.client('n1').consumers.reset('orders', name, { to });
  expect(await missed(cluster)).toEqual(['billing 2']);
  expect(await caughtUp(log, 'billing', { onGap() {} })).toEqual([4]);
  expect(await caughtUp(log, 'billing')).toEqual([]);
  expect(await missed(cluster)).toEqual([]);
});

test('consume: a trim of handled records is no gap, although overwritten keys left holes', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition('orders');
  for (const value of [1, 2]) await log.put('k', value);
  await log.appendAll([3, 4, 5]);
  const stop = new AbortController();
  const options = { signal: stop.signal, batchRecordsMax: 2 };
  await log.consumeEach('billing', ({ value }) => value === 3 && stop.abort(), options);
  await log.trim(3);
  expect(await caughtUp(log, 'billing')).toEqual([4, 5]);
});

test('consume: a drop is no gap', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition('orders');
  await log.append(1);
  await caughtUp(log, 'billing');
  await log.append(2);
  await log.drop();
  await log.append(3);
  expect(await missed(cluster)).toEqual([]);
  expect(await caughtUp(log, 'billing')).toEqual([3]);
});

test('purges: wait until each consumer has handled the delete, or is removed', async () => {
  await using cluster = await BareCluster.start(3, {
    writeTimeoutMs: 300,
    tombstones: { purgeIntervalMs: 200 },
  });
  const client = cluster.client('n1');
  const [users, unread] = [client.partition('users'), client.partition('unread')];
  const purgedTo = async (partition: string) =>
    (await cluster.ask('n1', ({ peer }) => peer.root.query({ partition }))).purgedTo;
  /** Waits for a purge of a later delete in another partition. */
  const outlastPurge = async () => {
    const { id } = await unread.delete('any', { consistency: 'ALL' });
    await expect.poll(() => purgedTo('unread'), { timeout: 20_000 }).toBe(id);
  };
  await users.put('ann', 'admin');
  for (const name of ['copy', 'forgotten']) await caughtUp(users, name);
  await users.delete('ann', { consistency: 'ALL' });
  await outlastPurge();
  expect(await caughtUp(users, 'copy')).toEqual([true]);
  await outlastPurge();
  expect(await purgedTo('users')).toBe(0);
  await client.consumers.remove('users', 'forgotten');
  await expect.poll(() => purgedTo('users'), { timeout: 20_000 }).toBe(2);
  expect(await caughtUp(users, 'copy')).toEqual([]);
});

/** Runs a consumer over a pattern until it has caught up. */
async function caughtUpWith(client: Client, pattern: string, name: string) {
  const stop = new AbortController();
  await client.consumeEach(pattern, name, () => {}, { signal: stop.signal, onCaughtUp: () => stop.abort() });
}

test('consume: a stopped pattern is listed in the partitions that were written since, on any page', async () => {
  await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
  const client = cluster.client('n1');
  for (const name of ['job', 'job-done']) await client.partition(name).append(1);
  await caughtUpWith(client, 'job*', 'totals');
  // Names and IDs sort differently where one name begins another.
  const names = Array.from({ length: 300 }, (_, i) => [`job${i}`, `job${i}-a`]).flat();
  await Promise.all(
    [...names, 'job-dropped', 'other'].map((name) => client.partition(name).appendAll([1, 2])),
  );
  for (const name of ['job-done', 'job-dropped']) await client.partition(name).drop();
  await client.partition('job7').trim(2);

  const expected = ['job', ...names]
    .map((name) => `${name}/totals ${{ job: '0 0', job7: '0 2' }[name] ?? '2 0'}`)
    .sort();
  for (const limit of [7, 1000]) {
    const pages = cursorPages((cursor) =>
      cluster.ask('n1', (call) => call.consumers.list.query({ cursor, limit })),
    );
    const listed = (await Array.fromAsync(pages)).flatMap(({ consumers }) => consumers);
    expect(
      listed.map(({ partitionId, name, lag, missed = 0 }) => `${partitionId}/${name} ${lag} ${missed}`),
    ).toEqual(expected);
  }
  expect(await client.consumers.list({ partition: 'job7' })).toMatchObject([{ isActive: false, missed: 2 }]);
  expect(await client.consumers.list({ partition: 'job-unwritten' })).toEqual([]);
  await expect(caughtUpWith(client, 'job7*', 'totals')).rejects.toMatchObject({ code: 'RECORDS_MISSED' });
});

test('consume: a listing is complete or refused, whichever nodes are down', async () => {
  await using cluster = await BareCluster.start(5);
  const client = cluster.client('n1');
  await caughtUpWith(client, 'job*', 'totals');
  await Promise.all(Array.from({ length: 50 }, (_, i) => client.partition(`job${i}`).append(1)));
  const replicas = preferenceList(CONSUMERS_PARTITION, cluster.ids, 3).primaries;
  const [first = '', second = ''] = cluster.ids.filter((id) => !replicas.includes(id));
  const listed = () => cluster.ask(replicas[0] ?? '', (call) => call.consumers.list.query({}));
  await cluster.stop(first);
  expect((await listed()).consumers).toHaveLength(50);
  await cluster.stop(second);
  await expect(listed()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining(`${first}, ${second} cannot be reached`),
  });
});

test('consume: a pattern does not lag in the partitions that its token cannot read', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const { token } = await client.createToken('acme', { read: ['job-a*'], prefix: 'acme.' });
  await using tenant = createClient({ nodes: [cluster.urlOf('n1')], token });
  await caughtUpWith(tenant, '*', 'totals');
  for (const name of ['acme.job-a', 'acme.job-b', 'job-a']) await client.partition(name).append(1);
  expect(await client.consumers.list()).toMatchObject([{ partition: 'acme.job-a', lag: 1 }]);
  expect(await tenant.consumers.list()).toMatchObject([{ partition: 'job-a', lag: 1 }]);
});
