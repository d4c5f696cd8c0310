// Real nodes that are restarted with a different node list or replication factor than their records were placed by,
// and duplicate node IDs.
import { join } from 'node:path';
import { decodeFrame, encodeDraft, packItems, preferenceList, putKey } from '@mendlog/core';
import { createGateway, createNode, type Service } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { restoreBackup } from '@mendlog/transfer/offline';
import { describe, expect, test } from 'vitest';

const PARTITION = 'settings';
const ANY_PORT = '127.0.0.1:0';

async function put(service: Service, value: string): Promise<void> {
  const group = packItems(PARTITION, [encodeDraft({ key: 'k', value: Buffer.from(value) })]);
  expect(await service.write([group], {})).toMatchObject([{ ok: true }]);
}

async function get(service: Service): Promise<string | undefined> {
  const [outcome] = await service.readKeys([{ partition: PARTITION, key: putKey('k') }], 'QUORUM');
  if (outcome?.ok !== true) return outcome?.error.code;
  return outcome.frame && Buffer.from(decodeFrame(outcome.frame).value).toString();
}

const badConfig = (message: RegExp) => ({ code: 'BAD_CONFIG', message: expect.stringMatching(message) });

async function stopAll(cluster: BareCluster): Promise<void> {
  for (const { id } of cluster.running) await cluster.stop(id);
}

test('layout: raising the replication factor is refused if records exist, and the old factor still works (1 to 3)', async () => {
  await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
  const [lead = ''] = preferenceList(PARTITION, cluster.ids, 1).primaries;
  const others = cluster.ids.filter((id) => id !== lead);
  await put(cluster.node(others[0] ?? '').service, 'blue');
  await stopAll(cluster);
  await expect(cluster.start(lead, { replicationFactor: 3 })).rejects.toMatchObject(
    badConfig(/ were placed on n1, n2, n3 with replication\.factor 1, .* with replication\.factor 3: start /),
  );
  // Those without records do not know what others have: they wait for it.
  await Promise.all(others.map((id) => cluster.start(id, { replicationFactor: 3 })));
  for (const { service } of cluster.running) expect(await get(service)).toBe('UNAVAILABLE');
  await stopAll(cluster);
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  await cluster.allSeen();
  for (const { service } of cluster.running) expect(await get(service)).toBe('blue');
});

test('layout: directories restored from a backup accept a higher replication factor and lose no records (1 to 3)', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
  const [lead = ''] = preferenceList(PARTITION, cluster.ids, 1).primaries;
  await put(cluster.node(lead).service, 'blue');
  const dataDirs = new Map(cluster.ids.map((id) => [id, join(folder.path, id)]));
  for (const [id, dataDir] of dataDirs) {
    const backup = join(folder.path, `backup-${id}`);
    await cluster.node(id).backup(backup);
    await restoreBackup({ from: backup, to: dataDir });
  }
  await stopAll(cluster);
  const start = (id: string) => cluster.start(id, { replicationFactor: 3, dataDir: dataDirs.get(id) ?? '' });
  await Promise.all(cluster.ids.map(start));
  await cluster.allSeen();
  await cluster.stop(lead);
  for (const { service } of cluster.running) expect(await get(service)).toBe('blue');
});

test('layout: a dead node is replaced, and the next one after the first is in sync (n=3)', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.stop('n3');
  await put(cluster.node('n1').service, 'on n1 and n2');
  await stopAll(cluster);
  const { n1 = '', n2 = '', n3 = '' } = cluster.urls;
  const first = { peers: { n1, n2, n4: n3 } };
  const second = { peers: { n1, n5: n2, n4: n3 } };
  const asNew = (id: string, url: string) => ({ listen: new URL(url).host, dataDir: cluster.dataDirOf(id) });
  await Promise.all(['n1', 'n2'].map((id) => cluster.start(id, first)));
  await cluster.stop('n1');
  // n4 has not been there yet, so n1 may be the only one that has some record.
  await expect(cluster.start('n1', second)).rejects.toMatchObject(badConfig(/ were placed on n1, n2, n3 /));
  await Promise.all([cluster.start('n1', first), cluster.start('n4', { ...first, ...asNew('n4', n3) })]);
  await cluster.allSeen();
  expect(await get(cluster.node('n4').service)).toBe('on n1 and n2');
  await soon(
    'n1 to take the next change',
    async () => {
      await cluster.stop('n1');
      return await cluster.start('n1', second).then(
        () => 'started',
        async () => await cluster.start('n1', first),
      );
    },
    (outcome) => outcome === 'started',
  );
  await cluster.stop('n1');
  await expect(cluster.start('n1', { peers: { n1, n2, n3 } })).rejects.toMatchObject(
    badConfig(/^n3 was replaced by another node, .*: start it with a new ID/),
  );
});

test('layout: a node with another replication factor is refused with both layouts', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(2);
  await cluster.stop('n2');
  const options = { id: 'n2', dataDir: folder.path, listen: ANY_PORT, peers: cluster.urls };
  await expect(createNode({ ...options, replicationFactor: 1 })).rejects.toMatchObject(
    badConfig(/^n2 was started with n1, n2 with replication\.factor 1, and n1 with n1, n2 /),
  );
});

test('layout: a node that is not in the peer list logs that', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(2);
  const { log, warnings } = recordingLog();
  const options = { id: 'n3', dataDir: folder.path, listen: ANY_PORT, peers: cluster.urls, log };
  await using _stranger = await createNode(options);
  expect(warnings).toContain('n3 is not in the peer list of n1: add it to that list, or stop n3');
});

test('layout: a gateway with another list of nodes logs both lists', async () => {
  await using cluster = await BareCluster.start(2);
  const { log, warnings } = recordingLog();
  await using _gateway = await createGateway({ listen: [ANY_PORT], nodes: { n1: cluster.urlOf('n1') }, log });
  expect(warnings.join('\n')).toMatch(/^n1 was started with n1, n2 .*, but this gateway with n1 with/m);
});

describe.each(['an empty folder', 'a copy of the folder'])('duplicate node ID, with %s', (what) => {
  /** Returns the options of a second process that calls itself n2. */
  async function impostorIn(cluster: BareCluster) {
    if (what === 'a copy of the folder') {
      await cluster.stop('n2');
      cluster.copy('n2', 'impostor');
      await cluster.start('n2');
      await cluster.allSeen();
    }
    return { id: 'n2', dataDir: cluster.dataDirOf('impostor'), listen: ANY_PORT, peers: cluster.urls };
  }

  test('the second process is refused with both addresses, and the others keep running', async () => {
    await using cluster = await BareCluster.start(2);
    const message = `^duplicate node ID n2: it runs at ${cluster.urls.n2} and at 127\\.0\\.0\\.1:0 on .+, and n1 `;
    await expect(createNode(await impostorIn(cluster))).rejects.toMatchObject(badConfig(new RegExp(message)));
    await cluster.allSeen();
    for (const { service } of cluster.running) await put(service, 'x');
  });

  test('a process that started while the real node was down is cut off when that node returns', async () => {
    await using cluster = await BareCluster.start(2);
    const options = await impostorIn(cluster);
    await put(cluster.node('n1').service, 'x');
    await cluster.stop('n2');
    await using impostor = await createNode(options);
    const statusOfN1 = async () =>
      (await impostor.service.health()).nodes.find(({ id }) => id === 'n1')?.status;
    expect(await statusOfN1()).toBe('UP');
    await cluster.start('n2');
    await cluster.allSeen();
    await soon('the impostor to be cut off', statusOfN1, (status) => status === 'DOWN');
    for (const { service } of cluster.running) await put(service, 'y');
  });
});
