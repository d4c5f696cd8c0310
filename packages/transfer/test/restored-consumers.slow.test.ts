// Consumers that resume after a restore, an import or the removal of a replica, when their cursors refer to stores
// that no longer exist.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { type Client, type ConsumeHandler, createClient } from '@mendlog/client';
import { encodeFrame, originFromBits } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { readMeta } from '@mendlog/storage';
import { all } from '@mendlog/test-support/collect';
import { MAIN } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster, type TestNode } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { ClusterCalls } from '../src/cluster/cluster-calls.ts';
import { loadFrames } from '../src/cluster/load-frames.ts';
import { backupCluster, importIntoCluster, restoreCluster } from '../src/index.ts';
import { endLine, headerLine, recordLine } from '../src/offline/export-format.ts';
import { fill, onFlush } from './records.ts';

/** Consumes until the condition holds, and resolves to the values. */
async function consumed(client: Client, isDone: (values: unknown[]) => boolean | Promise<boolean>) {
  const stop = new AbortController();
  const values: unknown[] = [];
  const collect = (records: { value?: unknown }[]) => values.push(...records.map(({ value }) => value));
  const ended = client.partition('orders').consume('billing', collect, { signal: stop.signal, onGap() {} });
  await eventually('the consumer', () => isDone(values), Boolean).finally(() => stop.abort());
  await ended;
  return values;
}

/** The values that the consumer gets after the backup is restored. */
async function consumedAfterRestore(from: string) {
  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from });
  await target.client.partition('orders').append('last');
  return await consumed(target.client, (values) => values.includes('last'));
}

async function stopAtEnd(client: Client) {
  await client.partition('orders').appendAll(['first', 'second']);
  await client.consumers.reset('orders', 'billing', { to: 'end' });
}

const LATE = encodeFrame({
  version: { counter: 1, origin: originFromBits(1n) },
  timeMs: 1,
  value: Buffer.from('"late"'),
});
const EXPORT = [headerLine({ partition: 'orders', head: 1, trimmedTo: 0 }), recordLine(LATE), endLine(1)];

test.for(['an import', 'an import during the backup', 'waitFor'] as const)(
  'restore: a consumer gets old records that arrived after it stopped (%s)',
  async (reason) => {
    using folder = temporaryFolder();
    await using cluster = await startCluster({ nodes: 1 });
    const { client } = cluster;
    if (reason === 'waitFor') await client.createPartition('orders', { waitFor: 'billing' });
    await stopAtEnd(client);
    // Loading it directly leaves no trace.
    if (reason === 'waitFor') await loadFrames(new ClusterCalls(client, undefined), 'orders', [LATE]);
    if (reason === 'an import') await importIntoCluster(client, EXPORT);
    // The first file of a backup holds the consumers.
    let importing: Promise<unknown> | undefined;
    using _sync = await onFlush(async () => {
      if (reason === 'an import during the backup') importing ??= importIntoCluster(client, EXPORT);
      await importing;
    });
    await backupCluster(client, { to: folder.path });
    expect(await consumedAfterRestore(folder.path)).toContain('late');
  },
);

test('restore: a consumer gets old records that were imported into a stopped node', async () => {
  using folder = temporaryFolder();
  const [dataDir, to] = [join(folder.path, 'data'), join(folder.path, 'backup')];
  {
    await using node = await createNode({ id: 'node1', dataDir });
    await using client = createClient({ nodes: [node] });
    await stopAtEnd(client);
  }
  execFileSync(process.execPath, [MAIN, 'import', '-', '--data', dataDir], { input: EXPORT.join('') });

  await using node = await createNode({ id: 'node1', dataDir });
  await eventually('the notice', () => readMeta(dataDir).importedInto === undefined, Boolean);
  await using client = createClient({ nodes: [node] });
  await backupCluster(client, { to });
  expect(await consumedAfterRestore(to)).toContain('late');
});

test('restore: a consumer gets a write at ANY that was handed off after it stopped', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster();
  const { client } = cluster;
  await client.createPartition('orders', { replicationFactor: 1 });
  const orders = client.partition('orders');
  const [replica = ''] = (await orders.details())?.primaries ?? [];
  const holder = cluster.nodes.find(({ id }) => id !== replica) as TestNode;
  await cluster.kill(replica);
  const hinted = await fetch(`${holder.url}/api/write`, {
    method: 'POST',
    body: JSON.stringify({ partitionId: 'orders', message: '"late"', consistency: 'ANY' }),
  });
  expect(await hinted.json()).toMatchObject({ acks: 0 });
  await cluster.kill(holder.id);
  await cluster.restart(replica);
  // Until its timestamp is well over a write timeout old.
  const oldMs = Date.now() + 3000;
  const before = await consumed(client, async (values) => {
    await orders.append(Date.now());
    return Number(values.at(-1)) > oldMs;
  });
  expect(before).not.toContain('late');

  await cluster.restart(holder.id);
  await eventually(
    'the handoff',
    () => all(orders.scan()),
    (records) => records.some(({ value }) => value === 'late'),
  );
  await backupCluster(client, { to: folder.path });
  expect(await consumedAfterRestore(folder.path)).toContain('late');
});

test('an active consumer gets old records that were imported before its replica was removed', async () => {
  await using cluster = await startCluster({ nodes: 2, replicationFactor: 1 });
  const { client } = cluster;
  const orders = client.partition('orders');
  await stopAtEnd(client);
  // More than a node sends ahead.
  await orders.appendAll(Array.from({ length: 100 }, () => 'x'.repeat(20_000)));
  const stop = new AbortController();
  const values: unknown[] = [];
  await orders.consume(
    'billing',
    async (records) => {
      if (values.length === 0) {
        await importIntoCluster(client, EXPORT);
        await cluster.removeNode((await orders.details())?.primaries[0] ?? '');
        await orders.append('last');
      }
      values.push(...records.map(({ value }) => String(value).slice(0, 4)));
    },
    {
      batchBytesMax: 100_000,
      signal: stop.signal,
      onError() {},
      onCaughtUp: () => values.includes('last') && stop.abort(),
    },
  );
  expect(values).toContain('late');
});

test('restore: a consumer gets old records that are imported into a partition that had been dropped', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await stopAtEnd(cluster.client);
  await cluster.client.partition('orders').drop();
  await backupCluster(cluster.client, { to: folder.path });

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  await importIntoCluster(target.client, EXPORT);
  await target.client.partition('orders').append('last');
  expect(await consumed(target.client, (values) => values.includes('last'))).toEqual(['late', 'last']);
});

test('restore: warns about a consumer that is behind the purge watermark', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1, tombstones: { purgeIntervalMs: 100 } });
  const { client } = cluster;
  const orders = client.partition('orders');
  await stopAtEnd(client);
  // A purge waits for every consumer, but the data of an earlier release can have one that a purge has passed.
  const [stored, key] = [client.partition('__mendlog.consumers'), 'consumer/orders/billing'];
  const behind = await stored.get(key);
  await client.consumers.remove('orders', 'billing');
  await orders.delete('key');
  await client.consumers.reset('orders', 'current', { to: 'end' });
  await eventually(
    'the purge',
    () => orders.details(),
    (details) => details?.records === 2,
  );
  await stored.put(key, behind?.value);
  await backupCluster(client, { to: folder.path });

  await using target = await startCluster({ nodes: 1 });
  expect((await restoreCluster(target.client, { from: folder.path })).warnings).toEqual([
    'the consumer billing of orders may miss deletes that were purged before the backup',
  ]);
});

test('restore: a consumer position is adjusted when counters are reused', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await fill(cluster.client, 'orders', 300);
  await cluster.client.consumers.reset('orders', 'billing', { to: 'end' });
  await cluster.client.partition('orders').drop();
  await backupCluster(cluster.client, { to: folder.path });

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  await target.client.partition('orders').append('first');
  expect(await target.client.consumers.list()).toMatchObject([{ position: 0, lag: 1 }]);
  await consumed(target.client, (values) => values.includes('first'));
  await target.client.partition('orders').append('second');
  expect(await target.client.consumers.list()).toMatchObject([{ position: 1, lag: 1 }]);
});

test('restore: a consumer of a serial partition continues with whole writes (I38)', async () => {
  using folder = temporaryFolder();
  const writes = [{ append: 1 }, { append: 2 }, { append: 3 }];
  const nextBatch = async (client: Client) => {
    const [stop, ids] = [new AbortController(), [] as number[]];
    const handle: ConsumeHandler<{ id: number; version: string }> = (records, { markHandled }) => {
      ids.push(...records.map(({ id }) => id));
      markHandled(records);
      stop.abort();
    };
    await client
      .partition('ledger@serial')
      .consume('totals', handle, { signal: stop.signal, batchRecordsMax: 1 });
    return ids;
  };
  await using source = await startCluster({ nodes: 1 });
  await source.client.partition('ledger@serial').writeAll(writes);
  expect(await nextBatch(source.client)).toEqual([1, 2, 3]);
  await source.client.partition('ledger@serial').writeAll(writes);
  await backupCluster(source.client, { to: folder.path });
  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  await target.client.partition('ledger@serial').writeAll(writes);
  expect([await nextBatch(target.client), await nextBatch(target.client)]).toEqual([
    [4, 5, 6],
    [7, 8, 9],
  ]);
});

test('restore: a consumer over patterns keeps its positions and its first run, but not its workers', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const run = async (client: Client, atEnd: () => Promise<unknown>) => {
    const [stop, values] = [new AbortController(), [] as unknown[]];
    let ending: Promise<unknown> | undefined;
    await client.consumeEach('e.*', 'c', ({ value }) => values.push(value), {
      from: 'end',
      // The restored cluster would wait this long for a worker that the backup names.
      leaseMs: 600_000,
      signal: stop.signal,
      onCaughtUp() {
        ending = atEnd().finally(() => stop.abort());
      },
    });
    await ending;
    return values.sort();
  };
  const { client } = cluster;
  await client.partition('e.old').append('skipped');
  await run(client, async () => {});
  await client.partition('e.a').append('handled');
  expect(await run(client, () => backupCluster(client, { to: folder.path }))).toEqual(['handled']);

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  for (const name of ['e.new', 'e.old']) await target.client.partition(name).append(name);
  expect(await run(target.client, async () => {})).toEqual(['e.new', 'e.old']);
});
