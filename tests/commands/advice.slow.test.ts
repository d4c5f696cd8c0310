// Each test reaches a state whose message advises removing or restoring something, and does what the message says. The
// problem must then be gone, and every record that was intact must still be there.
import { mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { mendlog, runBash } from '@mendlog/test-support/command';
import { frame, groupOf } from '@mendlog/test-support/records';
import { loadRelease } from '@mendlog/test-support/releases';
import { loseSegments, segmentPaths, spoilBlock } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';

const earlier = await loadRelease('4378b67');
const QUIET = { log: { debug() {}, info() {}, warn() {} } };
const SOON = { timeout: 30_000 };
const TIMEOUT_MS = 120_000;

/** Runs a script in the cluster's folder. Its commands use the cluster, unless they name a data directory. */
async function run(cluster: BareCluster, script: string) {
  const env = script.includes('--data') ? {} : { MENDLOG_CLUSTER: cluster.running[0]?.url };
  const { status, stdout, stderr } = await runBash(script, { cwd: cluster.dataDirOf('.'), env });
  return { status, text: stdout + stderr };
}

/** Runs a salvage that writes its exports, and fails because they may be incomplete. */
async function salvageInPart(cluster: BareCluster, script: string): Promise<string> {
  const { status, text } = await run(cluster, script);
  expect([status, text]).toEqual([1, expect.stringContaining('the exports are written, but')]);
  return text;
}

async function succeed(cluster: BareCluster, script: string): Promise<string> {
  const { status, text } = await run(cluster, script);
  expect(status, `${script}\n${text}`).toBe(0);
  return text;
}

/** The commands that a message quotes. */
const commandsIn = (message: string) =>
  [...message.matchAll(/"(mendlog [^"]+)"/g)].map(([, text = '']) => text);

const obstacleOf = (cluster: BareCluster) =>
  cluster.withClient((client) => client.cluster.wipe({ waitMs: 0 }).then(() => 'none', String));

async function awaitObstacle(cluster: BareCluster, pattern: RegExp): Promise<string> {
  let obstacle = '';
  const next = async () => {
    obstacle = await obstacleOf(cluster);
    return obstacle;
  };
  await expect.poll(next, SOON).toMatch(pattern);
  return obstacle;
}

/** Writes lines that fill several blocks, and has them compressed. */
async function writeBlocks(cluster: BareCluster, count = 6000): Promise<void> {
  await cluster.withClient(async (client) => {
    for (let from = 0; from < count; from += 1000) {
      const lines = Array.from({ length: 1000 }, (_, i) => `line ${from + i} ${'x'.repeat(500)}`);
      await client.partition('app').appendAll(lines, { consistency: 'ALL' });
    }
    await client.cluster.wipe();
  });
}

/** Makes the store of a stopped node unusable, so that the node sets it aside. */
const spoilStore = (cluster: BareCluster) => {
  const path = join(cluster.dataDirOf('n1'), 'log/data.mdb');
  writeFileSync(path, Buffer.alloc(8192), { flag: 'r+' });
};

test(
  'advice: a wipe after a loss that lost nothing needs only an acknowledgement',
  async () => {
    await using cluster = await BareCluster.start(3, QUIET);
    await cluster.client('n1').partition('app').appendAll(['a', 'b'], { consistency: 'ALL' });
    for (const id of ['n2', 'n3']) await cluster.stop(id);
    for (const id of ['n2', 'n3']) cluster.wipe(id);
    await cluster.startAll({}, ['n2', 'n3']);
    await cluster.allSeen();
    const obstacle = await awaitObstacle(cluster, /acknowledge/);
    expect(obstacle).not.toMatch(/corrupt|trim/);
    for (const command of commandsIn(obstacle)) await succeed(cluster, command);
    await succeed(cluster, 'mendlog wipe');
    expect(await cluster.contents('app', 'ALL')).toEqual(['a', 'b']);
  },
  TIMEOUT_MS,
);

test(
  'advice: a wipe gets past paused repair, a corrupt replica and a lost node',
  async () => {
    await using cluster = await BareCluster.start(3, QUIET);
    await writeBlocks(cluster);
    await cluster.stop('n3');
    spoilBlock(cluster.dataDirOf('n3'));
    await cluster.client('n1').erase('app', 'line 3000');
    await awaitObstacle(cluster, /n3 is down: start it/);
    await cluster.start('n3');
    await cluster.allSeen();
    await succeed(cluster, 'mendlog jobs pause');
    await cluster.storeOnlyOn('n1', [groupOf('other', [frame(1, '"only on n1"')])]);
    await succeed(cluster, commandsIn(await awaitObstacle(cluster, /repair is paused/))[0] ?? '');
    await run(cluster, 'mendlog verify --deep');
    await succeed(cluster, 'mendlog wipe');
    await cluster.stop('n3');
    await awaitObstacle(cluster, /remove it if it is lost for good/);
    expect((await run(cluster, 'mendlog cluster remove n3 --factor 2 --yes')).text).toContain('--gone');
    expect(await succeed(cluster, 'mendlog cluster remove n3 --gone --factor 2 --yes')).toContain(
      'unless you need',
    );
    cluster.wipe('n3');
    await succeed(cluster, 'mendlog wipe');
    expect(await cluster.contents('app', 'ALL')).toHaveLength(5999);
    expect(await cluster.contents('other', 'ALL')).toEqual(['only on n1']);
  },
  TIMEOUT_MS,
);

test.each([
  { nodes: 1, spoil: spoilBlock },
  { nodes: 3, spoil: spoilBlock },
  { nodes: 1, spoil: loseSegments },
])(
  'advice: a wipe gives up only the records without an intact copy (nodes=$nodes, $spoil.name)',
  async ({ nodes, spoil }) => {
    await using cluster = await BareCluster.start(nodes, QUIET);
    await cluster.client('n1').partition('other').append('kept', { consistency: 'ALL' });
    await writeBlocks(cluster);
    let client = cluster.client('n1');
    await client.erase('app', '*00');
    await client.partition('app').append('after the damage', { consistency: 'ALL' });
    const versions = (await all(client.partition('app').scan())).map(({ version }) => version);
    await cluster.stopAll();
    for (const id of cluster.ids) spoil(cluster.dataDirOf(id));
    await cluster.startAll();
    await cluster.allSeen();
    client = cluster.client('n1');
    await client.cluster.verify({ deep: true });
    const loss = await awaitObstacle(cluster, /acknowledge/);
    const [{ partitions = [] } = {}] = (await client.health()).losses ?? [];
    const { fromId = 0, toId = 0 } = partitions.find(({ partitionId }) => partitionId === 'app') ?? {};
    const intact = versions.filter(
      (one) => Number.parseInt(one, 10) < Number(fromId) || Number.parseInt(one, 10) > Number(toId),
    );
    for (const command of commandsIn(loss)) await succeed(cluster, command);
    if (nodes > 1) {
      await cluster.stop('n3');
      expect((await run(cluster, 'mendlog erase app --unreadable --yes')).text).toContain(
        'may have intact copies',
      );
      await cluster.start('n3');
      await cluster.allSeen();
    }
    for (const _ of partitions) {
      const obstacle = await awaitObstacle(cluster, /--unreadable|^none$/);
      for (const command of commandsIn(obstacle).slice(0, 2))
        await run(cluster, command.replace('--unreadable', '--unreadable --yes'));
    }
    await succeed(cluster, 'mendlog wipe; mendlog verify --deep');
    expect(intact.length).toBeGreaterThan(spoil === spoilBlock ? 3000 : 0);
    expect((await all(client.partition('app').scan())).map(({ version }) => version)).toEqual(intact);
  },
  TIMEOUT_MS,
);

test(
  'advice: lost records that directly follow an erased one can be given up',
  async () => {
    await using cluster = await BareCluster.start(1, QUIET);
    await writeBlocks(cluster);
    const app = cluster.client('n1').partition('app');
    await app.erase([(await app.read(1))?.version ?? '']);
    await app.append('after the damage');
    await cluster.stopAll();
    loseSegments(cluster.dataDirOf('n1'));
    await cluster.startAll();
    await succeed(cluster, 'mendlog erase app --unreadable --no-wipe --yes');
    expect(await cluster.contents('app')).toEqual(['after the damage']);
  },
  TIMEOUT_MS,
);

test(
  'advice: what erase and delete leave can be removed as they say',
  async () => {
    await using cluster = await BareCluster.start(1);
    const app = cluster.client('n1').partition('app');
    const [{ version } = { version: '' }] = await app.appendAll(['mistake', 'secret', 'kept']);
    await app.put('key', 'secret');
    await cluster.client('n1').partition('whole').append('unwanted');
    await succeed(cluster, 'mendlog backup --cluster $MENDLOG_CLUSTER --to backups');
    expect(await run(cluster, `mendlog delete app ${version}`)).toMatchObject({
      status: 1,
      text: expect.stringContaining('mendlog erase --record'),
    });
    await app.put(version, 'a key that is named after a record');
    await succeed(cluster, `mendlog delete app ${version}`);
    await succeed(cluster, `mendlog erase app --record ${version} --yes`);
    expect((await run(cluster, 'mendlog erase app secret --yes')).text).toContain(
      'Remove them with mendlog delete',
    );
    expect(await succeed(cluster, 'mendlog delete app key; mendlog erase app secret --yes')).toMatch(
      /take a backup now.*until you prune/s,
    );
    expect((await run(cluster, "mendlog erase whole '' --yes")).text).toContain(
      'drop the partition and wipe',
    );
    await succeed(cluster, 'mendlog partitions drop whole --yes; mendlog wipe');
    await succeed(cluster, 'mendlog backup --cluster $MENDLOG_CLUSTER --to backups');
    const restore = 'mendlog restore backups --cluster $MENDLOG_CLUSTER --partition app --backup 1 --into';
    await succeed(cluster, `${restore} old; mendlog backups prune --from backups --keep 1 --yes`);
    expect([await cluster.contents('app'), await cluster.contents('old')]).toEqual([
      ['kept'],
      ['kept', 'key=secret'],
    ]);
    expect((await run(cluster, `${restore} pruned`)).text).toContain('no backup 1');
  },
  TIMEOUT_MS,
);

test(
  'advice: stores that were set aside are salvaged before they are removed, also when there are too many',
  async () => {
    await using cluster = await BareCluster.start(1, QUIET);
    const aside = join(cluster.dataDirOf('n1'), 'set-aside');
    for (const value of ['1', '2', '3', '4']) {
      if (value !== '1') await cluster.start('n1');
      await cluster.withClient((client) => client.partition('app').append(value));
      await cluster.stopAll();
      spoilStore(cluster);
    }
    expect((await run(cluster, 'mendlog check --data n1')).text).toMatch(
      /run mendlog salvage --data \S*n1 --to DIR/,
    );
    expect(await salvageInPart(cluster, 'mendlog salvage --data n1 --to direct')).toContain(
      'app.jsonl: 1 record',
    );
    await expect(cluster.start('n1')).rejects.toThrow('move them out of the data directory');
    renameSync(aside, cluster.dataDirOf('moved'));
    await cluster.start('n1');
    await cluster.stopAll();
    expect((await run(cluster, 'mendlog check --data n1')).text).toContain('run mendlog salvage on it');
    await cluster.start('n1');
    expect((await run(cluster, 'mendlog status')).text).toContain(
      'run "mendlog salvage" on set-aside/store-1',
    );
    await awaitObstacle(cluster, /acknowledge|salvage what you need, and delete it/);
    const stores = [
      ...readdirSync(cluster.dataDirOf('moved')).map((name) => `moved/${name}`),
      'n1/set-aside/store-1',
    ];
    for (const [i, store] of stores.entries()) {
      await salvageInPart(cluster, `mendlog salvage --data ${store} --to out${i}`);
      await succeed(cluster, `mendlog import out${i}/app.jsonl --into app${i} --cluster $MENDLOG_CLUSTER`);
      expect(await cluster.contents(`app${i}`)).toEqual([`${i + 1}`]);
    }
    rmSync(aside, { recursive: true });
    for (const command of commandsIn(await obstacleOf(cluster))) await succeed(cluster, command);
    await succeed(cluster, 'mendlog wipe');
    expect((await run(cluster, 'mendlog status')).text).not.toContain('salvage');
  },
  TIMEOUT_MS,
);

test(
  'advice: check has corrupt records replaced from a backup, without losing later writes',
  async () => {
    await using cluster = await BareCluster.start(1, QUIET);
    await writeBlocks(cluster);
    await cluster.backUp('n1', 'backup');
    await cluster.withClient((client) => client.partition('app').append('later'));
    await cluster.stopAll();
    spoilBlock(cluster.dataDirOf('n1'));
    expect((await run(cluster, 'mendlog check --data n1')).text).toContain(
      'restore a backup to another directory',
    );
    await succeed(
      cluster,
      `mendlog restore backup --to another
    mendlog export --data another --partition app | mendlog import - --data n1
    mendlog check --data n1`,
    );
    await cluster.start('n1');
    expect(await cluster.contents('app')).toHaveLength(6001);
  },
  TIMEOUT_MS,
);

test(
  'advice: an interrupted export is deleted and repeated',
  async () => {
    await using cluster = await BareCluster.start(1);
    await writeBlocks(cluster, 30_000);
    const file = cluster.dataDirOf('app.jsonl');
    const args = ['export', '--cluster', cluster.urlOf('n1'), '--partition', 'app', '--to', file];
    await using interrupted = mendlog(args);
    await expect.poll(() => statSync(file).size, { ...SOON, interval: 1 }).toBeGreaterThan(0);
    interrupted.kill('SIGINT');
    expect((await interrupted.ended).stderr).toContain(`delete ${file}, if it was begun, and export again`);
    rmSync(file);
    expect(await succeed(cluster, `mendlog ${args.join(' ')}`)).toContain('30000 records');
  },
  TIMEOUT_MS,
);

test(
  'advice: the directory that a migration has copied can be removed',
  async () => {
    await using cluster = await BareCluster.start(1, QUIET, earlier.createNode);
    await using client = earlier.createClient({ nodes: [cluster.urlOf('n1')] });
    await client.partition('app').append('kept');
    await cluster.stopAll();
    await succeed(
      cluster,
      'cp -r n1 other; cp -r n1 store-1; mkdir other/set-aside; mv store-1 other/set-aside',
    );
    expect(await succeed(cluster, 'mendlog migrate --data other --to unused')).toContain(
      'except for set-aside',
    );
    expect(await succeed(cluster, 'mendlog migrate --data n1 --to new')).toMatch(/then remove \S*n1\n/);
    cluster.wipe('n1');
    expect(await succeed(cluster, 'mendlog export --data new --partition app')).toContain(btoa('"kept"'));
  },
  TIMEOUT_MS,
);

test(
  'advice: the writes of a node that was rolled back are imported after it has rejoined',
  async () => {
    await using cluster = BareCluster.empty();
    const warnings: string[] = [];
    const log = {
      debug() {},
      info() {},
      warn: (...all: unknown[]) => void warnings.push(JSON.stringify(all)),
    };
    await cluster.start('a');
    await cluster.stop('a');
    cluster.copy('a', 'before');
    const client = await cluster.form(['a', 'b', 'c']);
    await client.partition('app').append('in the cluster', { consistency: 'ALL' });
    await cluster.stopAll();
    cluster.copy('before', 'a');
    await cluster.start('a', { log });
    await cluster.withClient((own) => own.partition('app').append('alone'));
    await cluster.startAll(QUIET, ['b', 'c']);
    await expect.poll(() => warnings.join(), SOON).toMatch('Move its data directory aside');
    await cluster.stop('a');
    renameSync(cluster.dataDirOf('a'), cluster.dataDirOf('aside'));
    await cluster.start('a', { join: [cluster.node('b').url] });
    await cluster.allSeen();
    await succeed(cluster, 'mendlog export --data aside --partition app --to app.jsonl');
    await succeed(cluster, 'mendlog import app.jsonl --into forked --cluster $MENDLOG_CLUSTER');
    expect([await cluster.contents('app', 'ALL'), await cluster.contents('forked')]).toEqual([
      ['in the cluster'],
      ['alone'],
    ]);
  },
  TIMEOUT_MS,
);

test(
  'advice: nodes that may hold the only copies are restored before one of them is removed',
  async () => {
    await using cluster = BareCluster.empty();
    const client = await cluster.form(['a', 'b', 'c'], { replicationFactor: 1 });
    const names = Array.from({ length: 20 }, (_, i) => `p${i}`);
    await Promise.all(names.map((name) => client.partition(name).append(name)));
    await cluster.backUp('c', 'backup');
    await cluster.stop('c');
    await expect
      .poll(() => client.cluster.plan({ gone: ['c'] }).then(String, String), SOON)
      .toContain('start or restore them first');
    await cluster.restore('backup', 'c');
    await cluster.start('c', { replicationFactor: 1 });
    await cluster.allSeen();
    await client.cluster.change({ remove: ['c'] });
    await cluster.stop('c');
    expect(await Promise.all(names.map((name) => cluster.contents(name)))).toEqual(
      names.map((name) => [name]),
    );
  },
  TIMEOUT_MS,
);

test(
  'advice: a node starts once its many sets of files are moved out, and its records can be salvaged',
  async () => {
    await using cluster = await BareCluster.start(1, QUIET);
    await writeBlocks(cluster, 1000);
    await cluster.stopAll();
    const dataDir = cluster.dataDirOf('n1');
    for (let i = 1; i <= 32; i++) mkdirSync(join(dataDir, `set-aside/files-${i}`), { recursive: true });
    renameSync(segmentPaths(dataDir)[0] ?? '', join(dataDir, 'log/0000000099.segment'));
    await expect(cluster.start('n1')).rejects.toThrow(
      /32 times already.*move them out of the data directory/,
    );
    renameSync(join(dataDir, 'set-aside'), cluster.dataDirOf('moved'));
    await cluster.start('n1');
    await cluster.stopAll();
    renameSync(join(dataDir, 'set-aside'), cluster.dataDirOf('later'));
    expect(await salvageInPart(cluster, 'mendlog salvage --data later/files-1 --to out')).toContain(
      '1000 records',
    );
  },
  TIMEOUT_MS,
);

test(
  'advice: a node that has records of its own, or was in an aborted change, is added with an empty directory',
  async () => {
    await using cluster = BareCluster.empty();
    await cluster.start('d');
    await cluster.withClient((own) => own.partition('own').append('alone'));
    await cluster.stopAll();
    const client = await cluster.form(['a', 'b', 'c']);
    const names = Array.from({ length: 8 }, (_, i) => `p${i}`);
    const value = 'x'.repeat(100_000);
    for (const name of names) await client.partition(name).append(value, { consistency: 'ALL' });
    const joining = { ...QUIET, join: [cluster.node('a').url] };
    const refusal = () => client.cluster.plan({ add: ['d'] }).then(() => 'none', String);
    const emptied = async (aside: string) => {
      await cluster.stop('d');
      renameSync(cluster.dataDirOf('d'), cluster.dataDirOf(aside));
      await cluster.start('d', joining);
      await expect.poll(refusal, SOON).toBe('none');
    };
    await cluster.start('d', joining);
    await expect.poll(refusal, SOON).toMatch(/has data of its own: move its data directory aside.*export/);
    await emptied('aside');

    const slow = client.cluster.change({ add: ['d'], bytesPerSecond: 1000 }).catch(String);
    await expect.poll(async () => (await client.cluster.status()).change, SOON).toBeDefined();
    await client.cluster.abort();
    await slow;
    await expect.poll(refusal, SOON).toMatch(/empty data directory/);
    await emptied('aborted');
    await client.cluster.change({ add: ['d'] });
    await succeed(cluster, 'mendlog export --data aside --partition own --to own.jsonl');
    await succeed(cluster, 'mendlog import own.jsonl --cluster $MENDLOG_CLUSTER');
    expect(await cluster.contents('own', 'ALL')).toEqual(['alone']);
    for (const name of names) expect(await cluster.contents(name, 'ALL')).toEqual([value]);
  },
  TIMEOUT_MS,
);
