// Backups, restores, exports and imports of serial partitions, on real nodes.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client, Partition } from '@mendlog/client';
import { LIMITS } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all, allValues } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test, vi } from 'vitest';
import {
  backupCluster,
  exportFromCluster,
  importArchive,
  importIntoCluster,
  mirror,
  restoreCluster,
  restorePartition,
} from '../src/index.ts';
import { ArchiveSink } from '../src/mirror/archive-sink.ts';
import { KafkaSink } from '../src/mirror/kafka-sink.ts';
import { openStore } from '../src/stores/open-store.ts';

vi.setConfig({ testTimeout: 90_000 });

const CONFLICT = { code: 'CONFLICT' };
const WAS_WRITTEN = { code: 'PARTITION_EXISTS', message: expect.stringContaining('has had a write') };

const recordsOf = (client: Client, name: string) => all(client.partition(name).scan());
const pay = (orders: Partition<unknown>) =>
  orders.writeAll([{ append: 'paid' }, { put: 'order', value: 'paid', ifAbsent: true }], {
    idempotencyKey: 'pay',
  });

test.each(['cluster', 'nodes'])(
  'backup of the %s: conditions and idempotency keys work after the restore',
  async (kind) => {
    using folder = temporaryFolder();
    await using source = await BareCluster.start(3);
    const before = source.client('n1');
    await before.createPartition('orders@serial', { retention: { maxRecords: 1_000_000 } });
    await before.createToken('orders', { read: ['orders@serial'] });
    const orders = before.partition('orders@serial');
    await orders.appendAll(Array.from({ length: 3000 }, (_, n) => `${n} ${'x'.repeat(1000)}`));
    await orders.trim(100);
    const paid = await pay(orders);
    const { version } = await orders.put('order', 'shipped');
    await orders.erase([(await orders.append('secret', { idempotencyKey: 'erased' })).version]);
    await before.partition('empty@serial').trim((await before.partition('empty@serial').append(1)).id);
    const [records, head] = [await recordsOf(before, orders.name), await orders.head()];

    await using target = await BareCluster.start(kind === 'cluster' ? 2 : 0);
    if (kind === 'cluster') {
      await backupCluster(before, { to: folder.path });
      await restoreCluster(target.client('n1'), { from: folder.path, tokens: true });
    } else {
      for (const id of source.ids) await source.backUp(id, `of-${id}`);
      await orders.put('order', 'after the backup');
      await source.stopAll();
      for (const id of source.ids) await source.restore(`of-${id}`, id);
      await source.startAll();
      await source.allSeen();
    }
    const after = (kind === 'cluster' ? target : source).client('n2');
    const restored = after.partition(orders.name);
    expect((await pay(restored)).map(({ version }) => version)).toEqual(paid.map(({ version }) => version));
    await restored.append('secret', { idempotencyKey: 'erased' });
    expect([await recordsOf(after, orders.name), await restored.head()]).toEqual([records, head]);
    await expect(restored.put('order', 'new', { ifAbsent: true })).rejects.toMatchObject(CONFLICT);
    expect(await restored.put('order', 'done', { ifVersion: version })).toMatchObject({ id: head + 1 });
    expect(await after.partition('empty@serial').append(2, { ifHead: 1 })).toMatchObject({ id: 2 });
  },
);

test('backup and export: under constant writes, each holds a snapshot that splits no atomic write', async () => {
  using folder = temporaryFolder();
  await using source = await BareCluster.start(3);
  const client = source.client('n1');
  const bank = client.partition<number>('bank@serial');
  // Step n moves a token to the next of 50 keys, and appends n. Each writer has keys of its own.
  const step = (partition: Partition<number>, writer: number, n: number) =>
    partition.writeAll(
      [
        { delete: `${writer}/${(n + 49) % 50}` },
        { put: `${writer}/${n % 50}`, value: n },
        { append: 1e6 * writer + n },
      ],
      { idempotencyKey: `${writer}/${n}` },
    );
  const writers = [0, 1, 2, 3, 4, 5, 6, 7];
  await Promise.all(writers.map((writer) => step(bank, writer, 0)));
  let isOver = false;
  const writing = writers.map(async (writer) => {
    for (let n = 1; !isOver; n++) await step(bank, writer, n);
  });
  await expect.poll(() => bank.head(), { timeout: 30_000 }).toBeGreaterThan(1500);
  await backupCluster(client, { to: folder.path });
  await backupCluster(client, { to: folder.path });
  const exported = await all(exportFromCluster(client, bank.name));
  isOver = true;
  await Promise.all(writing);

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  await restorePartition(target.client, {
    from: folder.path,
    partition: bank.name,
    into: 'copy@serial',
    id: '1',
  });
  await importIntoCluster(target.client, exported, { into: 'imported@serial' });
  for (const name of [bank.name, 'copy@serial', 'imported@serial']) {
    const copy = target.client.partition<number>(name);
    const events = (await all(copy.scan())).flatMap(({ key, value }) => (key === undefined ? value : []));
    for (const writer of writers) {
      const own = events.filter((event) => Math.floor(event / 1e6) === writer).map((event) => event % 1e6);
      expect(own, name).toEqual(own.map((_, n) => n));
      expect(await allValues(copy.entries({ prefix: `${writer}/` })), name).toEqual([own.length - 1]);
      if (name !== bank.name) continue;
      // The last step in the backup is a repeat, and the next one is not.
      const head = await copy.head();
      await step(copy, writer, own.length - 1);
      expect(await copy.head()).toBe(head);
      await step(copy, writer, own.length);
      expect(await copy.head()).toBe(head + 3);
    }
  }
});

test('import: converts an ordinary partition, and is refused once the partition has had a write', async () => {
  await using cluster = await BareCluster.start(3);
  let client = cluster.client('n1');
  const plain = client.partition('plain');
  await plain.appendAll(Array.from({ length: 5000 }, (_, n) => n));
  const { version } = await plain.put('k', 'first');
  const exportNow = () => all(exportFromCluster(client, 'plain'));
  const into = 'state@serial';
  // An export of replicas that differ lists recent keys twice, and the import would count both.
  await cluster.converged();
  const first = await exportNow();
  expect(await importIntoCluster(client, first, { into })).toMatchObject({ added: 5001 });
  expect(await recordsOf(client, into)).toEqual(await recordsOf(client, 'plain'));
  expect(await client.partition(into).get('k')).toMatchObject({ version });

  // Another owner continues the import, and an overwrite is no write.
  await plain.put('k', 'second');
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  client = cluster.client('n2');
  const state = client.partition(into);
  expect(await importIntoCluster(client, await exportNow(), { into })).toMatchObject({ added: 1 });
  expect(await importIntoCluster(client, first, { into, overwrite: true })).toMatchObject({ replaced: 1 });
  const current = await state.get('k');
  expect(current).toMatchObject({ value: 'first', id: 5003 });

  expect(await state.put('k', 'third', { ifVersion: current?.version })).toMatchObject({ id: 5004 });
  expect(await importIntoCluster(client, first, { into })).toMatchObject({ added: 0 });
  await expect(importIntoCluster(client, first, { into, overwrite: true })).rejects.toMatchObject(
    WAS_WRITTEN,
  );
  await client.partition('plain').appendAll([1, 2, 3, 4]);
  await expect(importIntoCluster(client, await exportNow(), { into })).rejects.toMatchObject(WAS_WRITTEN);
  expect([await state.head(), (await state.get('k'))?.value]).toEqual([5004, 'third']);
});

test('import: racing with the first write, it never shares a counter with it', async () => {
  await using cluster = await BareCluster.start(3);
  const [client, other] = [cluster.client('n1'), cluster.client('n2')];
  await client.partition('plain').appendAll([1, 2, 3]);
  const exported = await all(exportFromCluster(client, 'plain'));
  for (let turns = 0; turns < 12; turns++) {
    const into = `raced${turns}@serial`;
    const importing = importIntoCluster(client, exported, { into }).then(
      () => true,
      (error) => void expect(error).toMatchObject(WAS_WRITTEN),
    );
    for (let i = 0; i < turns; i++) await other.partition('plain').get('delay');
    await other.partition(into).append('written');
    const isImported = await importing;
    expect((await recordsOf(client, into)).map(({ id }) => id)).toEqual(isImported ? [1, 2, 3, 4] : [1]);
  }
});

test('import: refuses a record that no batch can hold, and a stopped node', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await client.partition('plain').append('x'.repeat(LIMITS.valueBytesMax - 2));
  const exported = await all(exportFromCluster(client, 'plain'));
  const into = 'large@serial';
  await expect(importIntoCluster(client, exported, { into })).rejects.toMatchObject({ code: 'TOO_LARGE' });
  expect(await client.partition(into).head()).toBe(0);

  await using stopped = await BareCluster.start(1);
  await stopped.stopAll();
  const file = join(folder.path, 'plain.jsonl');
  writeFileSync(file, exported.join(''));
  const { stderr } = await runMendlog(['import', file, '--into', into, '--data', stopped.dataDirOf('n1')]);
  expect(stderr).toContain('start it, and import with --cluster');
});

test('mirror: archives a serial partition, which can be imported again', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await pay(client.partition('orders@serial'));
  const sink = new ArchiveSink(await openStore(folder.path));
  const stop = new AbortController();
  const { write } = ArchiveSink.prototype;
  sink.write = (...given) => write.apply(sink, given).finally(() => stop.abort());
  using _open = vi.spyOn(KafkaSink, 'open').mockResolvedValue(sink as unknown as KafkaSink);
  await mirror(client, 'orders*', { to: 'kafka://target/orders', batchWaitMs: 0, signal: stop.signal });
  await importArchive(client, { from: join(folder.path, 'partition=orders@serial'), into: 'again@serial' });
  expect(await recordsOf(client, 'again@serial')).toEqual(await recordsOf(client, 'orders@serial'));
});
