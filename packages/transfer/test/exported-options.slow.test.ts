// An export is the whole partition, and its import answers queries as the source does.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { expect, test } from 'vitest';
import { importIntoCluster } from '../src/index.ts';
import { exported } from './records.ts';

const OPTIONS = { timeZone: 'America/New_York', logFormat: { pattern: '<_time>|<user>|<_message>' } };
/** As release d24c9eb writes it. */
const FORMAT_1 = `{"mendlog":"partition","format":1,"partition":"old","head":1,"trimmedTo":0}
{"version":"1-0k3v9x2m7q1ab","timeMs":1764115200000,"value":"InJlZCI="}
{"end":true,"records":1}
`;

async function withLogs(cluster: BareCluster): Promise<BareCluster> {
  await cluster.client('n1').createPartition('app', OPTIONS);
  await cluster.client('n1').partition('app').append('line', { consistency: 'ALL' });
  return cluster;
}

test('import: sets the time zone and log format, or stops before it has changed the target', async () => {
  await using cluster = await withLogs(await BareCluster.start(1));
  const client = cluster.client('n1');
  const lines = [await exported(client, 'app')];
  await client.createPartition('empty', { consistency: 'ALL' });
  for (const into of ['copy', 'copy', 'empty', 'copy@serial']) {
    await importIntoCluster(client, lines, { into });
    expect(await client.partition(into).details()).toMatchObject({ ...OPTIONS, records: 1 });
  }
  await client.createPartition('berlin', { timeZone: 'Europe/Berlin' });
  await importIntoCluster(client, [FORMAT_1]);
  expect(await exported(client, 'old')).toBe(FORMAT_1);
  for (const into of ['berlin', 'old']) {
    const before = await exported(client, into);
    await expect(importIntoCluster(client, lines, { into })).rejects.toThrow('--keep-options');
    expect(await exported(client, into)).toBe(before);
  }
  await importIntoCluster(client, lines, { into: 'berlin', keepOptions: true });
  expect(await client.partition('berlin').details()).toMatchObject({ timeZone: 'Europe/Berlin', records: 1 });
}, 60_000);

test('export and import: a stopped single node keeps the options', async () => {
  await using cluster = await withLogs(await BareCluster.start(1));
  await cluster.stopAll();
  const [data, file] = [cluster.dataDirOf('n1'), cluster.dataDirOf('export')];
  await runMendlog(['export', '--data', data, '--partition', 'app', '--to', file]);
  expect(await runMendlog(['import', file, '--data', data, '--into', 'copy'])).toMatchObject({ status: 0 });
  await cluster.start('n1');
  const copy = cluster.client('n1').partition('copy');
  expect(await copy.details()).toMatchObject({ ...OPTIONS, records: 1 });
  expect(await copy.update({ timeZone: 'UTC' })).toMatchObject({ timeZone: 'UTC' });
}, 60_000);

test.each(['peers', 'join'])(
  'export and import: a stopped member does not stand for its cluster (%s)',
  async (kind) => {
    await using cluster = kind === 'peers' ? await BareCluster.start(3) : BareCluster.empty();
    if (kind === 'join') await cluster.form(['n1', 'n2', 'n3']);
    await withLogs(cluster);
    await cluster.converged();
    await cluster.backUp('n1', 'backup');
    await cluster.stopAll();
    const [data, file] = [cluster.dataDirOf('n1'), cluster.dataDirOf('export')];
    const exporting = ['export', '--data', data, '--partition', 'app', '--to', file];
    const refusal = (text: string) => ({ status: 1, stdout: '', stderr: expect.stringContaining(text) });
    expect(await runMendlog(exporting)).toMatchObject(refusal('one node of a cluster (n1, n2, n3)'));
    expect(await runMendlog([...exporting, '--allow-incomplete'])).toMatchObject({ status: 0 });
    const importing = ['import', file, '--data', data, '--into', 'copy', '--overwrite'];
    expect(await runMendlog(importing)).toMatchObject(refusal('only the running cluster'));
    expect(await runMendlog([...importing, '--keep-options'])).toMatchObject({ status: 0 });
    await cluster.restore('backup', 'n1');
    expect(await runMendlog(exporting.slice(0, -2))).toMatchObject({ status: 0 });
  },
  60_000,
);
