// Each test reaches a loss, runs the commands that its report quotes, and checks that the problem is gone and that no
// intact record has gone with it.

import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Loss } from '@mendlog/client';
import { encodeFrame, originFromBits, packItems } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { allValues } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { lineOf } from '@mendlog/test-support/log-lines';
import { counters } from '@mendlog/test-support/records';
import { segmentPaths, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { findUnreadable } from '@mendlog/transfer';
import { expect, test } from 'vitest';
import { unreadableIn } from '../../packages/cli/src/operating/erase-targets.ts';

const QUIET = { log: { debug() {}, info() {}, warn() {} } };
const PATIENCE = { timeout: 30_000 };
const ALL = { consistency: 'ALL' } as const;
const SECOND = 'log/0000000002.segment';

const linesOf = (from: number, to: number) => counters(from, to).map(lineOf).sort();
const healthOf = (cluster: BareCluster) => cluster.node('n1').service.health();

const append = (cluster: BareCluster, from: number, to: number) =>
  cluster.withClient((client) => client.partition('app').appendAll(counters(from, to).map(lineOf), ALL));

async function restart(cluster: BareCluster, change: (dataDir: string) => void = () => {}): Promise<void> {
  await cluster.stopAll();
  for (const id of cluster.ids) change(cluster.dataDirOf(id));
  await cluster.startAll();
  await cluster.allSeen();
}

/** Runs a command that must succeed, and resolves to its output. */
async function run(cluster: BareCluster, ...args: string[]): Promise<string> {
  const env = args.includes('--data') ? {} : { MENDLOG_CLUSTER: cluster.urlOf('n1') };
  const { status, stdout, stderr } = await runMendlog(args, { cwd: cluster.dataDirOf(''), env });
  expect(status, `${args.join(' ')}: ${stderr}`).toBe(0);
  return stdout;
}

/** Runs a command that the advice quotes, with its placeholders filled in. */
function follow(cluster: BareCluster, { advice }: Loss, command: string, ...more: string[]): Promise<string> {
  const [, quoted] = new RegExp(`"mendlog (${command}[^"]*)"`).exec(advice) ?? expect.unreachable(advice);
  const values: Record<string, string> = {
    LOCATION: 'backups',
    URL: cluster.urlOf('n1'),
    NAME: 'app',
    COPY: 'copy',
    FILE: 'copy.jsonl',
    DIR: 'n1',
  };
  return run(cluster, ...(quoted ?? '').split(' ').map((word) => values[word] ?? word), ...more);
}

const backUp = (cluster: BareCluster) =>
  run(cluster, 'backup', '--cluster', cluster.urlOf('n1'), '--to', 'backups');

async function lossOn(cluster: BareCluster, nodes = cluster.ids): Promise<Loss> {
  await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ losses: [{ nodes }] });
  return (await healthOf(cluster)).losses?.[0] ?? expect.unreachable();
}

async function expectHealthy(cluster: BareCluster): Promise<void> {
  await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ status: 'UP' });
}

/** Starts a cluster whose nodes have three segment files, and a backup of the first two. */
async function withThreeFiles(nodes: number): Promise<BareCluster> {
  const cluster = await BareCluster.start(nodes, QUIET);
  for (const from of [1, 1001, 2001]) {
    await append(cluster, from, from + 999);
    if (from === 1001) await backUp(cluster);
    if (from < 2001) await restart(cluster);
  }
  return cluster;
}

test.each([
  ['missing', 1],
  ['missing', 3],
  ['truncated', 1],
])('advice: a %s file is named, and putting it back ends the loss (nodes=%i)', async (damage, nodes) => {
  await using cluster = await withThreeFiles(nodes);
  await restart(cluster, (dataDir) => {
    const bytes = readFileSync(join(dataDir, SECOND));
    renameSync(join(dataDir, SECOND), `${dataDir}.moved`);
    if (damage === 'truncated') writeFileSync(join(dataDir, SECOND), bytes.subarray(0, bytes.length / 2));
  });
  const { summary, advice, missingFiles = [] } = await lossOn(cluster);
  expect(summary).toContain(
    `A file is missing or truncated: ${SECOND} on ${nodes === 1 ? 'n1' : 'n1, n2 and n3'}.`,
  );
  expect(advice).toMatch(/^Put the complete files? back/);
  expect(await run(cluster, 'losses')).toContain(`missing or truncated on n1: ${SECOND}`);
  await append(cluster, 3001, 3010);

  await cluster.stop('n1');
  const { stderr } = await runMendlog(['check', '--data', cluster.dataDirOf('n1')]);
  expect(stderr).toContain(`${SECOND} is missing or truncated on n1`);
  await cluster.start('n1');
  for (const { node, path } of missingFiles)
    renameSync(`${cluster.dataDirOf(node)}.moved`, join(cluster.dataDirOf(node), path));
  // The advice to restart stays until it is followed.
  expect((await lossOn(cluster)).missingFiles).toHaveLength(nodes);
  await restart(cluster);
  await expectHealthy(cluster);
  expect(await cluster.contents('app', 'ALL')).toEqual(linesOf(1, 3010));
});

test.each([1, 3])(
  'advice: a backup replaces corrupt records, and later writes and erasures stay (nodes=%i)',
  async (nodes) => {
    await using cluster = await withThreeFiles(nodes);
    // The backup has these two records, one from the file that is damaged next.
    const erased = [500, 1500];
    await cluster.withClient(async (client) => {
      const app = client.partition('app');
      for (const id of erased)
        for await (const { version } of app.scan({ from: id, to: id })) await app.erase([version]);
    });
    await restart(cluster, (dataDir) => writeFileSync(join(dataDir, SECOND), ''));
    const loss = await lossOn(cluster);
    expect(loss.summary).toContain(`truncated: ${SECOND}`);
    expect(loss.advice).not.toContain('trim');
    await follow(cluster, loss, 'restore');
    writeFileSync(
      cluster.dataDirOf('copy.jsonl'),
      await run(cluster, 'export', '--cluster', cluster.urlOf('n1'), '--partition', 'copy'),
    );
    await cluster.stop('n1');
    await follow(cluster, loss, 'import');
    await cluster.start('n1');
    await expectHealthy(cluster);
    expect(await cluster.contents('app', 'ALL')).toEqual(
      linesOf(1, 3000).filter((line) => !erased.map(lineOf).includes(line)),
    );
  },
);

test('advice: writing the unreadable keys again ends the loss, and newer values stay', async () => {
  await using cluster = await BareCluster.start(3, QUIET);
  const values = new Map(counters(1, 200).map((i) => [`k${i}`, lineOf(i)]));
  await cluster.withClient((client) => client.partition('app').putMany([...values], ALL));
  await backUp(cluster);
  await restart(cluster);
  values.set('k7', 'newer');
  await cluster.withClient((client) => client.partition('app').put('k7', 'newer', ALL));
  await restart(cluster, (dataDir) => writeFileSync(segmentPaths(dataDir)[0] ?? '', ''));
  const loss = await lossOn(cluster);
  expect(loss.advice).toContain('write the unreadable keys again');
  await follow(cluster, loss, 'restore');
  await cluster.withClient(async (client) => {
    const app = client.partition('app');
    for await (const { key = '', value } of client.partition('copy').scan())
      await app.get(key).catch(() => app.put(key, value, ALL));
  });
  await expectHealthy(cluster);
  expect(await cluster.contents('app', 'ALL')).toEqual([...values].map((entry) => entry.join('=')).sort());
});

test('advice: the import mends keys and appends together, and newer values and deletes stay', async () => {
  await using cluster = await BareCluster.start(3, QUIET);
  const values = new Map(counters(1, 200).map((i) => [`k${i}`, lineOf(i)]));
  await cluster.withClient((client) => client.partition('app').putMany([...values], ALL));
  await append(cluster, 1001, 1200);
  await backUp(cluster);
  await cluster.withClient((client) => client.partition('app').put('k9', 'newer, and lost', ALL));
  await restart(cluster);
  await cluster.withClient(async (client) => {
    await client.partition('app').put('k7', 'newer', ALL);
    await client.partition('app').delete('k8', ALL);
  });
  await restart(cluster, (dataDir) => writeFileSync(segmentPaths(dataDir)[0] ?? '', ''));
  const loss = await lossOn(cluster);
  await follow(cluster, loss, 'restore');
  writeFileSync(
    cluster.dataDirOf('copy.jsonl'),
    await run(cluster, 'export', '--cluster', cluster.urlOf('n1'), '--partition', 'copy'),
  );
  await cluster.stop('n1');
  await follow(cluster, loss, 'import');
  await cluster.start('n1');
  await cluster.allSeen();
  const app = cluster.client('n1').partition('app');
  await expect(app.get('k9')).rejects.toMatchObject({ code: 'READ_TIMEOUT' });
  await app.put('k9', lineOf(9), ALL);
  await expectHealthy(cluster);
  values.set('k7', 'newer').delete('k8');
  expect(await cluster.contents('app', 'ALL')).toEqual(
    [...[...values].map((entry) => entry.join('=')), ...linesOf(1001, 1200)].sort(),
  );
});

test('advice: a key is not called unreadable because one replica has missed its new value', async () => {
  await using cluster = await BareCluster.start(3, QUIET);
  await cluster.withClient((client) => client.partition('app').put('k', 'old', ALL));
  await append(cluster, 1, 1000);
  await restart(cluster, (dataDir) => writeFileSync(segmentPaths(dataDir)[0] ?? '', ''));
  await lossOn(cluster);
  await run(cluster, 'jobs', 'pause');
  const newer = encodeFrame({
    version: { counter: 1002, origin: originFromBits(1n) },
    timeMs: Date.now(),
    key: 'k',
    value: Buffer.from('"new"'),
  });
  for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [packItems('app', [newer])]);
  const keys = () => findUnreadable(cluster.client('n1'), 'app').then((found) => found.keys, String);
  expect(await keys()).toContain('differs from the others');
  await run(cluster, 'jobs', 'resume');
  expect(await cluster.client('n1').partition('app').get('k', ALL)).toMatchObject({ value: 'new' });
  await expect.poll(keys, PATIENCE).toEqual([]);
});

test('advice: records that are put back while erase --unreadable awaits its confirmation stay', async () => {
  await using cluster = await withThreeFiles(1);
  await restart(cluster, (dataDir) => renameSync(join(dataDir, SECOND), `${dataDir}.moved`));
  await lossOn(cluster);
  const [target, { signal }] = [unreadableIn('app'), new AbortController()];
  expect(await cluster.withClient((client) => target.preview(client, signal))).toBe(1000);
  await restart(cluster, (dataDir) => renameSync(`${dataDir}.moved`, join(dataDir, SECOND)));
  expect(await cluster.withClient((client) => target.erase(client, {}))).toMatchObject({ erased: 0 });
  expect(await cluster.contents('app')).toEqual(linesOf(1, 3000));
});

test('advice: erase --unreadable says if the index is lost too, and where a scan can continue', async () => {
  await using cluster = await withThreeFiles(1);
  await restart(cluster, (dataDir) => {
    writeFileSync(join(dataDir, SECOND), '');
    spoilIndex(dataDir);
  });
  const loss = await lossOn(cluster);
  await follow(cluster, loss, 'losses acknowledge');
  const url = cluster.urlOf('n1');
  const { stderr } = await runMendlog(['erase', 'app', '--unreadable', '--yes', '--cluster', url]);
  expect(stderr).toMatch(/1000 unreadable records of app, .* cannot be erased/);
  const [, last = ''] = /continue after (\d+)/.exec(stderr) ?? [];
  const app = cluster.client('n1').partition('app');
  const later = await allValues(app.scan({ from: Number(last) + 1 }));
  expect(later.sort()).toEqual(linesOf(2001, 3000));
});

test('advice: acknowledging clears the report of corrupt records, erasing them mends reads, and the intact ones stay', async () => {
  await using cluster = await withThreeFiles(3);
  await restart(cluster, (dataDir) => rmSync(join(dataDir, SECOND)));
  const loss = await lossOn(cluster);
  await follow(cluster, loss, 'losses acknowledge');
  await expectHealthy(cluster);
  const app = cluster.client('n1').partition('app');
  for (const from of [1, 2001]) {
    const values: unknown[] = [];
    for await (const { value } of app.scan({ from, to: from + 999, ...ALL })) values.push(value);
    expect(values.sort()).toEqual(linesOf(from, from + 999));
  }
  expect(await run(cluster, 'losses', '--all')).toContain(`missing or truncated on n2: ${SECOND}`);
  await follow(cluster, loss, 'erase', '--yes');
  expect(await cluster.contents('app', 'ALL')).toEqual([...linesOf(1, 1000), ...linesOf(2001, 3000)].sort());
});

test.each([
  ['damaged store', 'acknowledged'],
  ['damaged store', 'removed'],
  ['outdated files', 'acknowledged'],
])(
  'advice: a backup and salvage each bring back the records, and later writes stay (%s, %s)',
  async (cause, end) => {
    await using cluster = await BareCluster.start(1, QUIET);
    const [database, older] = [join(cluster.dataDirOf('n1'), 'log/data.mdb'), cluster.dataDirOf('older.mdb')];
    await restart(cluster, () => cpSync(database, older));
    await append(cluster, 1, 1000);
    await backUp(cluster);
    await restart(cluster, () => (cause === 'damaged store' ? rmSync(database) : cpSync(older, database)));
    const loss = await lossOn(cluster);
    expect(loss.cause).toBe(cause);
    await append(cluster, 2001, 2010);

    await follow(cluster, loss, 'restore');
    const [, path = '', node = ''] = /salvage" on (\S+) on (\w+),/.exec(loss.advice) ?? [];
    const salvage = ['salvage', '--data', join(node, path), '--to', 'salvaged'];
    expect(await runMendlog(salvage, { cwd: cluster.dataDirOf('') })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('the exports are written, but'),
    });
    const exports = readdirSync(cluster.dataDirOf('salvaged'), { recursive: true, encoding: 'utf8' });
    const salvaged = new Set<string>();
    for (const [i, file] of exports.filter((name) => name.endsWith('.jsonl')).entries()) {
      await run(
        cluster,
        'import',
        join('salvaged', file),
        '--cluster',
        cluster.urlOf('n1'),
        '--into',
        `old${i}`,
      );
      for (const line of await cluster.contents(`old${i}`)) salvaged.add(line);
    }
    if (end === 'removed') {
      const { stderr } = await runMendlog(['status', '--cluster', cluster.urlOf('n1')]);
      expect(stderr).toContain(`run "mendlog salvage" on ${path} on ${node}`);
      rmSync(join(cluster.dataDirOf(node), path), { recursive: true });
    } else await follow(cluster, loss, 'losses acknowledge');
    await expectHealthy(cluster);
    expect([await cluster.contents('copy'), [...salvaged].sort()]).toEqual([
      linesOf(1, 1000),
      linesOf(1, 1000),
    ]);
    expect(await cluster.contents('app')).toEqual(linesOf(2001, 2010));
  },
);

test('advice: after two of three disks are replaced, restoring and acknowledging keep what the third had', async () => {
  await using cluster = await BareCluster.start(3, QUIET);
  await append(cluster, 1, 100);
  await backUp(cluster);
  await append(cluster, 101, 110);
  for (const id of ['n2', 'n3']) await cluster.stop(id);
  for (const id of ['n2', 'n3']) cluster.wipe(id);
  await cluster.startAll({}, ['n2', 'n3']);
  await cluster.allSeen();
  const loss = await lossOn(cluster, ['n2', 'n3']);
  await expect(run(cluster, 'repair')).rejects.toThrow('what mendlog losses lists');
  await follow(cluster, loss, 'restore');
  await follow(cluster, loss, 'losses acknowledge');
  await run(cluster, 'repair');
  await expectHealthy(cluster);
  expect([await cluster.contents('copy'), await cluster.contents('app', 'ALL')]).toEqual([
    linesOf(1, 100),
    linesOf(1, 110),
  ]);
});
