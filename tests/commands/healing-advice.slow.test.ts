import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { mendlog } from '@mendlog/test-support/command';
import { frame, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';

test('healing commands: a misspelt partition, a pause and a shortened list are reported', async () => {
  await using cluster = await BareCluster.start(3, { writeTimeoutMs: 2000 });
  const run = (line: string) => mendlog([...line.split(' '), '--cluster', cluster.urlOf('n1')]).ended;
  const client = cluster.client('n1');
  for (const name of ['orders', 'audit']) await client.partition(name).append('x', { consistency: 'ALL' });
  for (const line of ['history ordres', 'verify --status ordres'])
    expect(await run(line)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('no partition ordres'),
    });
  expect(await run('history orders')).toMatchObject({ status: 0, stderr: 'No incidents were found.\n' });

  await client.cluster.pauseRepair();
  await cluster.storeOnlyOn('n1', [groupOf('orders', [frame(7)])]);
  expect((await run('verify')).stderr).toMatch(/Resume repair, .*\n.*mendlog jobs resume\n$/);
  await client.cluster.resumeRepair();
  expect(await run('repair')).toMatchObject({ status: 0 });
  expect((await run('jobs --limit 1')).stderr).toContain('There are older jobs');
  expect((await run('jobs')).stderr).toBe('');
}, 60_000);

test('repair: it covers the partitions that their leading replica lacks', async () => {
  await using cluster = await BareCluster.start(3);
  const run = (command: string) => mendlog([command, '--cluster', cluster.urlOf('n1')]).ended;
  const names = Array.from({ length: 12 }, (_, i) => `p${i}`);
  await cluster.storeOnlyOn(
    'n2',
    names.map((name) => groupOf(name, [frame(7)])),
  );
  expect(await run('repair')).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^12 partitions compared/),
  });
  expect(await run('verify')).toMatchObject({ status: 0 });
}, 60_000);
