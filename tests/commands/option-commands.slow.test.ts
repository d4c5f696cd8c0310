// Commands that could silently drop a setting or a record warn or fail: `partitions update`, `import`
// and `consumers restrict`.

import { setTimeout as delay } from 'node:timers/promises';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { allValues } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

test('partitions: update changes only the given options', async () => {
  await using cluster = await BareCluster.start(3);
  const run = (line: string) =>
    runMendlog(['partitions', ...line.split(' '), '--cluster', cluster.urlOf('n1')]);
  const client = cluster.client('n1');
  await client.createPartition('api', {
    replicationFactor: 2,
    waitFor: 'archive',
    retention: { maxAgeMs: 5000 },
  });
  await Promise.all([
    cluster.node('n2').service.updatePartition('api', { consistency: 'ALL' }),
    cluster.node('n3').service.updatePartition('api', { retention: { maxBytes: 7 } }),
  ]);
  expect((await run('update api --max-records 0 --no-max-age')).stdout).toMatch(
    /\tn.,n.\tALL\t(max(Bytes=7|Records=0),){2}waitFor=archive\n/,
  );
  expect(
    (await client.partition('api').update({ retention: { maxRecords: null, maxBytes: null } })).retention,
  ).toBeUndefined();
  expect((await run('update api')).stderr).toContain('name an option');
  await expect(client.partition('none').update({ retention: null })).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
});

test('partitions: update asks before it deletes records, or makes a rule start or stop applying', async () => {
  await using cluster = await BareCluster.start(1);
  const update = (line: string) =>
    runMendlog(['partitions', 'update', ...line.split(' '), '--cluster', cluster.urlOf('n1')]);
  const client = cluster.client('n1');
  await client.retention.set('api*', { maxAgeMs: 86_400_000 });
  await client.createPartition('api-audit', { retention: { maxAgeMs: 1e10 } });
  for (const name of ['api-audit', 'api', 'ledger']) await client.partition(name).appendAll([1, 2, 3, 4]);
  await delay(1100);
  for (const [line, effect] of [
    ['api-audit --no-max-age', 'follows the rule for api*'],
    ['api --no-max-age', 'follows the rule for api*'],
    ['api --max-bytes 10G', 'will no longer delete records older than 1d'],
    ['ledger --max-age 1s', 'about 4 will be permanently deleted'],
    ['ledger --max-records 3', 'about 1 will be'],
    ['ledger --max-bytes 1', 'about 4 will be'],
  ] as const) {
    const { status, stderr } = await update(line);
    expect([status, stderr], line).toEqual([1, expect.stringContaining(effect)]);
    expect(stderr).toContain('nothing was changed: pass --yes');
  }
  const { token } = await client.createToken('tenant', { prefix: 'api-', administer: ['*'] });
  const env = { MENDLOG_CLUSTER: cluster.urlOf('n1'), MENDLOG_TOKEN: token };
  expect(await runMendlog(['partitions', 'update', 'audit', '--no-max-age'], { env })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('follows any rule'),
  });
  expect(await update('ledger --max-age 1h --dry-run')).toMatchObject({ status: 0, stdout: '' });
  expect((await client.partition('ledger').details())?.retention).toBeUndefined();
  for (const line of [
    'ledger --max-age 1h',
    'api-audit --max-bytes 1G',
    'api --consistency ALL',
    'api --max-bytes 10G --yes',
  ])
    expect(await update(line), line).toMatchObject({ status: 0 });
}, 120_000);

test('consumers: those that retention would overtake are named before, and those that it has afterwards', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const { token } = await client.createToken('admin', { administer: ['*'] });
  const run = (line: string, env = {}) =>
    runMendlog([...line.split(' '), '--cluster', cluster.urlOf('n1')], { env });
  const warned = async (line: string) => (await run(line)).stderr.match(/consumer \w+ of api .*? records?/g);
  await client.createPartition('api', { waitFor: 'archive' });
  for (const name of ['archive', 'billing']) await client.consumers.reset('api', name, { to: 'start' });
  await client.partition('api').appendAll([1, 2, 3, 4]);
  await client.consumers.reset('api', 'mailer', { to: 'end' });
  const behind = (name: string, records: number) =>
    `consumer ${name} of api is behind, and may miss up to ${records} records`;
  expect(await warned('partitions update api --max-records 1')).toEqual([behind('billing', 3)]);
  expect(await warned('partitions update api --max-records 1 --no-wait-for')).toEqual([
    behind('archive', 3),
    behind('billing', 3),
  ]);
  expect(await warned('retention set api --max-age 1ms')).toEqual([behind('billing', 4)]);

  const blind = await run('partitions update api --max-age 30d', { MENDLOG_TOKEN: token });
  expect(blind).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^.*Any records older than 30d .* cannot be counted/),
  });

  await client.consumers.remove('api', 'archive');
  for (const line of ['partitions trim api 3', 'consumers'])
    expect(await warned(line)).toEqual(['consumer billing of api has missed up to 3 records']);
  await run('consumers reset api billing --to start');
  expect(await warned('consumers')).toBeNull();
}, 120_000);

test('import: fails if a purge fence excludes records, but not if it excludes only a purged tombstone', async () => {
  await using cluster = await BareCluster.start(1);
  const run = (...args: string[]) => runMendlog([...args, '--cluster', cluster.urlOf('n1')]);
  const [client, file] = [cluster.client('n1'), cluster.dataDirOf('export')];
  await client.partition('api').append('line');
  await client.partition('api').delete('key');
  for (const value of [1, 2, 3]) await client.partition('later').put('key', value);
  await run('export', '--partition', 'api', '--to', file);
  for (const name of ['api', 'later']) await cluster.purge(name);
  expect(await run('import', file)).toMatchObject({ status: 0 });
  expect(await run('import', file, '--into', 'later')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('were left out'),
  });
});

test('consumers: reset creates a consumer only with --create', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('orders').append(1);
  const { token } = await client.createToken('admin', { administer: ['*'] });
  const env = { MENDLOG_CLUSTER: cluster.urlOf('n1'), MENDLOG_TOKEN: token };
  const reset = (line: string) => runMendlog(['consumers', 'reset', ...line.split(' ')], { env });
  expect(await reset('orders billing --to end --create')).toMatchObject({ status: 0 });
  for (const names of ['orders biling', 'ordres billing'])
    expect(await reset(`${names} --to start`)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('has no consumer'),
    });
  expect(await reset('orders billing --to start')).toMatchObject({ status: 0 });
  expect(await client.consumers.list()).toMatchObject([{ name: 'billing', position: 0 }]);
}, 60_000);

test('consumers: restrict accepts a token name, and warns about unknown token IDs and consumers', async () => {
  await using cluster = await BareCluster.start(1);
  const restrict = (...tokens: string[]) =>
    runMendlog(['consumers', 'restrict', 'api', 'archive', ...tokens, '--cluster', cluster.urlOf('n1')]);
  const { id } = await cluster.client('n1').createToken('mirror', { read: ['api'] });
  const { stderr } = await restrict('mirror', '0123456789ab');
  for (const text of [`tokens ${id}, 0123456789ab`, 'warning: 0123456789ab', 'no consumer archive yet'])
    expect(stderr).toContain(text);
  expect([(await restrict()).status, (await restrict('miror')).status]).toEqual([1, 1]);
});

test('import: fails if it leaves records out, and finds the cluster in MENDLOG_CLUSTER, as export and backup do', async () => {
  await using cluster = await BareCluster.start(1);
  using folder = temporaryFolder();
  const run = (line: string) =>
    runMendlog(line.split(' '), { cwd: folder.path, env: { MENDLOG_CLUSTER: cluster.urlOf('n1') } });
  const orders = cluster.client('n1').partition('orders');
  await orders.appendAll([1, 2]);
  for (const line of [
    'export --partition orders --to orders.jsonl',
    'backup --to backups',
    'restore backups --partition orders --into restored',
  ])
    expect(await run(line)).toMatchObject({ status: 0 });
  await orders.drop();
  expect(await run('import orders.jsonl')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('--into'),
  });
  expect((await run('import orders.jsonl --into copy')).stdout).toContain('2 of them new');
  expect((await run('backup --data missing --to other')).stderr).toContain('missing');
});

test('retention: a narrower rule names the limits that stop applying', async () => {
  await using cluster = await BareCluster.start(1);
  await cluster.client('n1').retention.set('*', { maxAgeMs: 86_400_000, maxTotalBytes: 2 ** 21 });
  const { stderr } = await runMendlog([
    'retention',
    'set',
    'nginx*',
    '--max-age',
    '1h',
    '--dry-run',
    '--cluster',
    cluster.urlOf('n1'),
  ]);
  expect(stderr).toMatch(
    /the rule for \* will no longer delete .* 2\.0 MiB from these\.\nThey will have no size limit/,
  );
  expect(stderr).not.toContain('no age limit');
});

test('erase: warnings about partitions without matches, or about untested times, do not stop it', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const time = new Date().toISOString();
  await client.partition('app.a').appendAll([{ time, user: 'ann' }, { user: 'ann' }, { time, user: 'bob' }]);
  await client.partition('app.b').append({ time, tick: 1 });
  for (const filter of ['NOT user:=bob', '_time:1h user:=ann'])
    await expect(client.erase('app.*', filter)).rejects.toThrow('nothing was erased');
  expect(await client.erase('app.*', 'user:=ann')).toMatchObject({ erased: 2 });
});

test('erase: a filter that draws a warning erases nothing', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('api').appendAll([{ status: 200 }, { status: 500 }]);
  const erase = (filter: string) =>
    runMendlog(['erase', 'api', filter, '--yes', '--no-wipe', '--cluster', cluster.urlOf('n1')]);
  expect(await erase('NOT status=200')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('nothing was erased'),
  });
  expect(await erase('NOT status:200')).toMatchObject({ status: 0 });
  expect(await allValues(client.partition('api').scan())).toEqual([{ status: 200 }]);
});
