// Reports of data loss on real nodes, in the cases that storage/corruption-sweep.slow.test.ts does not reach:
// restarts after a loss, large counts, emptied disks, gateways and tokens.

import { once } from 'node:events';
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { preferenceList } from '@mendlog/core';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { lineOf } from '@mendlog/test-support/log-lines';
import { increment, PARTITION_KINDS } from '@mendlog/test-support/partition-kinds';
import { counters } from '@mendlog/test-support/records';
import { loseSegments, segmentPaths, spoilFrames, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { backupCluster, restoreCluster } from '@mendlog/transfer';
import { expect, test } from 'vitest';
import { silentLog } from '../../src/common/log.ts';
import { SCANS_RUNNING_MAX } from '../../src/repair/verification/local-scans.ts';

const PATIENCE = { timeout: 30_000 };
const QUIET = { log: silentLog };

const healthOf = (cluster: BareCluster) => cluster.node('n1').service.health();
const historyOf = async (cluster: BareCluster) =>
  (await cluster.withClient((client) => client.cluster.history())).incidents;
/** Verifies through a client, which follows the cursor. A single call may return only the progress of the scans. */
const verifyDeeply = (cluster: BareCluster) =>
  cluster.withClient((client) => client.cluster.verify({ deep: true }));

function append(cluster: BareCluster, records: number, name = 'app') {
  return cluster.withClient((client) =>
    client.partition(name).appendAll(counters(1, records).map(lineOf), { consistency: 'ALL' }),
  );
}

async function restart(
  cluster: BareCluster,
  damage: (dataDir: string) => void = () => {},
  ids = cluster.ids,
) {
  await cluster.stopAll();
  for (const id of ids) damage(cluster.dataDirOf(id));
  await cluster.startAll();
  await cluster.allSeen();
}

function zeroFirstSegment(dataDir: string): void {
  const [path = ''] = segmentPaths(dataDir);
  writeFileSync(path, readFileSync(path).fill(0));
}

test.each([1, 3])(
  'loss: is counted once and exactly, and both it and its acknowledgement outlast restarts (nodes=%i)',
  async (nodes) => {
    await using cluster = await BareCluster.start(nodes, QUIET);
    await append(cluster, 10_000);
    await restart(cluster, loseSegments);
    const loss = {
      records: 10_000,
      isExact: true,
      nodes: cluster.ids,
      partitions: [{ fromId: 1, toId: 10_000 }],
    };
    await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ losses: [loss] });
    await restart(cluster);
    const { status, losses } = await healthOf(cluster);
    expect({ status, losses }).toMatchObject({ status: 'DEGRADED', losses: [loss] });
    expect((await historyOf(cluster)).filter(({ kind }) => kind === 'corruption')).toMatchObject([
      { status: 'lost', loss },
    ]);
    expect([
      await cluster.metric('n1', 'mendlog_losses'),
      await cluster.metric('n1', 'mendlog_lost_records'),
    ]).toEqual([1, 10_000]);

    await using gateway = await createGateway({
      listen: ['127.0.0.1:0'],
      nodes: cluster.urls,
      replicationFactor: nodes,
    });
    const response = await fetch(`${gateway.urls[0]}/api/losses/${losses?.[0]?.id}/acknowledge`, {
      method: 'POST',
    });
    expect(await response.json()).toMatchObject({ loss: { status: 'acknowledged' } });
    await append(cluster, 1000);
    await restart(cluster);
    expect(await verifyDeeply(cluster)).toMatchObject({
      isEqual: true,
      deep: { unreadableRecords: nodes * 10_000 },
    });
    expect(await cluster.metric('n1', 'mendlog_losses')).toBe(0);

    await restart(cluster, loseSegments);
    await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ losses: [{ records: 11_000 }] });
  },
);

test.each(PARTITION_KINDS)(
  'damage: a replica that has lost its blocks is repaired, and no update is lost or repeated ($kind)',
  async ({ suffix }) => {
    await using cluster = await BareCluster.start(3, QUIET);
    let app = cluster.client('n1').partition(`app${suffix}`);
    const appendOnce = () => app.append('once', { idempotencyKey: 'once' });
    const { version } = await appendOnce();
    await append(cluster, 1000, app.name);
    for (const [i, id] of cluster.ids.entries()) {
      expect(await increment(app, 'count')).toBe(2 * i + 1);
      await cluster.converged();
      await restart(cluster, loseSegments, [id]);
      // The earlier client may not have reconnected yet.
      app = cluster.client('n1').partition(app.name);
      expect(await increment(app, 'count')).toBe(2 * i + 2);
      expect(await appendOnce()).toMatchObject({ version });
      await expect
        .poll(() => verifyDeeply(cluster), PATIENCE)
        .toMatchObject({ isEqual: true, deep: { unreadableRecords: 0 } });
    }
    expect((await healthOf(cluster)).losses).toBeUndefined();
    expect(await cluster.contents(app.name, 'ALL')).toHaveLength(1002);
  },
);

test.each([
  { nodes: 1, first: 'backup' },
  { nodes: 3, first: 'backup' },
  { nodes: 3, first: 'write' },
])(
  'loss: a register with no intact copy is reported, and stops no write or backup (nodes=$nodes, first=$first)',
  async ({ nodes, first }) => {
    await using cluster = await BareCluster.start(nodes, { ...QUIET, compression: 'none' });
    let client = cluster.client('n1');
    let visits = client.partition('visits@serial');
    await append(cluster, 3);
    for (let i = 0; i < 5; i++) await increment(visits, 'count');
    // This is how the register's state begins once it is emptied.
    const state = Buffer.from('{"head":5,');
    // A wipe empties the register on every replica.
    await client.cluster.wipe();
    await restart(cluster, (dataDir) => spoilFrames(dataDir, [state], 3));
    client = cluster.client('n1');
    visits = client.partition(visits.name);
    const count = first === 'write' ? await increment(visits, 'count') : 5;
    const to = cluster.dataDirOf('backups');
    expect(await backupCluster(client, { to, allowIncomplete: true })).toMatchObject({
      partitions: 2,
      records: 4,
    });
    expect(await increment(visits, 'count')).toBe(count + 1);
    const partitions = [expect.objectContaining({ partitionId: visits.name, fromId: 6 })];
    await expect
      .poll(async () => (await healthOf(cluster)).losses, PATIENCE)
      .toEqual([expect.objectContaining({ cause: 'corrupt register', partitions })]);

    await using target = await BareCluster.start(1);
    await restoreCluster(target.client('n1'), { from: to });
    expect(await increment(target.client('n1').partition(visits.name), 'count')).toBe(count + 1);
  },
);

test.each([false, true])(
  'loss: an application without a logger gets a process warning (worker=%s)',
  async (worker) => {
    await using cluster = await BareCluster.start(1, { worker });
    await append(cluster, 3);
    const warning = once(process, 'warning');
    await restart(cluster, (dataDir) => rmSync(join(dataDir, 'log/data.mdb')));
    expect(await warning).toMatchObject([
      { code: 'MENDLOG_DATA_LOSS', message: expect.stringContaining('3 records of app') },
    ]);
  },
);

test('loss: an emptied disk loses only the partition that had no other replica', async () => {
  await using cluster = await BareCluster.start(3, QUIET);
  const client = cluster.client('n1');
  await client.createPartition('debug', { replicationFactor: 1 });
  for (const name of ['app', 'debug']) await append(cluster, 10, name);
  const [owner = ''] = (await client.cluster.proof({ partition: 'debug' })).partitions[0]?.replicas ?? [];
  for (const id of [...cluster.ids.filter((other) => other !== owner), owner]) {
    expect((await healthOf(cluster)).losses).toBeUndefined();
    await cluster.restartEmpty(id);
    await cluster.allSeen();
  }
  expect((await healthOf(cluster)).losses).toMatchObject([
    { cause: 'replaced store', partitions: [{ partitionId: 'debug' }], hasMorePartitions: false },
  ]);
  expect(await cluster.node('n1').service.verify({ partitionId: 'app' })).toMatchObject({ isEqual: true });
});

test.each(['emptied', 'down'])(
  'loss: stays reported, and can be acknowledged, when the node that found it is %s',
  async (fate) => {
    await using cluster = await BareCluster.start(3, QUIET);
    await cluster.stop('n1');
    await cluster.withClient((client) => client.partition('app').append('on two disks'));
    await cluster.stopAll();
    for (const id of ['n2', 'n3']) rmSync(join(cluster.dataDirOf(id), 'log/data.mdb'));
    for (const id of cluster.ids) await cluster.start(id);
    await expect
      .poll(async () => (await cluster.ask('n1', ({ peer }) => peer.healingEntries.query())).losses, PATIENCE)
      .toHaveLength(2);
    for (const id of fate === 'down' ? ['n3'] : ['n2', 'n3']) {
      await cluster.stop(id);
      if (fate === 'down') continue;
      cluster.wipe(id);
      await cluster.start(id);
      await cluster.allSeen();
    }
    const { losses } = await healthOf(cluster);
    expect(losses).toMatchObject([{ records: 1, nodes: ['n2', 'n3'] }]);
    await cluster.withClient((client) => client.cluster.acknowledgeLoss(losses?.[0]?.id ?? ''));
    if (fate === 'down') await cluster.start('n3');
    await expect.poll(() => cluster.node('n3').service.verify(), PATIENCE).toMatchObject({ isEqual: true });
  },
);

test.each(['down', 'emptied', 'back after the acknowledgement'])(
  'loss: the ID under which a replica has shown corrupt records works when that replica is %s',
  async (fate) => {
    await using cluster = await BareCluster.start(3, QUIET);
    await append(cluster, 1000);
    await restart(cluster, loseSegments);
    const everywhere = { losses: [{ nodes: cluster.ids, isExact: true }] };
    await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject(everywhere);
    await cluster.stopAll();
    for (const id of cluster.ids) cluster.copy(id, `lost-${id}`);
    for (const shower of cluster.ids) {
      for (const id of cluster.ids) cluster.copy(`lost-${id}`, id);
      await cluster.startAll();
      await cluster.allSeen();
      const [{ id = '' } = {}] =
        (await cluster.ask(shower, ({ peer }) => peer.healingEntries.query())).losses ?? [];
      const other = shower === 'n1' ? 'n2' : 'n1';
      const acknowledge = (given: string) =>
        cluster.withClient((client) => client.cluster.acknowledgeLoss(given));
      if (fate === 'emptied') await cluster.restartEmpty(shower);
      else await cluster.stop(fate === 'down' ? shower : other);
      await expect(acknowledge(`${id}0`)).rejects.toMatchObject({ code: 'NOT_FOUND' });
      if (fate !== 'down' && fate !== 'emptied') {
        await acknowledge(id);
        await cluster.start(other);
      }
      await cluster.allSeen();
      expect(await acknowledge(id)).toMatchObject({ loss: { status: 'acknowledged' } });
      for (const node of cluster.ids.filter((one) => one !== shower))
        expect(await cluster.metric(node, 'mendlog_losses')).toBe(0);
      await cluster.stopAll();
    }
  },
);

test('loss: a write at ANY whose hints are all corrupt is reported', async () => {
  await using cluster = await BareCluster.start(2, { ...QUIET, replicationFactor: 1 });
  const [owner = ''] = preferenceList('app', cluster.ids, 1).primaries;
  const carriers = cluster.ids.filter((id) => id !== owner);
  await cluster.stop(owner);
  await cluster.withClient((client) =>
    client.partition('app').append('only in a hint', { consistency: 'ANY' }),
  );
  await restart(
    cluster,
    (dataDir) => {
      const path = join(dataDir, 'log/data.mdb');
      writeFileSync(
        path,
        readFileSync(path, 'latin1').replaceAll('only in a hint', 'ONLY in a hint'),
        'latin1',
      );
    },
    carriers,
  );
  await expect
    .poll(() => healthOf(cluster), PATIENCE)
    .toMatchObject({ losses: [{ cause: 'corrupt hint', partitions: [{ partitionId: 'app' }] }] });
  await append(cluster, 3);
  const [{ id = '' } = {}] = (await healthOf(cluster)).losses ?? [];
  await cluster.withClient((client) => client.cluster.acknowledgeLoss(id));
  await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ status: 'UP' });
  expect(await cluster.contents('app')).toHaveLength(3);
});

test('damage: a file that compaction has written is kept if the database knows only the one that it replaced', async () => {
  await using cluster = await BareCluster.start(1, QUIET);
  await append(cluster, 1000);
  await restart(cluster, (dataDir) =>
    renameSync(segmentPaths(dataDir)[0] ?? '', join(dataDir, 'log/0000000002.segment')),
  );
  await expect
    .poll(() => healthOf(cluster), PATIENCE)
    .toMatchObject({ losses: [{ setAside: [{ path: 'set-aside/files-1' }] }] });
  await restart(cluster);
  expect(readdirSync(join(cluster.dataDirOf('n1'), 'set-aside'))).toEqual(['files-1']);
  expect(segmentPaths(join(cluster.dataDirOf('n1'), 'set-aside/files-1'))).toHaveLength(1);
});

test('loss: a corrupt record of losses is itself reported', async () => {
  await using cluster = await BareCluster.start(1, QUIET);
  await append(cluster, 3);
  await restart(cluster, (dataDir) =>
    writeFileSync(join(dataDir, 'losses.json'), '{"format":1,"entries":[]}'),
  );
  expect(await healthOf(cluster)).toMatchObject({
    status: 'DEGRADED',
    losses: [{ cause: 'unreadable loss file' }],
  });
  const [{ id = '' } = {}] = (await healthOf(cluster)).losses ?? [];
  await cluster.withClient((client) => client.cluster.acknowledgeLoss(id));
  expect(await healthOf(cluster)).toMatchObject({ status: 'UP' });
  expect(await cluster.contents('app')).toHaveLength(3);
});

test('loss: a token sees only its own partitions, and needs `operate` to read bytes or acknowledge', async () => {
  await using cluster = await BareCluster.start(1, QUIET);
  for (const name of ['ann.app', 'bob.secret']) await append(cluster, 500, name);
  const { token } = await cluster.withClient((client) =>
    client.createToken('ann', { read: ['*'], prefix: 'ann.' }),
  );
  await restart(cluster, loseSegments);
  await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ losses: [{ records: 1000 }] });
  const ann = cluster.client('n1', { token });
  const reports = [await ann.cluster.verify(), await ann.cluster.history(), await ann.health()];
  const loss = { records: 500, partitions: [{ partitionId: 'app' }] };
  expect(reports).toMatchObject([
    { isEqual: false, losses: [loss] },
    { incidents: [{ loss }] },
    { status: 'DEGRADED' },
  ]);
  expect(JSON.stringify(reports)).not.toMatch(/secret|ann\./);
  for (const call of [
    () => ann.cluster.verify({ deep: true }),
    () => ann.cluster.losses(),
    () => ann.cluster.acknowledgeLoss('a'),
  ])
    await expect(call()).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('damage: one finding has the whole file repaired without a scrub, and the history counts every record', async () => {
  await using cluster = await BareCluster.start(3, { scrub: { bytesPerSecondMax: 0 } });
  await append(cluster, 20_000);
  // A starting node reads the last record.
  await restart(cluster, zeroFirstSegment, ['n1']);
  const replaced = async () =>
    (await historyOf(cluster)).reduce((sum, { repairedBy }) => sum + repairedBy.replacement, 0);
  await expect.poll(replaced, PATIENCE).toBe(20_000);
  expect(await verifyDeeply(cluster)).toMatchObject({
    isEqual: true,
    deep: { corruptRecords: 0 },
  });
});

test.each([
  ['repaired its index', spoilIndex],
  [
    'has been set aside. Every partition had an intact copy',
    (dataDir: string) => rmSync(join(dataDir, 'log/data.mdb')),
  ],
])('damage: the history says that a node "%s", and verification passes', async (words, damage) => {
  await using cluster = await BareCluster.start(3);
  await append(cluster, 10);
  await restart(cluster, damage, ['n1']);
  expect((await historyOf(cluster)).map(({ summary }) => summary).join()).toContain(words);
  expect(await cluster.node('n1').service.verify()).toMatchObject({ isEqual: true });
});

test('deep verification: finds and repairs what the hashes do not show', async () => {
  await using cluster = await BareCluster.start(3);
  await append(cluster, 1000);
  await restart(cluster);
  await append(cluster, 1000);
  await restart(cluster, zeroFirstSegment, ['n2']);
  const { cluster: admin } = cluster.client('n1');
  expect(await admin.verify()).toMatchObject({ isEqual: true });
  for (const corruptRecords of [1000, 0])
    expect(await admin.verify({ deep: true })).toMatchObject({ isEqual: true, deep: { corruptRecords } });
  await cluster.stop('n3');
  expect(await admin.verify({ deep: true })).toMatchObject({
    isEqual: false,
    nodes: [{ node: 'n3', problem: 'down' }],
  });
});

test('deep verification: keeps to its rate, continues on any node or gateway, and only a few run at a time', async () => {
  await using cluster = await BareCluster.start(3);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  await append(cluster, 2000);
  const urls = [...gateway.urls, ...Object.values(cluster.urls)];
  const call = async (turn: number, query: string) =>
    (await fetch(`${urls[turn % urls.length]}/api/verify?deep=true&waitMs=0&${query}`)).json();
  const [startMs, rate] = [performance.now(), 200_000];
  let result = await call(0, `bytesPerSecondMax=${rate}`);
  expect(result).toMatchObject({ isEqual: false, next: expect.any(String), deep: { totalRecords: 6000 } });
  for (let turn = 1; result.next !== undefined; turn++)
    result = await call(turn, `bytesPerSecondMax=${rate}&cursor=${result.next}`);
  expect(result).toMatchObject({ isEqual: true, deep: { records: 6000 } });
  expect(performance.now() - startMs).toBeGreaterThan((900 * result.deep.bytes) / 3 / rate);

  await Promise.all(counters(1, SCANS_RUNNING_MAX).map((turn) => call(turn, 'bytesPerSecondMax=1')));
  expect(JSON.stringify(await call(0, 'bytesPerSecondMax=1'))).toContain('OVERLOADED');
});

test('scrub: continues after a restart, without its pause', async () => {
  await using cluster = await BareCluster.start(1, { compression: 'none' });
  await append(cluster, 10_000);
  await cluster.stopAll();
  await cluster.startAll({ scrub: { pauseMs: 0, bytesPerSecondMax: 50_000 } });
  await expect.poll(() => cluster.metric('n1', 'mendlog_scrub_records_total'), PATIENCE).toBeGreaterThan(0);
  const before = await cluster.metric('n1', 'mendlog_scrub_records_total');
  await restart(cluster);
  await expect.poll(() => cluster.metric('n1', 'mendlog_scrub_walks_total'), PATIENCE).toBe(1);
  expect(await cluster.metric('n1', 'mendlog_scrub_records_total')).toBeLessThanOrEqual(10_000 - before);
});
