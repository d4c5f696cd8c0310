// Earlier releases beside this build. The previous one works with it, older ones are refused, and the data of all opens.

import { type Client, createClient } from '@mendlog/client';
import { createGateway, createNode } from '@mendlog/node';
import { readMeta } from '@mendlog/storage';
import { BareCluster, type Create } from '@mendlog/test-support/bare-cluster';
import { allValues } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { countOf } from '@mendlog/test-support/count';
import { eventually, soon } from '@mendlog/test-support/eventually';
import { LOG_FORMATS, WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf } from '@mendlog/test-support/matchers';
import { groupOf, version } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE, type Release } from '@mendlog/test-support/releases';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { valuesUntil } from '@mendlog/test-support/tails';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { CLOSED, ownerOf, statusOf } from '@mendlog/test-support/token-requests';
import { expect, test } from 'vitest';

const format8 = await loadRelease('1efed09');
const format9 = await loadRelease('84d24d0');
const format10 = await loadRelease('4378b67');
const format11 = await loadRelease('bd029b3');
const format12 = await loadRelease('86f51dd');
const format13 = await loadRelease('c4149db');
const format14 = await loadRelease('d24c9eb');
const previous = await loadRelease(PREVIOUS_RELEASE);
const PATIENT = { timeout: 20_000 };
const today: Release = { createClient, createNode };

async function everyCall(release: Release, url: string, name: string): Promise<void> {
  await using client = release.createClient({ nodes: [url] });
  const partition = client.partition(name);
  const all = { consistency: 'ALL' } as const;
  const { id } = await partition.append('appended', all);
  await partition.appendAll(['one', 'two'], all);
  await partition.put('key', 'put', all);
  expect(await partition.get('key', all)).toMatchObject({ value: 'put' });
  expect(await partition.read(id, all)).toMatchObject({ value: 'appended' });
  await partition.delete('key', all);
  expect((await allValues(partition.scan(all))).slice(0, 3)).toEqual(['appended', 'one', 'two']);
}

/** Changes of partitions, which only today's client makes. */
async function everyChange(url: string, name: string): Promise<void> {
  await using client = createClient({ nodes: [url] });
  await client.createPartition(name, { retention: { maxRecords: 1000 } });
  const partition = client.partition(name);
  await partition.append('x');
  expect(await partition.update({ consistency: 'ALL' })).toMatchObject({ name, consistency: 'ALL' });
  expect(await partition.trim(1)).toMatchObject({ trimmedTo: 1 });
  const names: string[] = [];
  for await (const one of client.partitions()) names.push(one.name);
  expect(names).toContain(name);
  await partition.drop();
  expect(await partition.details()).toBeUndefined();
}

test.each([
  { nodes: 'one of three', old: ['n3'] },
  { nodes: 'two of three', old: ['n1', 'n2'] },
])('previous release: old and new nodes and clients work together ($nodes are old)', async ({ old }) => {
  const start: Create = (options) => (old.includes(options.id) ? previous : today).createNode(options);
  await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 60_000 } }, start);
  for (const id of cluster.ids) {
    await everyCall(today, cluster.urlOf(id), `of-today-by-${id}`);
    await everyCall(previous, cluster.urlOf(id), `earlier-by-${id}`);
    await everyChange(cluster.urlOf(id), `changed-by-${id}`);
  }

  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  await using searcher = createClient({ nodes: [cluster.urlOf('n1')] });
  for (const id of cluster.ids)
    expect(await countOf(searcher, `earlier-by-${id}`, 'two', { consistency: 'ALL' })).toBe(1);
  const found = await fetch(`${gateway.urls[0]}/api/search?partition=earlier-*,of-today-*&q=appended`);
  expect(await found.json()).toMatchObject({ records: { length: 6 } });

  // One node is down meanwhile, and catches up afterwards.
  const { service } = cluster.node('n1');
  await cluster.stop('n3');
  await service.createPartition('created', { retention: { maxRecords: 1000 } });
  await using client = createClient({ nodes: [cluster.urlOf('n1')] });
  for (let i = 0; i < 20; i++) await client.partition('created').append(i);
  await cluster.start('n3');
  await soon(
    'three equal nodes',
    () => Promise.all(cluster.services.map(async (one) => (await one.summary())[0]?.root)),
    (roots) => new Set(roots).size === 1,
  );
  expect(await service.health()).toMatchObject({ status: 'UP' });
  const ofToday = cluster.ids.find((id) => !old.includes(id)) ?? '';
  const compared = await cluster.ask(ofToday, (call) => call.cluster.replicas.query());
  expect(compared).toEqual({ total: 7, differing: 0, partitions: expect.any(Array) });
});

/** Appends, puts, gets and queries in a loop, and checks each answer against what has been acknowledged. */
function startLoad(name: string, client: Client) {
  const load = { name, rounds: 0, failures: [] as string[], isOver: false };
  const log = client.partition(`${name}-log`);
  const kv = client.partition(`${name}-kv`);
  const state = client.partition(`${name}-state@serial`);
  const round = async (n: number): Promise<void> => {
    await Promise.all([log.append(n), kv.put(`k${n}`, n), state.put('k', n)]);
    const [plain, serial, { rows }] = await Promise.all([
      kv.get(`k${n}`),
      state.get('k'),
      client.query(`${name}-log`, '* | stats count() as n'),
    ]);
    expect([plain?.value, serial?.value, rows]).toEqual([n, n, [{ n: n + 1 }]]);
  };
  const ended = (async () => {
    for (; !load.isOver; load.rounds++) await round(load.rounds);
  })().catch((error) => void load.failures.push(`${name}, round ${load.rounds}: ${error}`));
  return Object.assign(load, { ended });
}

test('previous release: a rolling upgrade under load fails no call, and loses nothing', async () => {
  let release: Release = previous;
  await using cluster = await BareCluster.start(
    3,
    { ...CLOSED, reconciliation: { intervalMs: 60_000 } },
    (options) => release.createNode(options),
  );
  const storeIds = () => cluster.ids.map((id) => readMeta(cluster.dataDirOf(id)).storeId);
  const storeIdsBefore = storeIds();
  const { secret } = CLOSED;
  const nodes = Object.values(cluster.urls);
  await using owner = previous.createClient({ nodes, secret });
  const { token } = await owner.createToken('load', { read: ['*'], append: ['*'], put: ['*'] });
  const options = { listen: ['127.0.0.1:0'], nodes: cluster.urls, secret, access: 'tokens' } as const;
  await using oldGateway = await previous.createGateway(options);
  await using newGateway = await createGateway(options);
  const gateways = [...oldGateway.urls, ...newGateway.urls];
  for (const url of gateways) await expect.poll(() => statusOf(url, token), PATIENT).toBe(200);

  const routes = {
    owner: { nodes, secret },
    direct: { nodes, token },
    'old-gateway': { nodes: oldGateway.urls, token },
    'new-gateway': { nodes: newGateway.urls, token },
  };
  const clients = Object.entries({ old: previous, new: today }).flatMap(([age, { createClient }]) =>
    Object.entries(routes).map(
      ([route, given]) => [`${age}-${route}`, createClient({ ...given, timeoutMs: 20_000 })] as const,
    ),
  );
  const loads = clients.map(([name, client]) => startLoad(name, client));
  const progress = async (): Promise<void> => {
    const before = loads.map(({ rounds }) => rounds);
    await eventually('more rounds', () =>
      loads.every(({ rounds, failures }, i) => failures.length > 0 || rounds > (before[i] ?? 0) + 3),
    );
    expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
  };
  try {
    await progress();
    release = today;
    for (const id of cluster.ids) {
      await cluster.stop(id);
      await progress();
      await cluster.start(id);
      await cluster.allSeen();
      await progress();
      for (const url of [cluster.urlOf(id), ...gateways]) {
        expect(await statusOf(url, token)).toBe(200);
        expect((await fetch(`${url}/api/partitions`)).status).toBe(401);
      }
    }
  } finally {
    for (const load of loads) load.isOver = true;
    await Promise.all(loads.map(({ ended }) => ended));
    await Promise.all(clients.map(([, client]) => client.close()));
  }
  expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
  await using reader = ownerOf(cluster);
  for (const { name, rounds } of loads) {
    const written = Array.from({ length: rounds }, (_, n) => n);
    for (const kind of ['log', 'kv'])
      expect(await allValues(reader.partition(`${name}-${kind}`).scan({ consistency: 'ALL' }))).toEqual(
        written,
      );
    expect(await reader.partition(`${name}-state@serial`).get('k')).toMatchObject({ value: rounds - 1 });
  }
  expect(storeIds()).toEqual(storeIdsBefore);
}, 180_000);

test('previous release: tails wait for nodes of their own release, and lose nothing', async () => {
  let release: Release = previous;
  await using cluster = await BareCluster.start(3, {}, (options) => release.createNode(options));
  const options = { nodes: Object.values(cluster.urls), timeoutMs: 20_000 };
  await using oldClient = previous.createClient(options);
  await using newClient = createClient(options);
  const [oldLog, newLog] = [oldClient.partition('log'), newClient.partition('log')];
  const written = ['before', ...cluster.ids.flatMap((id) => [`without ${id}`, `with ${id}`])];
  await oldLog.append('before', { consistency: 'ALL' });
  const delivered = [await firstOf(oldLog.tail({ from: 'start' }))];
  const stop = new AbortController();
  const oldEnd = (async () => {
    for await (const record of oldLog.tail({ from: delivered[0]?.cursor, signal: stop.signal }))
      delivered.push(record);
  })().catch((thrown: unknown) => thrown);
  await using newTail = newLog.tail({ from: 'start' });
  await using patternTail = newClient.tail('l*', { from: 'start' });
  const followed = Promise.all([newTail, patternTail].map((tail) => valuesUntil(tail, 'last')));
  await expect(newLog.tail({ from: 'start', patienceMs: 300 }).next()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
  });

  release = today;
  for (const id of cluster.ids) {
    await cluster.stop(id);
    await oldLog.append(`without ${id}`);
    await cluster.start(id);
    await cluster.allSeen();
    await oldLog.append(`with ${id}`);
  }
  await oldLog.append('last');
  expect(await followed).toEqual([0, 1].map(() => [...written, 'last']));
  await expect(oldLog.tail({ from: 'start', patienceMs: 300 }).next()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
  });

  // The old tail still waits. Its program is upgraded, and resumes from the cursor that it has stored.
  stop.abort();
  expect(await oldEnd).toBe(stop.signal.reason);
  await using resumed = newLog.tail({ from: JSON.parse(JSON.stringify(delivered.at(-1)?.cursor)) });
  const values = [...delivered.map(({ value }) => value), ...(await valuesUntil(resumed, 'last'))];
  expect(new Set(values)).toEqual(new Set([...written, 'last']));
});

const UPGRADE_ADVICE = /runs a release before ff76e69.*upgrade it \(docs\/upgrade\.md\)/;
const OLDER = Object.entries({
  '1efed09': format8,
  '84d24d0': format9,
  '4378b67': format10,
  bd029b3: format11,
  '86f51dd': format12,
  c4149db: format13,
  d24c9eb: format14,
});

function clientOf(release: Release, cluster: BareCluster): Client {
  return release.createClient({ nodes: cluster.running.map(({ url }) => url) });
}

async function firstOf<Item>(items: AsyncIterable<Item>): Promise<Item> {
  for await (const item of items) return item;
  return expect.unreachable();
}

function recordedWarnings() {
  const warnings: string[] = [];
  const warn = (...all: unknown[]) => void warnings.push(JSON.stringify(all));
  return {
    log: { debug() {}, info() {}, warn },
    warnings,
    advice: () => warnings.filter((line) => UPGRADE_ADVICE.test(line)),
  };
}

test.each(OLDER)('release %s: its nodes are refused, and an upgrade loses nothing', async (_, old) => {
  let release: Release = old;
  await using cluster = await BareCluster.start(3, { reconciliation: {} }, (options) =>
    release.createNode(options),
  );
  await using oldClient = old.createClient({ nodes: [cluster.urlOf('n2')] });
  await oldClient.partition('log').append('before', { consistency: 'ALL' });
  for (const key of ['kept', 'deleted']) await oldClient.partition('kv').put(key, 1);
  await oldClient.partition('kv').delete('deleted');
  const { cursor } = await firstOf(oldClient.partition('log').tail({ from: 'start' }));
  const token = old === format8 ? undefined : (await oldClient.createToken('kept', { read: ['*'] })).token;

  await cluster.stop('n1');
  release = today;
  const { log, warnings, advice } = recordedWarnings();
  const { service, url } = await cluster.start('n1', { log });
  const refused = { status: 'DOWN', refusal: expect.stringMatching(UPGRADE_ADVICE) };
  await expect
    .poll(() => service.health(), PATIENT)
    .toMatchObject({ status: 'DOWN', nodes: [{ status: 'UP' }, refused, refused] });
  for (const peer of ['n2', 'n3'])
    await expect.poll(advice, PATIENT).toContainEqual(expect.stringContaining(`"peer":"${peer}"`));
  // Their calls are refused too.
  await expect.poll(() => warnings, PATIENT).toContainEqual(expect.stringContaining('wrong-protocol'));
  await expect
    .poll(() => cluster.node('n2').service.health(), PATIENT)
    .toMatchObject({ nodes: [{ status: 'DOWN' }, { status: 'UP' }, { status: 'UP' }] });
  await expect(service.createPartition('none', {})).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await oldClient.partition('log').append('meanwhile');
  if (old === format11)
    expect((await runMendlog(['status', '--cluster', url])).stdout).toMatch(UPGRADE_ADVICE);
  expect(await cluster.recordsOn('n1')).toBeLessThan(await cluster.recordsOn('n2'));
  // Each is logged once.
  expect(advice()).toHaveLength(2);

  await oldClient.close();
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  expect(await cluster.contents('log', 'ALL')).toEqual(['before', 'meanwhile']);
  expect(await cluster.contents('kv', 'ALL')).toEqual(['kept=1']);
  const resumed = cluster.client('n2').partition('log').tail({ from: cursor });
  expect(await firstOf(resumed)).toMatchObject({ value: 'meanwhile' });
  if (token !== undefined) expect(await statusOf(url, token)).toBe(200);
});

test.each(OLDER)('release %s: its clients are refused, and so are its nodes by a client', async (_, old) => {
  await using current = await BareCluster.start(1);
  await using older = await BareCluster.start(1, {}, old.createNode);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: current.urls });
  for (const [release, nodes] of [
    [old, [current.urlOf('n1')]],
    [old, gateway.urls],
    [today, [older.urlOf('n1')]],
  ] as const) {
    await using client = release.createClient({ nodes, timeoutMs: 1000 });
    await expect(client.partition('log').append('refused')).rejects.toThrow(UPGRADE_ADVICE);
  }
  expect([await current.recordsOn('n1'), await older.recordsOn('n1')]).toEqual([0, 0]);
});

test.each(OLDER)('release %s: a gateway refuses its nodes', async (_, old) => {
  await using cluster = await BareCluster.start(1, {}, old.createNode);
  const { log, advice } = recordedWarnings();
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls, log });
  await expect.poll(advice, PATIENT).toHaveLength(1);
  expect((await fetch(`${gateway.urls[0]}/readyz`)).status).toBe(503);
});

test('joining: the previous release can be added, and an older one neither joins nor is joined', async () => {
  const releases: Record<string, Release> = { old: format14, supported: previous };
  await using cluster = await BareCluster.start(2, {}, (options) =>
    (releases[options.id] ?? today).createNode(options),
  );
  const client = cluster.client('n1');
  await cluster.start('supported');
  await client.cluster.change({ add: ['supported'] });
  const joiner = recordedWarnings();
  await cluster.start('old', { join: [cluster.urlOf('n1')], log: joiner.log });
  // A node that is refused at the handshake cannot announce itself, so only its own log says why.
  await expect.poll(joiner.advice, PATIENT).toHaveLength(1);
  await expect(client.cluster.change({ add: ['old'] })).rejects.toThrow('old is not waiting to be added');

  await using older = await BareCluster.start(1, {}, (options) =>
    (options.id === 'n1' ? format14 : today).createNode(options),
  );
  older.protocols = ['mendlog.9'];
  const { log, advice } = recordedWarnings();
  await older.start('new', { log });
  await expect.poll(advice, PATIENT).toHaveLength(1);
  expect(await older.ask('n1', ({ peer }) => peer.report.query({}))).toMatchObject({ waiting: [] });
});

test('release ff76e69: a serial partition and the idempotency keys of format 15 survive an upgrade of all nodes', async () => {
  let release: Release = previous;
  await using cluster = await BareCluster.start(3, {}, (options) => release.createNode(options));
  const write = async () => {
    await using client = clientOf(release, cluster);
    const writes = [{ append: 'event' }, { put: 'k', value: 1, ifAbsent: true }];
    const written = [
      await client.partition('log').append('once', { idempotencyKey: 'a' }),
      ...(await client.partition('state@serial').writeAll(writes, { idempotencyKey: 'b' })),
    ];
    return written.map((one) => one.version);
  };
  const versions = await write();
  await cluster.stopAll();
  release = today;
  await cluster.startAll();
  await cluster.allSeen();
  expect(await write()).toEqual(versions);
  expect(await cluster.contents('log', 'ALL')).toEqual(['once']);
  expect(await cluster.contents('state@serial', 'ALL')).toEqual(['event', 'k=1']);
});

test('release c4149db: a record that it has erased stays erased', async () => {
  let release: Release = format13;
  await using cluster = await BareCluster.start(2, {}, (options) => release.createNode(options));
  for (const id of cluster.ids) {
    await using client = format13.createClient({ nodes: [cluster.urlOf(id)] });
    await client.partition('log').append(`kept by ${id}`);
    await client.partition('log').erase([(await client.partition('log').append('erased')).version]);
  }
  await cluster.stopAll();
  release = today;
  await cluster.startAll();
  await cluster.allSeen();
  expect(await cluster.contents('log', 'ALL')).toEqual(['kept by n1', 'kept by n2']);
});

test.each(['complete', 'half-filled'])(
  'release 84d24d0: its backups can be restored, and only a complete backup counts as proof of a deletion (%s)',
  async (third) => {
    let release: Release = format9;
    await using cluster = await BareCluster.start(3, {}, (options) => release.createNode(options));
    cluster.protocols = ['mendlog.6'];
    await using client = clientOf(format9, cluster);
    await client.partition('kv').putMany(
      [
        ['kept', 1],
        ['deleted', 2],
      ],
      { consistency: 'ALL' },
    );
    for (const id of ['n1', 'n2']) await cluster.backUp(id, `backup-${id}`);
    await client.partition('kv').delete('deleted', { consistency: 'ALL' });
    await cluster.purge('kv');
    if (third === 'half-filled') {
      await cluster.stopAll();
      cluster.wipe('n3');
      await cluster.start('n3');
      // The first step of a refill in that release.
      await cluster.ask('n3', ({ peer }) => peer.purge.mutate({ partition: 'kv', counter: 3 }));
    }
    expect(await cluster.backUp('n3', 'backup-n3')).not.toHaveProperty('complete');
    await cluster.stopAll();
    release = today;
    for (const id of cluster.ids) await cluster.restore(`backup-${id}`, id);
    await cluster.startAll();
    await cluster.allSeen();
    expect(await cluster.contents('kv', 'ALL')).toEqual(
      third === 'complete' ? ['kept=1'] : ['deleted=2', 'kept=1'],
    );
  },
);

test.each(['newest', 'overwritten'])(
  'release 84d24d0: a corrupt put does not resurrect an older value (corrupt=%s)',
  async (corrupt) => {
    using folder = temporaryFolder();
    const options = { id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' };
    // The last start indexes the last put.
    for (const value of ['overwritten', 'newest', undefined]) {
      await using node = await format9.createNode(options);
      await using client = format9.createClient({ nodes: [node.url] });
      if (value !== undefined)
        await client.partition('kv').putMany([
          ['key', `${value} value`],
          [value, 'x'.repeat(500)],
        ]);
    }
    spoilFrame(folder.path, Buffer.from(`${corrupt} value`), 1);
    await using node = await createNode(options);
    await using client = createClient({ nodes: [node.url] });
    const found = await client
      .partition('kv')
      .get('key')
      .then(
        (record) => record?.value,
        ({ code }) => code,
      );
    expect(found).toBe(corrupt === 'newest' ? 'READ_TIMEOUT' : 'newest value');
  },
);

test('release 4378b67: queries and searches return correct results on migrated blocks', async () => {
  let release: Release = format10;
  await using cluster = await BareCluster.start(3, {}, (options) => release.createNode(options));
  cluster.protocols = ['mendlog.7'];
  const copies = 40;
  const frames = LOG_FORMATS.flatMap(({ line }, i) =>
    Array.from({ length: copies }, (_, n) =>
      frameOf(line, { timeMs: WRITTEN_MS, version: version(1 + i * copies + n) }),
    ),
  );
  await Promise.all(cluster.ids.map((id) => cluster.storeOnlyOn(id, [groupOf('logs', frames)])));
  await using client = clientOf(format10, cluster);
  for (const name of 'abcdef')
    await client
      .createPartition(`one-${name}`, { replicationFactor: 1 })
      .then(() => client.partition(`one-${name}`).append('WARN n=1'));

  await cluster.stopAll();
  release = today;
  await cluster.startAll();
  await cluster.allSeen();
  for (const id of cluster.ids) {
    const reader = cluster.client(id);
    expect((await reader.query('one-*', '_level:warn | sum(n) n')).rows).toEqual([{ n: 6 }]);
    for (const { name, line, time, level, fields } of LOG_FORMATS) {
      const terms = Object.entries({ ...fields, ...(level && { _level: level }) }).map(
        ([field, value]) => `${field}:${JSON.stringify(value)}`,
      );
      const { rows } = await reader.query('logs', `${terms.join(' ')} | top 100 (_raw)`, {
        fromTimeMs: Date.parse(time),
        toTimeMs: Date.parse(time),
      });
      expect(rows, name).toContainEqual({ _raw: line, hits: copies });
    }
  }
  expect(await countOf(cluster.client('n1'), 'logs', '"ERR failed"')).toBe(copies);
});

test('release bd029b3: its block summaries hide no level or time that it did not detect', async () => {
  let release: Release = format11;
  await using cluster = await BareCluster.start(1, {}, (options) => release.createNode(options));
  const timereported = new Date(WRITTEN_MS).toISOString();
  const events = Array.from({ length: 20_000 }, (_, n) => ({
    message: `order ${n}`,
    priority: 'err',
    timereported,
  }));
  await using writer = clientOf(format11, cluster);
  const syslog = writer.partition('syslog');
  for (let at = 0; at < events.length; at += 1000)
    await Promise.all(events.slice(at, at + 1000).map((event) => syslog.append(event)));
  const range = { fromTimeMs: WRITTEN_MS, toTimeMs: WRITTEN_MS };
  for (const [next, n] of [
    [format11, 0],
    [today, events.length],
  ] as const) {
    await cluster.stop('n1');
    release = next;
    await cluster.start('n1');
    await using client = clientOf(next, cluster);
    expect((await client.query('syslog', '_level:error | stats count() as n', range)).rows).toEqual([{ n }]);
  }
});
