// Retention rules and disk usage on real nodes, through the client, REST and the command line.
import { createHash } from 'node:crypto';
import { type Client, createClient } from '@mendlog/client';
import type { Disks, Health } from '@mendlog/node';
import { runMendlog } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const OPTIONS = { retention: { intervalMs: 100 } };
const YEAR = { maxAgeMs: 365 * 86_400_000 };

/** Lines of 400 bytes that compress to about a tenth. */
async function write(client: Client, name: string, count: number) {
  const lineOf = (i: number) => ({
    id: createHash('sha256').update(`${name} ${count} ${i}`).digest('hex'),
    msg: 'served '.repeat(45),
  });
  await Promise.all(
    Array.from({ length: count }, (_, i) => client.partition(name).append(lineOf(i), { consistency: 'ALL' })),
  );
}

const recordsOf = async (client: Client, name: string) =>
  (await client.partition(name).details())?.records ?? 0;
const untilLeft = (client: Client, name: string, records: number) =>
  eventually(
    `${records} records in ${name}`,
    () => recordsOf(client, name),
    (left) => left === records,
  );
const get = async <Body>(url: string | undefined, path: string) =>
  (await (await fetch(`${url}${path}`)).json()) as Body;

/** Resolves when every node has made a whole pass since the call. */
async function afterPasses(client: Client) {
  await client.retention.set('zz*', { maxAgeMs: 1 });
  const names = Array.from({ length: 16 }, (_, i) => `zz${i}`);
  for (let pass = 0; pass < 2; pass++) {
    await Promise.all(names.map((name) => client.partition(name).append('expired')));
    for (const name of names) await untilLeft(client, name, 0);
  }
}

test('retention rules: apply to existing and future partitions without their own retention, even with a node down', async () => {
  await using cluster = await startCluster(OPTIONS);
  await using client = createClient({ nodes: cluster.urls });
  await client.createPartition('app.own', { retention: YEAR });
  for (const name of ['app.old', 'app.own', 'app.audit', 'other']) await write(client, name, 600);
  await client.retention.set('app.a*', YEAR);
  await cluster.kill('node2');
  await client.retention.set('app*', { maxAgeMs: 1 });
  await client.partition('app.new').append('line');
  for (const name of ['app.old', 'app.new']) await untilLeft(client, name, 0);
  await cluster.restart('node2');
  expect(await get(cluster.urls[1], '/api/retention')).toEqual({
    rules: [
      { pattern: 'app*', maxAgeMs: 1 },
      { pattern: 'app.a*', ...YEAR },
    ],
  });
  await afterPasses(client);
  for (const name of ['app.own', 'app.audit', 'other']) expect(await recordsOf(client, name)).toBe(600);
  expect((await client.retention.preview('app.a*')).total.deletedRecords).toBe(600);
  await client.retention.remove('app.a*');
  await untilLeft(client, 'app.audit', 0);
});

test('retention rules: a total size limit bounds compressed bytes across partitions and nodes, deleting oldest first (nodes=5)', async () => {
  await using cluster = await startCluster({ ...OPTIONS, nodes: 5 });
  await using client = createClient({ nodes: cluster.urls });
  for (const [name, count] of [
    ['app1', 2000],
    ['app2', 4000],
    ['app3', 2000],
    ['app1', 2001],
  ] as const)
    await write(client, name, count);
  const { storedBytes } = (await client.retention.preview('app*', YEAR)).total;
  expect(storedBytes).toBeLessThan(10_000 * 100);
  const maxTotalBytes = Math.floor(0.6 * storedBytes);
  const { total } = await client.retention.preview('app*', { maxTotalBytes });
  await client.retention.set('app*', { maxTotalBytes });
  await afterPasses(client);
  const left = await Promise.all(['app1', 'app2', 'app3'].map((name) => recordsOf(client, name)));
  for (const records of left) expect(Math.abs(records - 2000)).toBeLessThan(300);
  expect(left[2]).toBe(2000);
  expect(Math.abs(10_001 - total.deletedRecords - left.reduce((a, b) => a + b))).toBeLessThan(200);
  const { partitions } = await get<Disks>(cluster.urls[0], '/api/disks');
  expect(partitions.reduce((sum, one) => sum + one.storedBytes, 0)).toBeLessThan(1.01 * maxTotalBytes);
});

test.each([1, 600])(
  'retention rules: records kept for live keys or consumers do not cause other records to be deleted (keys=%i)',
  async (keyCount) => {
    await using cluster = await startCluster(OPTIONS);
    await using client = createClient({ nodes: cluster.urls });
    const keys = Array.from({ length: keyCount }, (_, i) => `key${i}`);
    const keyed = client.partition('app.keyed');
    await client.createPartition('app.awaited', { waitFor: 'archive' });
    await write(client, 'app.plain', 300);
    await write(client, 'app.keyed', 10);
    await Promise.all(keys.map((key) => keyed.put(key, 1)));
    for (const name of ['app.keyed', 'app.awaited']) await write(client, name, 3000);
    const limits = { maxTotalBytes: 50_000 };
    expect((await client.retention.preview('app*', limits)).total).toMatchObject({
      deletedRecords: 0,
      heldBackRecords: 3000 + keyCount,
    });
    await client.retention.set('app*', limits);
    await afterPasses(client);
    expect(await recordsOf(client, 'app.plain')).toBe(300);
    const { nodes } = await get<Health>(cluster.urls[0], '/api/health');
    expect(nodes.flatMap((node) => node.heldByKeys?.first ?? [])).toEqual(['app.keyed']);
    expect(nodes.flatMap((node) => node.heldBack?.first ?? [])).toEqual([
      { partitionId: 'app.awaited', consumer: 'archive' },
    ]);

    await client.retention.set('app*', { maxAgeMs: 1 });
    await afterPasses(client);
    expect([await recordsOf(client, 'app.keyed'), await recordsOf(client, 'app.awaited')]).toEqual([
      3000 + keyCount,
      3000,
    ]);
    await Promise.all(keys.map((key) => keyed.put(key, 2)));
    await untilLeft(client, 'app.keyed', keyCount);
    await Promise.all(keys.map((key) => keyed.delete(key)));
    const stop = new AbortController();
    await client
      .partition('app.awaited')
      .consume('archive', () => {}, { signal: stop.signal, onCaughtUp: () => stop.abort() });
    for (const name of ['app.keyed', 'app.awaited']) await untilLeft(client, name, 0);
  },
);

test('retention rules: a token can change only patterns that it fully administers within its prefix, and sees no hidden partition', async () => {
  const audited: string[] = [];
  const note = (message: string, fields?: object) =>
    void audited.push(`${message} ${JSON.stringify(fields)}`);
  await using cluster = await startCluster({ nodes: 1, log: { info: note, warn: note, debug() {} } });
  const { client } = cluster;
  for (const name of ['t.app1', 't.secret', 'u.app1']) await write(client, name, 3);
  for (const pattern of ['*', 't.secret', 'u.app*']) await client.retention.set(pattern, YEAR);
  await write(client, 't.hidden', 3);
  const { token } = await client.createToken('tenant', {
    prefix: 't.',
    administer: ['app*', 'one'],
    read: ['web*'],
  });
  await using tenant = createClient({ nodes: cluster.urls, token });
  const { retention } = tenant;
  for (const pattern of ['*', 'ap*', 'one*', 'web*', 'secret'])
    for (const call of [
      () => retention.set(pattern, YEAR),
      () => retention.preview(pattern, YEAR),
      () => retention.remove(pattern),
    ])
      await expect(call()).rejects.toMatchObject({ code: 'FORBIDDEN' });
  expect(await retention.set('app*', YEAR)).toEqual({ pattern: 'app*', ...YEAR });
  expect(await retention.list()).toEqual([{ pattern: 'app*', ...YEAR }]);
  expect((await client.retention.list()).map(({ pattern }) => pattern)).toContain('t.app*');
  expect(await retention.preview('app*')).toMatchObject({
    total: { partitions: 1, records: 3 },
    partitions: [{ partitionId: 'app1' }],
  });
  await retention.remove('app*');
  for (const call of ['retention.set', 'retention.remove'])
    expect(audited.some((line) => [call, 'tenant', '"app*"'].every((part) => line.includes(part)))).toBe(
      true,
    );

  for (const bad of [
    () => client.retention.set('*', {}),
    () => client.retention.set('a*b', YEAR),
    () => client.retention.set('a', { maxTotalBytes: 0 }),
    () => client.retention.set('__mendlog.*', YEAR),
    () => client.partition('__mendlog.retention').drop(),
  ])
    await expect(bad()).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  expect(await client.retention.list()).toHaveLength(3);
});

test('retention rules: the command previews the deletions, and changes nothing without confirmation', async () => {
  await using cluster = await startCluster({ ...OPTIONS, nodes: 1 });
  const run = (line: string) => runMendlog([...line.split(' '), '--cluster', cluster.urls[0] ?? '']);
  for (const name of ['app1', 'app2']) await write(cluster.client, name, 300);
  const unconfirmed = await run('retention set app* --max-age 1ms --max-total 50G');
  expect(unconfirmed).toMatchObject({ status: 1, stdout: expect.stringMatching(/^app1\t300\t\d+\t300\t/) });
  expect(unconfirmed.stderr).toMatch(
    /600 \(.*\) will be permanently deleted.*push each other's records out.*pass --yes/s,
  );
  expect((await run('retention set app* --max-age 1ms --dry-run --yes')).status).toBe(0);
  expect(await cluster.client.retention.list()).toEqual([]);

  expect((await run('status --disk')).stdout).toMatch(/^node1\t\d+\t\d+\t.+\n\n(app\d\t\d{5}\n){2}$/);
  expect(await get(cluster.urls[0], '/api/disks?limit=1&cursor=app1')).toMatchObject({
    partitions: [{ partitionId: 'app2' }],
  });
  expect(await (await fetch(`${cluster.urls[0]}/metrics`)).text()).toMatch(
    /^mendlog_partition_stored_bytes\{partition="app1".*\} \d{5}$/m,
  );

  await cluster.client.retention.set('app2', YEAR);
  await run('retention set app* --max-age 1ms --max-total 1KB --yes');
  expect((await run('retention')).stdout).toBe('app*\t1ms\t1024\napp2\t1y\t\n');
  await untilLeft(cluster.client, 'app1', 0);
  expect((await run('retention remove app2')).stderr).toMatch(/a broader one applies.*300 \(.*pass --yes/s);
  expect((await run('retention remove app*')).status).toBe(0);
});
