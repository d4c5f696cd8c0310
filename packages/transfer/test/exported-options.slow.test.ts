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

test('import: a copy gets all options, and its keys expire as those of the source do', async () => {
  await using source = await BareCluster.start(2);
  await using target = await BareCluster.start(1);
  const options = {
    replicationFactor: 2,
    consistency: 'ALL',
    waitFor: 'audit',
    retention: { maxAgeMs: 3000 },
  } as const;
  const [from, to] = [source.client('n1'), target.client('n1')];
  await from.createPartition('codes', options);
  await from.partition('codes').put('ann', 4711);
  const lines = [await exported(from, 'codes')];
  const { warnings } = await importIntoCluster(to, lines, { into: 'codes@serial', retention: true });
  expect(warnings).toEqual(['codes@serial has 1 replicas instead of 2']);
  const copy = to.partition('codes@serial');
  expect(await copy.details()).toMatchObject({ ...options, replicationFactor: 1, records: 1 });
  await expect.poll(() => copy.get('ann'), { timeout: 20_000 }).toBeUndefined();
}, 60_000);

test('import: asks before a retention deletes records, and resumes with it', async () => {
  await using cluster = await BareCluster.start(1, { retention: { intervalMs: 3_600_000 } });
  const client = cluster.client('n1');
  const exportOf = async (name: string, maxRecords: number) => {
    await client.createPartition(name, { retention: { maxRecords } });
    await client.partition(name).appendAll([1, 2, 3]);
    return await exported(client, name);
  };
  const [within, beyond] = [await exportOf('within', 3), await exportOf('beyond', 2)];
  const retentionAfter = async (text: string, into: string, how: object = {}) => {
    await importIntoCluster(client, [text], { into, ...how });
    return (await client.partition(into).details())?.retention;
  };
  const choice = /--retention.*--no-retention.*nothing was imported/;
  for (let i = 0; i < 2; i++) expect(await retentionAfter(within, 'plain')).toEqual({ maxRecords: 3 });
  for (const [into, how, retention] of [
    ['accepted', { retention: true }, { maxRecords: 2 }],
    ['allowed', { allowExpired: true }, { maxRecords: 2 }],
    ['left-out', { retention: false }, undefined],
    ['kept', { keepOptions: true }, undefined],
  ] as const) {
    await expect(retentionAfter(beyond, into)).rejects.toThrow(choice);
    expect(await retentionAfter(beyond, into, how)).toEqual(retention);
  }

  await expect(retentionAfter(within.replace(/.*"end".*\n/, ''), 'resumed')).rejects.toThrow('truncated');
  expect(await retentionAfter(within, 'resumed')).toEqual({ maxRecords: 3 });

  await client.partition('used').append('its own');
  await expect(retentionAfter(within, 'used')).rejects.toThrow(choice);
  await client.createPartition('own', { retention: { maxAgeMs: 60_000 } });
  expect(await retentionAfter(within, 'own')).toEqual({ maxAgeMs: 60_000 });
  expect(await retentionAfter(within, 'own', { retention: true })).toEqual({ maxRecords: 3 });
}, 60_000);

test('export and import: a stopped single node keeps the options', async () => {
  await using cluster = await withLogs(await BareCluster.start(1));
  const retention = { maxAgeMs: 3_600_000 };
  await cluster.client('n1').partition('app').update({ retention });
  await cluster.stopAll();
  const [data, file] = [cluster.dataDirOf('n1'), cluster.dataDirOf('export')];
  await runMendlog(['export', '--data', data, '--partition', 'app', '--to', file]);
  expect(await runMendlog(['import', file, '--data', data, '--into', 'copy'])).toMatchObject({ status: 0 });
  await cluster.start('n1');
  const copy = cluster.client('n1').partition('copy');
  expect(await copy.details()).toMatchObject({ ...OPTIONS, retention, records: 1 });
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
