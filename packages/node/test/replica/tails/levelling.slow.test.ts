// A tail's replica compares itself with a majority: order while nodes catch up, missed writes, and the cost of waiting.
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, createClient, textCodec } from '@mendlog/client';
import { decodeFrame, decodeItems, preferenceList } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually, soon } from '@mendlog/test-support/eventually';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { servingStoreOf, takeUntil, valuesUntil } from '@mendlog/test-support/tails';
import { itemsOf } from '@mendlog/transport/items';
import { AT_START, type FollowPage } from '@mendlog/transport/tail';
import { expect, test, vi } from 'vitest';
import { RangeReads } from '../../../src/quorum/range-reads.ts';
import { AntiEntropy } from '../../../src/repair/anti-entropy/anti-entropy.ts';
import { ChangeFeed } from '../../../src/replica/tails/change-feed.ts';
import { Readers } from '../../../src/replica/tails/serve-reader.ts';

const replicasOf = (cluster: BareCluster) =>
  preferenceList('lines', cluster.ids, 3).primaries as [string, string, string];
const linesOf = (client: Client) => client.partition('lines', { codec: textCodec });

async function storeOn(cluster: BareCluster, ids: readonly string[], counter: number, origin = 1) {
  for (const id of ids)
    await cluster.storeOnlyOn(id, [groupOf('lines', [frame(counter, `${counter}/${origin}`, origin)])]);
}

/** The first values that this very node delivers. */
function servedBy(cluster: BareCluster, id: string, partition: string, count: number): Promise<unknown[]> {
  const request = { partition, cursor: AT_START, here: 'even if behind' } as const;
  const read = () =>
    cluster.ask(id, async ({ batches }) => {
      const values: unknown[] = [];
      for await (const page of itemsOf<FollowPage>((how) => batches.follow.subscribe(request, how))) {
        for (const item of page.records > 0 ? decodeItems(page.packed) : [])
          values.push(JSON.parse(Buffer.from(decodeFrame(item).value).toString()));
        if (values.length >= count) break;
      }
      return values;
    });
  return soon(`${id} to serve`, read);
}

test('levelling: a restarted node serves tails in order while its healing is slow', async () => {
  await using cluster = await BareCluster.start(3, { healing: { bytesPerSecondMax: 20_000 } });
  const names = counters(1, 9).map((i) => `chat.${i}`);
  const writer = cluster.client('n2');
  const write = (step: number) =>
    Promise.all(names.map((name) => writer.partition(name).append({ step, text: 'x'.repeat(4000) })));
  await write(0);
  await cluster.stop('n1');
  for (const step of counters(1, 4)) await write(step);
  await cluster.start('n1');
  await write(5);
  const served = await Promise.all(names.map((name) => servedBy(cluster, 'n1', name, 6)));
  expect(served).toMatchObject(names.map(() => counters(0, 5).map((step) => ({ step }))));
});

test('levelling: tails get the order of a scan after restarts under writes (records=3000 each)', async () => {
  await using cluster = await BareCluster.start();
  await using client = createClient({ nodes: Object.values(cluster.urls), timeoutMs: 20_000 });
  const lines = client.partition<number>('lines');
  let count = 0;
  await lines.append(++count);
  await using running = lines.tail({ from: 'start' });
  const followed = valuesUntil(running, 0);
  for (const id of replicasOf(cluster).slice(0, 2)) {
    await cluster.stop(id);
    await lines.appendAll(counters(1, 3000).map(() => ++count));
    let isBack = false;
    const back = cluster.start(id).then(async () => {
      await cluster.allSeen();
      isBack = true;
    });
    do await lines.append(++count);
    while (!isBack);
    await back;
    expect(await servedBy(cluster, id, 'lines', count)).toEqual(counters(1, count));
  }
  await lines.append(0);
  expect(await followed).toEqual([...counters(1, count), 0]);
});

test('levelling: a tail gets the writes that its replica has missed, without hints or anti-entropy', async () => {
  await using cluster = await BareCluster.start();
  const [serving, ...others] = replicasOf(cluster);
  await storeOn(cluster, cluster.ids, 1);
  await using tail = linesOf(cluster.client(serving)).tail({ from: 'start' });
  expect(await valuesUntil(tail, '1/1')).toEqual(['1/1']);
  await storeOn(cluster, others, 2);
  await storeOn(cluster, cluster.ids, 3);
  expect(await valuesUntil(tail, '3/1')).toEqual(['2/1', '3/1']);
  // No later write shows that these are missing.
  await storeOn(cluster, others, 4);
  expect(await valuesUntil(tail, '4/1')).toEqual(['4/1']);
  await storeOn(cluster, others, 2, 2);
  expect(await valuesUntil(tail, '2/2')).toEqual(['2/2']);
});

test('levelling: a cursor resumes within one counter, and among late records', async () => {
  await using cluster = await BareCluster.start(1);
  const lines = linesOf(cluster.client('n1'));
  for (const origin of [3, 1, 2]) await storeOn(cluster, ['n1'], 5, origin);
  const values: unknown[] = [];
  for (let from: string | undefined = 'start'; values.length < 6;) {
    if (values.length === 3)
      await cluster.storeOnlyOn('n1', [groupOf('lines', [frame(2, 'a'), frame(3, 'b'), frame(6, 'c')])]);
    await using tail = lines.tail({ from });
    const { value: record } = await tail.next();
    values.push(record?.value);
    from = record?.cursor;
  }
  expect(values).toEqual(['5/1', '5/2', '5/3', 'a', 'b', 'c']);
});

test('levelling: without a majority, a tail reads at ONE and waits at QUORUM', async () => {
  await using cluster = await BareCluster.start();
  const weak = linesOf(cluster.client('n1', { consistency: 'ONE' }));
  const strong = linesOf(cluster.client('n1'));
  await weak.append('first', { consistency: 'ALL' });
  for (const id of ['n2', 'n3']) await cluster.stop(id);
  await using waiting = strong.tail({ from: 'start' });
  let hasDelivered = false;
  const first = waiting.next().finally(() => {
    hasDelivered = true;
  });
  await using reading = weak.tail({ from: 'start' });
  expect(await valuesUntil(reading, 'first')).toEqual(['first']);
  await weak.append('second');
  expect(await valuesUntil(reading, 'second')).toEqual(['second']);
  await expect(strong.tail({ from: 'start', patienceMs: 300 }).next()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('majority'),
  });
  expect(hasDelivered).toBe(false);
  await cluster.start('n2');
  expect((await first).value?.value).toBe('first');
  expect(await valuesUntil(waiting, 'second')).toEqual(['second']);
});

test.each([
  ['fails', () => Promise.reject(new Error('no space left'))],
  ['hangs', () => delay(30_000, false, { ref: false })],
])('levelling: a tail at ONE leaves a replica that cannot store (its pull %s)', async (_, pull) => {
  await using cluster = await BareCluster.start();
  const [serving, ...others] = replicasOf(cluster);
  await storeOn(cluster, cluster.ids, 1);
  const lines = linesOf(cluster.client(serving, { consistency: 'ONE' }));
  await using tail = lines.tail({ from: 'start', signal: AbortSignal.timeout(20_000) });
  expect(await valuesUntil(tail, '1/1')).toEqual(['1/1']);
  using _pulls = vi.spyOn(AntiEntropy.prototype, 'pullNow').mockImplementation(pull);
  await storeOn(cluster, others, 2);
  expect(await valuesUntil(tail, '2/1')).toEqual(['2/1']);
});

test('levelling: a witness that cannot store does not hold a tail at its head', async () => {
  await using cluster = await BareCluster.start();
  const [serving, full, holed] = replicasOf(cluster);
  // No read repair reaches the full disk.
  using _reads = vi.spyOn(RangeReads.prototype, 'read').mockRejectedValue(new Error('no space left'));
  await storeOn(cluster, [serving, full], 1);
  for (const counter of [2, 3]) await storeOn(cluster, [serving, holed], counter);
  const lines = linesOf(cluster.client(serving));
  await using tail = lines.tail({ from: 'start', signal: AbortSignal.timeout(10_000) });
  expect(await valuesUntil(tail, '3/1')).toEqual(['1/1', '2/1', '3/1']);
});

test('levelling: five replicas deliver what any three have acknowledged, with two of them down', async () => {
  await using cluster = await BareCluster.start(5, { replicationFactor: 5 });
  const [serving = '', ...others] = preferenceList('lines', cluster.ids, 5).primaries;
  await storeOn(cluster, others.slice(1), 1);
  await storeOn(cluster, cluster.ids, 2);
  for (const id of others.slice(2)) await cluster.stop(id);
  const lines = linesOf(cluster.client(serving));
  await using tail = lines.tail({ from: 'start' });
  expect(await valuesUntil(tail, '2/1')).toEqual(['1/1', '2/1']);
  await lines.append('live');
  expect(await valuesUntil(tail, 'live')).toEqual(['live']);
});

test('levelling: idle tails cause no calls, and a write asks about its own partition only (tails=40)', async () => {
  using questions = vi.spyOn(ChangeFeed.prototype, 'states');
  using feeds = vi.spyOn(ChangeFeed.prototype, 'changes');
  using readers = vi.spyOn(Readers.prototype, 'serve');
  await using cluster = await BareCluster.start(3, { writeTimeoutMs: 1000 });
  const client = cluster.client('n1');
  await using tails = new AsyncDisposableStack();
  const names = counters(1, 20).map((i) => `p${i}`);
  for (const name of names) await soon('an append', () => client.partition(name).append(1));
  const open = [...names, ...names].map((name) => tails.use(client.partition(name).tail({ from: 'start' })));
  await Promise.all(open.map((tail) => tail.next()));
  const waiting = open.map((tail) => tail.next());
  const callsWithin = async (ms: number) => {
    for (const spy of [questions, feeds, readers]) spy.mockClear();
    await delay(ms);
    return [questions, feeds, readers].flatMap((spy) => spy.mock.calls as unknown[]).length;
  };
  // The window is longer than every period and backoff of a reader.
  await eventually(
    'a window without calls',
    () => callsWithin(2500),
    (calls) => calls === 0,
  );
  await client.partition('p1').append(2);
  expect((await waiting[0])?.value?.value).toBe(2);
  const asked = questions.mock.calls.flatMap(([{ asked }]) => asked.map(([partition]) => partition));
  expect(new Set(asked)).toEqual(new Set(['p1']));
});

test('levelling: a tail returns to its first replica once that is back, and repeats nothing', async () => {
  await using cluster = await BareCluster.start();
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  const lines = client.partition<number>('lines');
  await using tail = lines.tail({ from: 'start' });
  let count = 0;
  const [values, stores]: [unknown[], unknown[]] = [[], []];
  const step = async () => {
    await lines.append(++count);
    const records = await takeUntil(tail, ({ value }) => value === count);
    values.push(...records.map(({ value }) => value));
    stores.push(servingStoreOf(records.at(-1)));
    return stores.at(-1);
  };
  const [[serving], first] = [replicasOf(cluster), await step()];
  await cluster.stop(serving);
  expect(await step()).not.toBe(first);
  await cluster.start(serving);
  await eventually('the first replica to serve', step, (store) => store === first);
  expect(values).toEqual(counters(1, count));
});

test.each(['QUORUM', 'ONE'] as const)(
  'levelling: new readers cause no pages for an idle one (consistency=%s)',
  async (consistency) => {
    await using cluster = await BareCluster.start(3, { writeTimeoutMs: 1000 });
    const lines = cluster.client('n1').partition('lines');
    await soon('an append', () => lines.append(1, { consistency: 'ALL' }));
    const timeMs = (await lines.read(1))?.timeMs ?? 0;
    const request = { partition: 'lines', cursor: AT_START, consistency, here: 'even if behind' } as const;
    const followUntil = (isLast: (page: FollowPage) => unknown) =>
      cluster.ask('n1', async ({ batches }) => {
        for await (const page of itemsOf<FollowPage>((how) => batches.follow.subscribe(request, how)))
          if (isLast(page)) return;
      });
    const pages: FollowPage[] = [];
    const followed = followUntil((page) => page.cursor.counter === 2 || void pages.push(page));
    await soon('a time after the record', () => (pages.at(-1)?.cursor.timeMs ?? 0) >= timeMs);
    const before = pages.length;
    // Longer than the leveller's tick.
    for (const untilMs = Date.now() + 1500; Date.now() < untilMs;)
      await followUntil(({ isCaughtUp }) => isCaughtUp);
    // The cursor's time may still have had a step to go.
    expect(pages.length - before).toBeLessThanOrEqual(1);
    await lines.append(2);
    await followed;
  },
);
