// No way of importing an older copy of a partition revives a record that was erased from it.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@mendlog/client';
import { clusterSecret } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all, allValues } from '@mendlog/test-support/collect';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore } from '@mendlog/test-support/test-store';
import { appendJson } from '@mendlog/test-support/unkeyed';
import { importPartition } from '@mendlog/transfer/offline';
import { expect, test } from 'vitest';
import {
  backupCluster,
  exportFromCluster,
  importArchive,
  importIntoCluster,
  restoreCluster,
  savedReceipts,
  saveReceipt,
} from '../src/index.ts';

const LEFT_OUT = ['erased records of app that were left out: 2'];

const valuesOf = (client: Client, name: string) => allValues(client.partition(name).scan());

/** Writes records with and without append keys, and resolves to their export. */
async function fill(client: Client): Promise<string[]> {
  for (const hasKeys of [true, false])
    await appendJson(client, 'app', { values: ['kept', 'secret'], hasKeys });
  return await all(exportFromCluster(client, 'app'));
}

/** Writes the partition to a folder as a mirror does, without append keys, and resolves to the folder. */
async function archive(client: Client, folder: string): Promise<string> {
  const lines = (await all(client.partition('app').scan())).map(({ version, timeMs, value }) =>
    JSON.stringify({ version, timeMs, message: JSON.stringify(value) }),
  );
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, '1.ndjson'), lines.join('\n'));
  return folder;
}

test.each([
  ['an export', 'app', LEFT_OUT],
  ['an export', 'copy', LEFT_OUT],
  ['an archive', 'app', LEFT_OUT],
  ['an archive', 'copy', LEFT_OUT],
])('import: %s into %s lacks the erased records, with a node down', async (kind, into, warnings) => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  const exported = await fill(client);
  const from = await archive(client, join(folder.path, 'partition=app', 'date=2027-01-01'));
  await client.erase('app', 'secret');
  await cluster.stop('n3');
  const result = await (kind === 'an export'
    ? importIntoCluster(client, exported, { into })
    : importArchive(client, { from, into }));
  expect([await valuesOf(client, into), result.warnings]).toEqual([['kept', 'kept'], warnings]);
});

test('import: a copied archive lacks the erased records whether or not its partition is named', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await fill(client);
  const from = await archive(client, join(folder.path, 'day'));
  await client.erase('app', 'secret');
  const { warnings } = await importArchive(client, { from, into: 'named', partition: 'app' });
  expect([await valuesOf(client, 'named'), warnings]).toEqual([['kept', 'kept'], LEFT_OUT]);
  await importArchive(client, { from, into: 'unnamed' });
  expect(await valuesOf(client, 'unnamed')).toEqual(['kept', 'kept']);
});

test('import: an archive named by a relative path lacks the erased records', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await fill(client);
  const cwd = process.cwd();
  process.chdir(await archive(client, join(folder.path, 'partition=app', 'date=2027-01-01')));
  using _back = { [Symbol.dispose]: () => process.chdir(cwd) };
  await client.erase('app', 'secret');
  const { warnings } = await importArchive(client, { from: '.', into: 'copy' });
  expect([await valuesOf(client, 'copy'), warnings]).toEqual([['kept', 'kept'], LEFT_OUT]);
});

test.each(['app', 'copy'])(
  'import: an export into %s lacks the records that were erased after a load from the archive',
  async (into) => {
    using folder = temporaryFolder();
    await using lost = await BareCluster.start(1);
    const exported = await fill(lost.client('n1'));
    const from = await archive(lost.client('n1'), join(folder.path, 'partition=app', 'date=2027-01-01'));
    await using cluster = await BareCluster.start(1);
    const client = cluster.client('n1');
    await importArchive(client, { from });
    await client.erase('app', 'secret');
    await importIntoCluster(client, exported, { into });
    expect(await valuesOf(client, into)).toEqual(['kept', 'kept']);
  },
);

test.each([
  ['an export', 'an export'],
  ['an export', 'an archive'],
  ['an archive', 'an export'],
  ['an archive', 'an archive'],
] as const)(
  'import: what was erased only from a copy of %s stays out when %s is added',
  async (first, second) => {
    using folder = temporaryFolder();
    await using cluster = await BareCluster.start(1);
    const client = cluster.client('n1');
    const exported = await fill(client);
    const from = await archive(client, join(folder.path, 'partition=app', 'date=2027-01-01'));
    const load = {
      'an export': () => importIntoCluster(client, exported, { into: 'copy' }),
      'an archive': () => importArchive(client, { from, into: 'copy' }),
    };
    await load[first]();
    await client.erase('copy', 'secret');
    const { warnings } = await load[second]();
    expect(await valuesOf(client, 'copy')).toEqual(['kept', 'kept']);
    expect(warnings).toEqual(['erased records of copy that were left out: 2']);
  },
);

test.each(['a trim', 'a drop', 'a restore of fewer records', 'a restore of other partitions'])(
  'import: after %s, the cluster still keeps the erased records out',
  async (event) => {
    using folder = temporaryFolder();
    await using cluster = await BareCluster.start(1);
    await using other = await BareCluster.start(1);
    const backups = join(folder.path, 'backups');
    let client = cluster.client('n1');
    await client.createPartition(event === 'a restore of other partitions' ? 'other' : 'app');
    await backupCluster(client, { to: backups });
    const exported = await fill(client);
    const from = await archive(client, join(folder.path, 'partition=app', 'date=2027-01-01'));
    await client.erase('app', 'secret', { onReceipt: (receipt) => saveReceipt(receipt, { backups }) });
    if (event === 'a trim')
      await client.partition('app').trim((await client.partition('app').append('last')).id);
    else if (event === 'a drop') await client.partition('app').drop();
    else client = other.client('n1');
    if (event.startsWith('a restore')) await restoreCluster(client, { from: backups });
    for (const { partition, warnings } of [
      await importArchive(client, { from, into: 'archived' }),
      await importIntoCluster(client, exported, { into: 'exported' }),
    ])
      expect([await valuesOf(client, partition), warnings]).toEqual([['kept', 'kept'], LEFT_OUT]);
  },
);

test('import: a mistyped location of the receipts imports nothing', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const receipts = savedReceipts({ backups: join(folder.path, 'typo') });
  await expect(importIntoCluster(client, await fill(client), { into: 'copy', receipts })).rejects.toThrow(
    /no receipts; nothing was imported/,
  );
});

test('import: an old export puts no wiped bytes back on disk', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('app').appendAll(['kept', 'hunter2']);
  const exported = await all(exportFromCluster(client, 'app'));
  const filesWithSecret = () =>
    readdirSync(cluster.dataDirOf('n1'), { recursive: true, withFileTypes: true })
      .filter((file) => file.isFile() && readFileSync(join(file.parentPath, file.name)).includes('hunter2'))
      .map(({ name }) => name);
  expect(filesWithSecret()).not.toEqual([]);
  await client.erase('app', 'hunter2');
  await client.cluster.wipe();
  await importIntoCluster(client, exported);
  expect(filesWithSecret()).toEqual([]);
});

test('import: a copy in a stopped node lacks the erased records', async () => {
  await using cluster = await BareCluster.start(1);
  const exported = await cluster.withClient(fill);
  await cluster.withClient((client) => client.erase('app', 'secret'));
  await cluster.stop('n1');
  const store = openStore(cluster.dataDirOf('n1'), { secret: clusterSecret(undefined, '127.0.0.1') });
  expect(await importPartition(store, exported, { into: 'copy' }).finally(() => store.close())).toMatchObject(
    { added: 2, warnings: LEFT_OUT },
  );
});

test('import: records of another cluster stay, although they have the versions of erased ones', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await appendJson(client, 'app', { values: ['secret'], hasKeys: false });
  const exported = (await all(exportFromCluster(client, 'app'))).join('');
  await client.erase('app', 'secret');
  const foreign = exported.replace(/"timeMs":\d+/, '"timeMs":1');
  expect(await importIntoCluster(client, [foreign], { into: 'copy' })).toMatchObject({ added: 1 });
});

test('import: it warns if the only replica of the source is down', async () => {
  await using cluster = await BareCluster.start(3);
  const {
    primaries: [replica = ''],
  } = await cluster.withClient((client) => client.createPartition('app', { replicationFactor: 1 }));
  const client = cluster.client(replica === 'n1' ? 'n2' : 'n1');
  const exported = await fill(client);
  await cluster.stop(replica);
  expect(await importIntoCluster(client, exported, { into: 'copy' })).toMatchObject({
    added: 4,
    warnings: [expect.stringMatching(/^app could not be read .* erase them/)],
  });
});

test('import: another cluster leaves out what the given receipts name', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(1);
  await using other = await BareCluster.start(1);
  const [client, backups] = [cluster.client('n1'), folder.path];
  const exported = await fill(client);
  await client.erase('app', 'secret', { onReceipt: (receipt) => saveReceipt(receipt, { backups }) });
  await importIntoCluster(other.client('n1'), exported, { receipts: savedReceipts({ backups }) });
  expect(await valuesOf(other.client('n1'), 'app')).toEqual(['kept', 'kept']);
});

test('import: a stopped member of a cluster takes no copy without receipts', async () => {
  await using cluster = await BareCluster.start(3);
  const exported = await cluster.withClient(fill);
  await cluster.stop('n1');
  const store = openStore(cluster.dataDirOf('n1'), { secret: clusterSecret(undefined, '127.0.0.1') });
  await expect(
    importPartition(store, exported, { into: 'copy' }).finally(() => store.close()),
  ).rejects.toThrow('may have missed erasures');
});
