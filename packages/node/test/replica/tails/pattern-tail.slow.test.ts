// client.tail(), which follows all partitions that match some patterns.
import { type Client, createClient, type TailedRecord, type TailGap } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { counters } from '@mendlog/test-support/records';
import { takeUntil, valuesUntil } from '@mendlog/test-support/tails';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { expect, test, vi } from 'vitest';

const clientOf = (cluster: BareCluster) =>
  createClient({ nodes: Object.values(cluster.urls), timeoutMs: 20_000 });

/** The values of each partition among the next records. */
async function next(tail: ReturnType<Client['tail']>, count: number): Promise<Record<string, unknown[]>> {
  const records = await takeUntil(tail, (_, taken) => taken === count);
  const groups = Map.groupBy(records, ({ partition }) => partition);
  return Object.fromEntries(Array.from(groups, ([name, own]) => [name, own.map(({ value }) => value)]));
}

test('pattern tail: delivers the matching partitions in order, also those created later', async () => {
  await using cluster = await BareCluster.start();
  await using client = clientOf(cluster);
  for (const name of ['chat.1', 'exact', 'exact.not']) await client.partition(name).appendAll([1, 2]);
  await using tail = client.tail(['chat.*', 'exact'], { from: 'start' });
  expect(await next(tail, 4)).toEqual({ 'chat.1': [1, 2], exact: [1, 2] });
  const added = [...counters(2, 40).map((i) => `chat.${i}`), 'chat.last@serial'];
  for (const value of [3, 4])
    await Promise.all(['other', 'chat.1', ...added].map((name) => client.partition(name).append(value)));
  expect(await next(tail, 82)).toEqual(
    Object.fromEntries(['chat.1', ...added].map((name) => [name, [3, 4]])),
  );
});

test('pattern tail: starts at its call or at a time, and refuses other starts', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = clientOf(cluster);
  const log = client.partition('chat.1');
  const { version } = await log.append('before');
  const { timeMs = 0 } = (await log.read(version)) ?? {};
  await expect.poll(Date.now, { timeout: 5000 }).toBeGreaterThan(timeMs + 1000);
  await using fromCall = client.tail('chat.*');
  await log.append('after');
  await using fromTime = client.tail('chat.*', { from: new Date(timeMs + 1) });
  for (const tail of [fromCall, fromTime]) expect(await valuesUntil(tail, 'after')).toEqual(['after']);
  await using single = log.tail({ from: 'start' });
  await using wider = client.tail('*', { from: 'start' });
  for (const from of [version, (await single.next()).value?.cursor, (await wider.next()).value?.cursor])
    await expect(client.tail('chat.*', { from }).next()).rejects.toMatchObject({ code: 'BAD_REQUEST' });
});

test('pattern tail: a cursor advances, and resumes without a loss', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = clientOf(cluster);
  await client.partition('chat.old').append('old');
  await using tail = client.tail('chat.*', { from: 'start' });
  await valuesUntil(tail, 'old');
  const [wallMs, records] = [Date.now, [] as TailedRecord<unknown>[]];
  // A cursor lags by ten seconds.
  using _later = vi.spyOn(Date, 'now').mockImplementation(() => wallMs() + 60_000);
  for (const value of ['a', 'b', 'c']) {
    await client.partition('chat.new').append(value);
    records.push(...(await takeUntil(tail, () => true)));
  }
  await client.partition('chat.newer').append('missed');
  await using resumed = client.tail('chat.*', { from: records.at(-1)?.cursor });
  expect(await next(resumed, 4)).toEqual({ 'chat.new': ['a', 'b', 'c'], 'chat.newer': ['missed'] });
});

test('pattern tail: misses and repeats nothing while each node restarts', async () => {
  await using cluster = await BareCluster.start();
  await using client = clientOf(cluster);
  const names = counters(1, 6).map((i) => `chat.${i}`);
  await using tail = client.tail('chat.*', { from: 'start' });
  const followed = next(tail, 7 * names.length);
  let step = 0;
  const write = async () => {
    step++;
    await Promise.all(names.map((name) => client.partition(name).append(step)));
  };
  await write();
  for (const id of cluster.ids) {
    await cluster.stop(id);
    await write();
    await cluster.start(id);
    await cluster.allSeen();
    await write();
  }
  expect(await followed).toEqual(Object.fromEntries(names.map((name) => [name, counters(1, 7)])));
});

test('pattern tail: a trim of unread records calls onGap, or else throws', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = clientOf(cluster);
  const log = client.partition('chat.1');
  await log.appendAll([1, 2]);
  await log.trim(1);
  const gaps: TailGap[] = [];
  await using told = client.tail('chat.*', { from: 'start', onGap: (gap) => gaps.push(gap) });
  await using strict = client.tail('chat.*', { from: 'start' });
  for (const tail of [told, strict]) expect(await valuesUntil(tail, 2)).toEqual([2]);
  await log.appendAll([3, 4, 5]);
  await log.trim(4);
  expect(await valuesUntil(told, 5)).toEqual([5]);
  expect(gaps).toEqual([{ partition: 'chat.1', cause: 'trim', from: 3, to: 4 }]);
  await expect(strict.next()).rejects.toMatchObject({ code: 'RECORDS_MISSED' });
});

test('pattern tail: a token gets what it may read, without its prefix, until it is revoked', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using gateway = await gatewayOf(cluster);
  await using owner = ownerOf(cluster);
  for (const [i, url] of [cluster.urlOf('n1'), gateway.url].entries()) {
    const prefix = `shop${i}.`;
    const { id, token } = await owner.createToken(`reader${i}`, { prefix, read: ['open.*'] });
    await using tenant = createClient({ nodes: [url], token });
    const write = async (value: number) => {
      for (const name of [`open.${value}`, `${prefix}hidden.${value}`, `${prefix}open.${value}`])
        await owner.partition(name).append(name);
    };
    await write(1);
    await using tail = tenant.tail('*', { from: 'start' });
    expect(await next(tail, 1)).toEqual({ 'open.1': [`${prefix}open.1`] });
    await write(2);
    expect(await next(tail, 1)).toEqual({ 'open.2': [`${prefix}open.2`] });
    await expect(tenant.tail(['open.*', 'hidden.1']).next()).rejects.toMatchObject({ code: 'FORBIDDEN' });
    await owner.revokeToken(id);
    await expect(tail.next()).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
  }
});
