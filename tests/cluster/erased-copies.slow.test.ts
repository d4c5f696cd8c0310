// The copies that Mendlog makes of a record: an erasure removes them, or fails and names them.
import { bytesCodec, type Client, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { backupCluster, exportFromCluster, importIntoCluster, restorePartition } from '@mendlog/transfer';
import { expect, test, vi } from 'vitest';

const SECRET = { user: 'ann', password: 'hunter2' };
const OTHER = { user: 'bob' };

/** Copies every record of a partition to a dead-letter partition, with a consumer that is then removed. */
async function failAll(client: Client, partition: string, deadLetter: string): Promise<void> {
  const stop = new AbortController();
  const options = { signal: stop.signal, onCaughtUp: () => stop.abort(), onError() {} };
  const refuse = () => Promise.reject(new Error('refused'));
  await client.partition(partition).consume('mailer', refuse, { ...options, deadLetter, attemptsMax: 1 });
  await client.consumers.remove(partition, 'mailer');
}

/** The oracle: the partition of each record in the cluster that has this text. */
async function holdersOf(client: Client, text: string): Promise<string[]> {
  const hits = await all(client.search('*', `*${text}*`, { codec: bytesCodec }));
  return hits.map(({ partition }) => partition).sort();
}

const ERASURES: [string, (client: Client, partition: string, version: string) => Promise<unknown>][] = [
  ['filter', (client, partition) => client.erase(partition, 'password:=hunter2')],
  ['a filter that no copy matches', (client, name) => client.erase(name, `_partition:="${name}" hunter2`)],
  ['version', (client, partition, version) => client.partition(partition).erase([version])],
];

test.each(ERASURES)(
  'erase by %s: dead letters are deleted, however deep they are',
  async (_, erase) => {
    await using cluster = await BareCluster.start(3);
    const client = cluster.client('n1');
    const long = 'x'.repeat(150);
    const [secret] = await client.partition('signups').appendAll([SECRET, OTHER]);
    // The long name cuts the first record out of the later keys, and one partition is mostly used for other keys.
    await client.partition('mixed').putMany(Array.from({ length: 100 }, (_, i) => [`key${i}`, i]));
    const chain = ['signups', 'dropped', 'failed@serial', long, 'deep', 'deeper'];
    for (const [i, deadLetter] of chain.slice(1).entries()) await failAll(client, chain[i] ?? '', deadLetter);
    await failAll(client, 'signups', 'mixed');
    await client.partition('dropped').drop();
    const holders = await holdersOf(client, 'hunter2');
    expect(holders).toHaveLength(6);

    await client.erase('signups', 'hunter2', { dryRun: true });
    expect(await holdersOf(client, 'hunter2')).toEqual(holders);
    expect(await erase(client, 'signups', secret?.version ?? '')).toMatchObject({ isComplete: true });
    expect([await holdersOf(client, 'hunter2'), await holdersOf(client, 'bob')]).toEqual([[], holders]);
  },
  120_000,
);

test('erase: a pattern that covers the dead letters succeeds over several pages', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('app').append(SECRET);
  await failAll(client, 'app', 'app-failed');
  await client.partition('app').appendAll(Array(999).fill(SECRET));
  expect(await client.erase('app*', 'hunter2')).toMatchObject({ erased: 1000, isComplete: true });
  expect(await holdersOf(client, 'hunter2')).toEqual([]);
}, 60_000);

test.each(['trim', 'drop', 'overwrite'] as const)(
  'erase: it names a matching dead letter whose record is gone after a %s',
  async (removal) => {
    await using cluster = await BareCluster.start(1);
    const client = cluster.client('n1');
    const app = client.partition('app');
    const { version } = await app.put('k', SECRET);
    await failAll(client, 'app', 'failed');
    await { trim: () => app.trim(1), drop: () => app.drop(), overwrite: () => app.put('k', OTHER) }[
      removal
    ]();
    await app.append(OTHER);
    const key = `app/mailer/${version}/k`;
    for (const erase of [() => client.erase('app', 'hunter2'), () => app.erase([version])])
      await expect(erase()).rejects.toMatchObject({
        code: 'CONFLICT',
        details: { keys: [key], partitions: ['failed'] },
      });
    await client.partition('failed').delete(key);
    expect(await client.erase('app', 'hunter2')).toMatchObject({ isComplete: true });
  },
);

test('erase: a key that names the record but has another value is never deleted', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const { version } = await client.partition('app').append(SECRET);
  await client.partition('state').put(`app/shipped/${version}`, OTHER);
  expect(await client.erase('app', 'hunter2')).toMatchObject({ erased: 1, isComplete: true });
  expect(await holdersOf(client, 'bob')).toEqual(['state']);
});

test('erase: it tells tenants apart, and reaches dead letters that the token cannot', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  await using owner = ownerOf(cluster);
  await using gateway = await gatewayOf(cluster);
  const grants = { read: ['*'], put: ['*'], administer: ['*'] };
  const { token } = await owner.createToken('acme', { prefix: 'acme.', ...grants });
  await using tenant = createClient({ nodes: [gateway.url], token });
  const [ours, theirs] = [
    await owner.partition('app').append(OTHER),
    await owner.partition('acme.app').append(SECRET),
  ];
  expect(ours.version).toBe(theirs.version);
  await failAll(tenant, 'app', 'failed');
  await failAll(owner, 'acme.failed', 'hidden');
  await owner.partition('app').erase([ours.version]);
  expect(await holdersOf(owner, 'hunter2')).toEqual(['acme.app', 'acme.failed', 'hidden']);

  await importIntoCluster(owner, exportFromCluster(owner, 'acme.app'), { into: 'private' });
  const refusal = await tenant.erase('app', 'hunter2').catch((error: unknown) => error);
  expect(refusal).toMatchObject({ code: 'FORBIDDEN', message: expect.not.stringContaining('private') });
  await owner.partition('private').drop();
  expect(await tenant.erase('app', 'hunter2')).toMatchObject({ erased: 1, isComplete: true });
  expect(await holdersOf(owner, 'hunter2')).toEqual([]);
}, 60_000);

test.each(ERASURES)(
  'erase by %s: it names the partitions that imports and restores have filled',
  async (_, erase) => {
    using folder = temporaryFolder();
    await using cluster = await BareCluster.start(1);
    const client = cluster.client('n1');
    const [{ version }] = await Promise.all([
      client.partition('app').append(SECRET),
      client.partition('twin').append(SECRET),
    ]);
    await backupCluster(client, { to: folder.path });
    await restorePartition(client, { from: folder.path, partition: 'app', into: 'restored' });
    await importIntoCluster(client, exportFromCluster(client, 'app'), { into: 'app@serial' });
    const copies = ['app@serial', 'restored'];
    await expect(erase(client, 'app', version)).rejects.toMatchObject({
      code: 'CONFLICT',
      details: { erased: 1, copies },
    });
    expect(await client.erase(copies, 'hunter2')).toMatchObject({ erased: 2, isComplete: true });
    expect(await holdersOf(client, 'hunter2')).toEqual(['twin']);
  },
  60_000,
);

test('erase: a partition that was imported names its own copies, but not its source', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('source').append(SECRET);
  await importIntoCluster(client, exportFromCluster(client, 'source'), { into: 'app' });
  await backupCluster(client, { to: folder.path });
  await restorePartition(client, { from: folder.path, partition: 'app', into: 'restored' });
  await expect(client.erase('app', 'hunter2')).rejects.toMatchObject({ details: { copies: ['restored'] } });
}, 60_000);

test('erase: a dead letter that is written just after the erasure removes itself', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('app').append(SECRET);
  const prototype = Object.getPrototypeOf(client.partition('app'));
  const { put } = prototype;
  using late = vi.spyOn(prototype, 'put').mockImplementationOnce(async function (this: unknown, ...call) {
    await client.erase('app', 'hunter2');
    return await Reflect.apply(put, this, call);
  });
  await failAll(client, 'app', 'failed');
  expect([late.mock.calls.length, await holdersOf(client, 'hunter2')]).toEqual([1, []]);
});

test('erase: it is incomplete while a partition that may hold a copy has no replica', async () => {
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  const { version } = await client.partition('app').append(SECRET, { consistency: 'ALL' });
  const [holder = ''] = (await client.createPartition('failed', { replicationFactor: 1 })).primaries;
  await failAll(client, 'app', 'failed');
  await cluster.stop(holder);
  const app = cluster.client(holder === 'n1' ? 'n2' : 'n1').partition('app');
  expect(await app.erase([version])).toMatchObject({ erased: [{ version }], isComplete: false });
  await cluster.start(holder);
  await cluster.allSeen();
  await expect(app.erase([version])).rejects.toMatchObject({ details: { partitions: ['failed'] } });
}, 60_000);

test('erase: during a rolling upgrade, one upgraded node finds the dead letters of the previous release', async () => {
  const previous = await loadRelease(PREVIOUS_RELEASE);
  let create: typeof createNode = previous.createNode;
  await using cluster = await BareCluster.start(3, {}, (options) => create(options));
  await using old = previous.createClient({ nodes: [cluster.urlOf('n1')] });
  await old.partition('app').appendAll([SECRET, OTHER], { consistency: 'ALL' });
  await failAll(old, 'app', 'failed');
  expect(await cluster.client('n1').erase('app', 'bob')).toMatchObject({ erased: 1, isComplete: false });
  await cluster.stop('n3');
  create = createNode;
  await cluster.start('n3');
  await cluster.allSeen();
  await using client = createClient({ nodes: cluster.ids.map((id) => cluster.urlOf(id)) });
  await client.ready();
  expect(await client.erase('app', 'hunter2')).toMatchObject({ erased: 1, isComplete: true });
  expect(await holdersOf(client, 'hunter2')).toEqual([]);
  await expect(client.erase('app', 'bob')).rejects.toMatchObject({ details: { partitions: ['failed'] } });
}, 120_000);
