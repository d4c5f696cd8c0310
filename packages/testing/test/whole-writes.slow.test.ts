// I38: in a serial partition, a consumer's batch has all retained records of a write or none, in counter order.
import type { Client, ConsumeOptions, Partition } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { chunksOf, encodeFrame, encodeItems, ORIGIN_LOWEST, packItems } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';

const NAME = 'ledger@serial';

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** Makes one write of so many appends, which has a time of its own. */
async function write(log: Partition<unknown>, count: number): Promise<void> {
  await log.writeAll(range(1, count).map((append) => ({ append })));
  const nowMs = Date.now();
  await expect.poll(() => Date.now(), { interval: 1 }).toBeGreaterThan(nowMs);
}

/** Runs a consumer until it has caught up or has had `batchesMax` batches, and returns their counters. */
async function batchesOf(log: Partition<unknown>, options: ConsumeOptions = {}, batchesMax = Infinity) {
  const [stop, batches] = [new AbortController(), [] as number[][]];
  await log.consume(
    'totals',
    (records, { markHandled }) => {
      for (const record of records) markHandled(record);
      if (batches.push(records.map(({ id }) => id)) >= batchesMax) stop.abort();
    },
    {
      batchRecordsMax: 2,
      ...options,
      signal: stop.signal,
      onCaughtUp: () => stop.abort(),
    },
  );
  return batches;
}

function frameOf(counter: number, timeMs: number): Uint8Array {
  return encodeFrame({ version: { counter, origin: ORIGIN_LOWEST }, timeMs, value: Buffer.from('0') });
}

/** Imports records with these counters. Those within a group have one time, like the records of a write. */
async function load(client: Client, ...groups: number[][]): Promise<void> {
  const frames = groups.flatMap((counters) => counters.map((one) => frameOf(one, counters[0] ?? 0)));
  for (const chunk of chunksOf(frames, 4000))
    await poolOf(client).request(NAME, ({ call }) =>
      call.transfer.load.mutate({ partition: NAME, packed: encodeItems(NAME, chunk) }),
    );
}

test('whole writes: a batch exceeds its limits only to finish a write', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition(NAME);
  for (const count of [3, 1, 1, 1, 2500, 1]) await write(log, count);
  const batches = await batchesOf(log);
  expect(batches.flat()).toEqual(range(1, 2507));
  expect(batches.map((batch) => batch[0])).toEqual([1, 4, 6, 2507]);
  await cluster.client('n1').consumers.reset(NAME, 'totals', { to: 'start' });
  const small = await batchesOf(log, { batchRecordsMax: 1000, batchBytesMax: 1 });
  expect(small.map((batch) => batch[0])).toEqual([1, 4, 5, 6, 7, 2507]);
});

test('whole writes: the largest writes stay whole across pages, also as late records', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const log = client.partition(NAME);
  const lengths = async () => (await batchesOf(log, { batchRecordsMax: 1 })).map(({ length }) => length);
  await load(client, [5000]);
  expect(await lengths()).toEqual([1]);
  await load(client, [1], range(2, 4097));
  expect(await lengths()).toEqual([1, 4096]);
  for (const count of [1, 4096]) await write(log, count);
  await log.writeAll(range(1, 7).map(() => ({ append: 'x'.repeat(140_000) })));
  expect(await lengths()).toEqual([1, 4096, 7]);
});

test('whole writes: a clean stop repeats nothing, although overwritten keys left holes', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition(NAME);
  await log.writeAll(range(1, 3000).map((i) => ({ put: `k${i}`, value: 0 })));
  await write(log, 1);
  await log.writeAll(range(1, 1500).map((i) => ({ put: `k${2 * i}`, value: 1 })));
  expect(await batchesOf(log, {}, 1)).toEqual([range(1, 1500).map((i) => 2 * i - 1)]);
  expect((await batchesOf(log)).flat()).toEqual(range(3001, 4501));
  expect(await batchesOf(log)).toEqual([]);
});

test('whole writes: after a stop at a mark, the next batch has the rest of the write', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition(NAME);
  await write(log, 5);
  const stop = new AbortController();
  await log.consume(
    'totals',
    (records, { markHandled }) => {
      for (const record of records) {
        if (record.id === 3) stop.abort();
        markHandled(record);
      }
    },
    { signal: stop.signal, batchRecordsMax: 2 },
  );
  expect(await batchesOf(log)).toEqual([[4, 5]]);
});

test('whole writes: a pattern gets them while writers are active (3 nodes)', async () => {
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  const [stop, sums] = [new AbortController(), new Set<number>()];
  const ids: Record<string, number[]> = { 'books.a@serial': [], 'books.b@serial': [] };
  const consuming = client.consume<number>(
    'books.*',
    'totals',
    (records, { partition }) => {
      sums.add(records.reduce((sum, { value = 0 }) => sum + value, 0));
      ids[partition]?.push(...records.map(({ id }) => id));
    },
    { signal: stop.signal, batchRecordsMax: 4, concurrency: 1 },
  );
  for (const _ of range(1, 100))
    for (const name of Object.keys(ids))
      await client.partition(name).writeAll([{ append: -30 }, { append: 20 }, { append: 10 }]);
  await expect.poll(() => Object.values(ids), { timeout: 20_000 }).toEqual([range(1, 300), range(1, 300)]);
  stop.abort();
  await consuming;
  expect([...sums]).toEqual([0]);
});

test('whole writes: a replica that got a write late and in parts changes nothing (3 nodes)', async () => {
  await using cluster = await BareCluster.start(3);
  const log = cluster.client('n1').partition(NAME);
  const frames = (counters: number[]) => [
    packItems(
      NAME,
      counters.map((one) => frameOf(one, Math.ceil(one / 3))),
    ),
  ];
  for (const id of cluster.ids)
    for (const part of [[8], [4, 2], [9, 7, 1], [3, 6, 5]]) await cluster.storeOnlyOn(id, frames(part));
  await write(log, 1);
  expect(await batchesOf(log, { batchRecordsMax: 1 }, 2)).toEqual([range(1, 3), range(4, 6)]);
  expect(await batchesOf(log, { batchRecordsMax: 1 })).toEqual([range(7, 9), [10]]);
});

test('whole writes: an import below the position is delivered, and nothing else again', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const log = client.partition(NAME);
  await load(client, [1, 2, 3], [61, 62, 63]);
  expect(await batchesOf(log)).toEqual([range(1, 3), range(61, 63)]);
  await load(client, range(4, 40), range(41, 60));
  expect(await batchesOf(log)).toEqual([range(4, 40), range(41, 60)]);
  expect(await batchesOf(log)).toEqual([]);
});

test('whole writes: a consumer from the end or from a time gets no older record', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const log = client.partition(NAME);
  await write(log, 3);
  const to = new Date();
  expect(await batchesOf(log, { from: 'end' })).toEqual([]);
  await write(log, 3);
  expect(await batchesOf(log)).toEqual([[4, 5, 6]]);
  await client.consumers.reset(NAME, 'totals', { to });
  expect(await batchesOf(log)).toEqual([[4, 5, 6]]);
});

test('whole writes: a trim into a write that is not handled yet is a gap', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition(NAME);
  for (const count of [2, 6]) await write(log, count);
  expect(await batchesOf(log, {}, 1)).toEqual([[1, 2]]);
  await log.trim(6);
  await expect(batchesOf(log)).rejects.toMatchObject({ code: 'RECORDS_MISSED', details: { from: 3, to: 6 } });
  expect((await batchesOf(log, { onGap() {} })).flat()).toEqual([7, 8]);
});

test('whole writes: a trim of what was handled is no gap', async () => {
  await using cluster = await BareCluster.start(1);
  const log = cluster.client('n1').partition(NAME);
  await log.writeAll(range(1, 3000).map(() => ({ append: 'x'.repeat(300) })));
  await batchesOf(log, {}, 1);
  await log.trim(3000);
  await write(log, 3);
  expect(await batchesOf(log)).toEqual([range(3001, 3003)]);
});

test('whole writes: records with one time are cut at the bound', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await load(client, range(1, 100_001));
  const batches = await batchesOf(client.partition(NAME), { batchRecordsMax: 1000 });
  expect(batches.map(({ length }) => length)).toEqual([100_000, 1]);
});

test('whole writes: a lost record is reported, and the rest of its write is delivered', async () => {
  await using cluster = await BareCluster.start(1, { log: recordingLog().log });
  // The owner would store its last batch again.
  for (const batch of [range(1, 10), [11]]) await load(cluster.client('n1'), batch);
  await cluster.stopAll();
  spoilFrame(cluster.dataDirOf('n1'), frameOf(7, 1), frameOf(7, 1).length - 1);
  await cluster.startAll();
  const lost: number[] = [];
  const onLost = ({ version }: { version: string }) => lost.push(Number.parseInt(version, 10));
  const batches = await batchesOf(cluster.client('n1').partition(NAME), { onLost });
  expect(lost).toContain(7);
  expect(batches).toEqual([range(1, 10).filter((id) => !lost.includes(id)), [11]]);
});

test('whole writes: a consumer of the previous release continues with the next write', async () => {
  const previous = await loadRelease(PREVIOUS_RELEASE);
  let create = previous.createNode;
  await using cluster = await BareCluster.start(3, {}, (options) => create(options));
  {
    await using oldClient = previous.createClient({ nodes: [cluster.urlOf('n1')] });
    const old = oldClient.partition(NAME);
    for (const count of [5, 5, 2]) await write(old, count);
    expect(await batchesOf(old, {}, 1)).toEqual([range(1, 5)]);
  }
  create = createNode;
  await cluster.stopAll();
  await cluster.startAll();
  expect(await batchesOf(cluster.client('n1').partition(NAME))).toEqual([range(6, 10), [11, 12]]);
});
