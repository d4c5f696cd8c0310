// Commands that could silently drop a setting or a record warn or fail: `partitions update`, `import`
// and `consumers restrict`.

import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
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
