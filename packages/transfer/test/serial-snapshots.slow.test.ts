// I39: backups, exports and snapshots of serial partitions that writes, trims and purges overtake.
import type { Client, Partition } from '@mendlog/client';
import { poolOf, SerialLog } from '@mendlog/client/internal';
import { LIMITS } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { ClusterCalls } from '../src/cluster/cluster-calls.ts';
import { PartitionSource } from '../src/cluster/partition-source.ts';
import { backupCluster, exportFromCluster, importIntoCluster, restoreCluster } from '../src/index.ts';
import { fill } from './records.ts';

vi.setConfig({ testTimeout: 180_000 });
afterEach(() => vi.restoreAllMocks());

const NAME = 'bank@serial';
const PURGING = { nodes: 1, writeTimeoutMs: 1000, tombstones: { purgeIntervalMs: 100 } };
const keysOf = async (client: Client) => (await all(client.partition(NAME).entries())).map(({ key }) => key);

async function restored<Result>(from: string, read: (client: Client) => Promise<Result>): Promise<Result> {
  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from });
  return await read(target.client);
}

/** Runs `change` before each of the next reads of the records that were written during a backup or snapshot. */
function beforeCatchUps(count: number, change: (call: number) => Promise<unknown>): void {
  const { catchUp } = SerialLog.prototype;
  let calls = 0;
  vi.spyOn(SerialLog.prototype, 'catchUp').mockImplementation(async function* (this: SerialLog, counter) {
    if (++calls <= count) await change(calls);
    yield* catchUp.call(this, counter);
  });
}

/** Moves a value from the key `n - 1` to `n`, and resolves to the counter of the delete. */
async function move(client: Client, n: number): Promise<number> {
  const writes = [{ delete: `${n - 1}` }, { put: `${n}`, value: 100 }];
  return (await client.partition(NAME).writeAll(writes))[0]?.id ?? 0;
}

async function moveAndPurge(client: Client, n: number): Promise<void> {
  const counter = await move(client, n);
  const source = new PartitionSource(new ClusterCalls(client, undefined), NAME);
  await expect.poll(async () => (await source.describe()).purgedTo, { timeout: 60_000 }).toBe(counter);
}

/** Step n replaces six documents that fill more than two pages, moves a token to another key, and appends n. */
async function step(partition: Partition<string>, n: number): Promise<void> {
  await partition.writeAll([{ delete: `token${(n + 1) % 2}` }, { put: `token${n % 2}`, value: `${n}` }]);
  for (let i = 0; i < 6; i++) await partition.put(`document${i}`, `${n}`.padEnd(900_000));
  await partition.append(`${n}`);
}

/** The values after a step, without their padding. */
const stateAfter = (n: number) => [...Array.from({ length: n }, (_, i) => i), ...new Array(8).fill(n)];
const numbersOf = (records: readonly { value: unknown }[]) => records.map(({ value }) => Number(value));

test.each(['backup', 'export', 'scan', 'entries'])(
  '%s: ends with a snapshot although every key is replaced after each of its requests',
  async (kind) => {
    using folder = temporaryFolder();
    await using cluster = await BareCluster.start(3);
    const [writer, reader] = [cluster.client('n1'), cluster.client('n2')];
    const partition = writer.partition<string>(NAME);
    let steps = 0;
    await step(partition, steps);
    const pool = poolOf(reader);
    const read = pool.read.bind(pool);
    const spy = vi.spyOn(pool, 'read').mockImplementation(async (...call) => {
      const result = await read(...call);
      expect(steps).toBeLessThan(25);
      if (call[0] === NAME) await step(partition, ++steps);
      return result;
    });
    const scan = (client: Client, name = NAME) => all(client.partition(name).scan());
    let records: readonly { value: unknown }[];
    if (kind === 'backup') {
      await backupCluster(reader, { to: folder.path });
      records = await restored(folder.path, scan);
    } else if (kind === 'export') {
      await importIntoCluster(writer, await all(exportFromCluster(reader, NAME)), { into: 'copy@serial' });
      records = await scan(writer, 'copy@serial');
    } else records = kind === 'scan' ? await scan(reader) : await all(reader.partition(NAME).entries());
    spy.mockRestore();
    const found = numbersOf(records);
    const n = found.at(-1) ?? 0;
    expect(n).toBeGreaterThan(0);
    expect(found).toEqual(kind === 'entries' ? new Array(7).fill(n) : stateAfter(n));
  },
);

test('export: continues without a repeated record after its pin has ended with the owner', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const partition = client.partition<string>(NAME);
  await step(partition, 0);
  beforeCatchUps(1, () => step(partition, 1));
  const chunks: string[] = [];
  let isRestarted = false;
  for await (const chunk of exportFromCluster(client, NAME)) {
    chunks.push(chunk);
    if (isRestarted || !chunk.includes('"key":"token1","')) continue;
    if ((await partition.head()) < 18) continue;
    isRestarted = true;
    await cluster.stopAll();
    await cluster.startAll();
    await cluster.allSeen();
    await step(cluster.client('n1').partition<string>(NAME), 2);
  }
  const versions = chunks.join('').match(/"version":"[^"]+"/g);
  expect([isRestarted, new Set(versions).size]).toEqual([true, versions?.length]);
  await importIntoCluster(client, chunks, { into: 'copy@serial' });
  expect(numbersOf(await all(client.partition('copy@serial').scan()))).toEqual(stateAfter(2));
});

test('export: continues to a later head if a record below its pin is erased', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const partition = client.partition<string>(NAME);
  await partition.append('first');
  let version = '';
  beforeCatchUps(1, async () => {
    await step(partition, 0);
    ({ version } = await partition.append('secret'));
  });
  const chunks: string[] = [];
  for await (const chunk of exportFromCluster(client, NAME)) {
    if (chunks.push(chunk) !== 3) continue;
    await partition.erase([version]);
    await partition.append('later');
  }
  expect(chunks.join('')).toContain(btoa('"later"'));
  expect(chunks.join('')).not.toContain(btoa('"secret"'));
});

test('backup: does not reuse a range that it has read only up to its head', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await move(client, 1);
  const { segments } = PartitionSource.prototype;
  vi.spyOn(PartitionSource.prototype, 'segments').mockImplementationOnce(async function (
    this: PartitionSource,
    from,
  ) {
    await move(client, 2);
    return await segments.call(this, from);
  });
  for (let backups = 0; backups < 2; backups++) {
    await backupCluster(client, { to: folder.path });
    expect(await restored(folder.path, keysOf)).toEqual(['2']);
  }
});

test('log: gives up after 200 rounds if the owner pins no head', async () => {
  const scanned: number[] = [];
  const log = new SerialLog({
    partition: NAME,
    lastRecords: async ({ after }) => ({ head: after + 1 }),
    describe: () => Promise.reject(new Error('unused')),
    async *pages({ from }) {
      scanned.push(from);
      yield [];
    },
  });
  await expect(all(log.catchUp(0))).rejects.toMatchObject({ code: 'OVERLOADED' });
  expect(scanned).toEqual(Array.from({ length: 200 }, (_, i) => i + 1));
});

test('purge: an export that it overtakes fails before its end marker, and a snapshot starts again', async () => {
  await using cluster = await startCluster(PURGING);
  const { client } = cluster;
  await move(client, 1);
  beforeCatchUps(2, (call) => moveAndPurge(client, call + 1));
  let text = '';
  const write = async () => {
    for await (const chunk of exportFromCluster(client, NAME)) text += chunk;
  };
  await expect(write()).rejects.toMatchObject({
    code: 'CONFLICT',
    message: expect.stringContaining('purged'),
  });
  expect(text).not.toContain('"end"');
  expect(await keysOf(client)).toEqual(['3']);
  await write();
});

test('purge: a full or incremental backup that it overtakes starts again, three times at most', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster(PURGING);
  const { client } = cluster;
  let n = 1;
  await moveAndPurge(client, n);
  const backUp = (purges: number) => {
    vi.restoreAllMocks();
    beforeCatchUps(purges, () => moveAndPurge(client, ++n));
    return backupCluster(client, { to: folder.path });
  };
  for (const purges of [1, 2]) {
    await backUp(purges);
    expect(await restored(folder.path, keysOf)).toEqual([`${n}`]);
  }
  await expect(backUp(3)).rejects.toMatchObject({ code: 'CONFLICT' });
});

test.each([
  ['trim', ['2']],
  ['drop', []],
])('%s of later writes: an export fails, and a backup adopts it', async (kind, keys) => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const partition = client.partition(NAME);
  await move(client, 1);
  beforeCatchUps(1, async () => {
    const counter = await move(client, 2);
    await (kind === 'trim' ? partition.trim(counter) : partition.drop());
  });
  const { warnings } = await backupCluster(client, { to: folder.path });
  expect(warnings).toEqual([expect.stringContaining('was trimmed during the backup')]);
  expect(await restored(folder.path, keysOf)).toEqual(keys);

  vi.restoreAllMocks();
  await move(client, 3);
  beforeCatchUps(1, async () => {
    const counter = await move(client, 4);
    await (kind === 'trim' ? partition.trim(counter) : partition.drop());
  });
  await expect(all(exportFromCluster(client, NAME))).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('trim: an export fails only if it leaves a hole', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const exportBeside = async (name: string, chunk: number, to: number) => {
    await fill(client, name, LIMITS.batchRecordsMax + 100);
    const chunks: string[] = [];
    for await (const one of exportFromCluster(client, name, { onWarning() {} }))
      if (chunks.push(one) === chunk) await client.partition(name).trim(to);
    return JSON.parse(chunks.at(-1) ?? '').records;
  };
  expect(await exportBeside('unread@serial', 1, 100)).toBe(LIMITS.batchRecordsMax);
  expect(await exportBeside('read@serial', 2, 100)).toBe(LIMITS.batchRecordsMax + 100);
  const hole = exportBeside('hole@serial', 2, LIMITS.batchRecordsMax + 1);
  await expect(hole).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('trim: a listing that does not fit in memory fails if it removes a listed key', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const partition = cluster.client.partition<string>(NAME);
  for (let i = 100; i < 170; i++) await partition.put(`${i}`, 'x'.repeat(1_000_000));
  const list = async () => {
    for await (const { id } of partition.entries()) if (id === 1) await partition.trim(20);
  };
  await expect(list()).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(await keysOf(cluster.client)).toHaveLength(50);
});
