// A consumer never passes records that were removed before it had handled them, unless it asks to.
import type { ConsumeOptions, Partition } from '@mendlog/client';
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
