// The healing history of real nodes.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@mendlog/client';
import { HistoryLog } from '@mendlog/core/repair';
import type { HealingHistory, HealingIncident } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { eventually } from '@mendlog/test-support/eventually';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const TIMEOUT_MS = 90_000;
const lines = (count: number) => counters(1, count).map((i) => `line ${i}`);
const timeless = (text = '') => text.replace(/\d[\d.]* m?s\b/g, 'T');

function untilIncident(
  client: Client,
  holds: (incident: HealingIncident) => boolean,
): Promise<HealingHistory> {
  return eventually(
    'an incident',
    () => client.cluster.history(),
    ({ incidents }) => incidents.some(holds),
    30_000,
  );
}

async function dropHints(cluster: BareCluster): Promise<void> {
  for (const id of ['n1', 'n2']) await cluster.ask(id, (call) => call.hints.drop.mutate({}));
}

test(
  'history: an outage reads as documented, also without the node and after a restart of all',
  async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: {} });
    const client = cluster.client('n1');
    await cluster.stop('n3');
    await client.partition('audit').appendAll(lines(800));
    await dropHints(cluster);
    await client.partition('logs').appendAll(lines(3200));
    const during = await client.cluster.history();
    expect(during).toMatchObject({
      incidents: [{ status: 'ongoing' }],
      missing: [{ node: 'n3', reason: 'down' }],
    });
    expect(during.incidents[0]?.summary).toContain('has missed 4,000 records');
    await cluster.start('n3');
    const { incidents } = await untilIncident(client, ({ status }) => status === 'equal');
    expect(incidents).toMatchObject([
      { kind: 'outage', nodes: ['n3'], partitions: ['audit', 'logs'], records: 4000 },
    ]);

    const run = async (...flags: string[]) =>
      (await runMendlog(['history', '--cluster', cluster.urlOf('n2'), ...flags])).stdout;
    const [, , summary] = (await run('--since', '12h')).trimEnd().split('\t');
    expect(timeless(docBlocks('healing.md', 'text')[0])).toContain(`${timeless(summary)}\n`);
    expect(JSON.parse(await run('audit', '--json'))).toMatchObject({ repairedBy: { hints: 0, merkle: 800 } });
    expect(await run('--entries')).toMatch(/\thints-replayed\tn3\tn3\t\d+\t3200\t\d+\tlogs\n/);
    expect((await client.cluster.history({ since: new Date() })).incidents).toEqual([]);
    expect(await cluster.node('n3').service.metrics()).toContain(
      'mendlog_healing_records_total{kind="merkle-repair",node="n3"} 800\n',
    );
    const { links } = await cluster.ask('n2', (call) => call.healing.links.query());
    expect(links.filter(({ hintRecords }) => hintRecords > 0)).toMatchObject([
      { to: 'n3', hintRecords: 3200, state: 'up', latencyMs: expect.any(Number) },
    ]);
    expect(links.some(({ to, repairBytes }) => to === 'n3' && repairBytes > 0)).toBe(true);

    await cluster.stop('n3');
    expect((await client.cluster.history()).incidents).toMatchObject([{ status: 'ongoing' }, { summary }]);
    expect(await client.cluster.history({ limit: 1 })).toMatchObject({
      incidents: { length: 1 },
      hasMore: true,
    });
    await cluster.stopAll();
    writeFileSync(join(cluster.dataDirOf('n1'), 'history.json'), '{');
    await cluster.startAll();
    await cluster.allSeen();
    const after = await cluster.client('n1').cluster.history();
    expect(after.incidents.at(-1)).toMatchObject({ summary });
    expect(after.warnings).toEqual([
      'On n1, history.json was corrupt or unreadable, and its content is lost.',
    ]);
  },
  TIMEOUT_MS,
);

test('history: a first start, and reads and comparisons that race with writes, record nothing', async () => {
  await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 100 } });
  const client = cluster.client('n1');
  await client.cluster.history();
  for (let i = 0; i < 200; i++)
    await Promise.all([
      client.partition('logs').appendAll(lines(20), { consistency: 'ONE' }),
      client.partition('keys').put('key', i, { consistency: 'ONE' }),
      client.partition('keys').get('key', { consistency: 'ALL' }),
    ]);
  await cluster.converged();
  expect(await client.cluster.history()).toMatchObject({ incidents: [], warnings: [] });
  expect(existsSync(join(cluster.dataDirOf('n1'), 'history.json'))).toBe(false);
});

test(
  'history: a node that has no quorum is recorded as stepping aside, but not while it starts',
  async () => {
    const startedMs = Date.now();
    await using cluster = await BareCluster.start(3);
    await Promise.all([cluster.stop('n2'), cluster.stop('n3')]);
    const { incidents } = await untilIncident(cluster.client('n1'), ({ kind }) => kind === 'stepped-aside');
    const aside = incidents.flatMap(({ entries }) => entries).find(({ kind }) => kind === 'stepped-aside');
    expect(timeless(aside?.summary)).toBe(
      'n1 has stepped aside as coordinator for T because of a missing quorum.',
    );
    expect(aside?.startMs).toBeGreaterThanOrEqual(startedMs + 10_000);

    await Promise.all([cluster.start('n2'), cluster.start('n3')]);
    const ended = await untilIncident(cluster.client('n1'), ({ entries }) =>
      entries.some(({ id, isOngoing }) => id === aside?.id && !isOngoing),
    );
    expect(ended.incidents.flatMap(({ entries }) => entries)).toContainEqual(
      expect.objectContaining({ id: aside?.id, reason: 'no quorum' }),
    );
  },
  TIMEOUT_MS,
);

test(
  'history: a node gets back more entries than one call carries, and copies them on',
  async () => {
    await using cluster = await BareCluster.start(3);
    await cluster.stop('n3');
    const log = new HistoryLog('n3', 'earlier');
    for (const i of counters(1, 150)) log.event({ kind: 'read-repair', node: 'n3' }, i * 3_600_000);
    await cluster.ask('n1', (call) => call.peer.copyEntries.mutate({ entries: log.entries(0) }));
    await cluster.start('n3');
    await eventually(
      'all entries to reach n2',
      () => cluster.ask('n2', (call) => call.peer.healingEntries.query()),
      ({ entries }) => entries.filter(({ id }) => id.startsWith('earlier')).length === 150,
      30_000,
    );
  },
  TIMEOUT_MS,
);

test('history: concurrent read repairs count once, and a pause is an incident of its own', async () => {
  await using cluster = await BareCluster.start(3, { readRepair: 'blocking' });
  const client = cluster.client('n1');
  await client.cluster.pauseRepair();
  await cluster.stop('n3');
  await client.partition('logs').appendAll(lines(50));
  await dropHints(cluster);
  await cluster.start('n3');
  await cluster.allSeen();
  await Promise.all(cluster.ids.map((id) => fetch(`${cluster.urlOf(id)}/api/scan/logs?consistency=ALL`)));
  await client.cluster.resumeRepair();
  const { incidents } = await untilIncident(client, ({ status }) => status === 'ended');
  expect(incidents.map(({ summary }) => timeless(summary)).sort()).toEqual([
    'Repair was paused on n1, n2 and n3 for T, and then resumed.',
    'n3 was down for T and missed 50 records. Hints for 50 records were dropped. Read repair delivered 50 in T.',
  ]);
});

test(
  'history: a corrupt record and a replaced disk are told apart',
  async () => {
    await using cluster = await BareCluster.start(3, { scrub: { bytesPerSecondMax: 1e9, pauseMs: 100 } });
    const frameOf = (counter: number) => frame(counter, `the value of record ${counter}`);
    for (const id of cluster.ids)
      await cluster.storeOnlyOn(id, [groupOf('orders', counters(1, 400).map(frameOf))]);
    await cluster.stop('n3');
    spoilFrame(cluster.dataDirOf('n3'), frameOf(17), 40);
    await cluster.start('n3');
    const client = cluster.client('n1');
    await untilIncident(
      client,
      ({ summary }) =>
        summary === 'n3 found corruption on its disk, and replaced 1 record of orders with an intact copy.',
    );
    await cluster.restartEmpty('n2');
    await cluster.allSeen();
    const [recovery] = (await client.cluster.history()).incidents;
    expect(timeless(recovery?.summary)).toBe(
      'n2 was down for T. n2 was recovering an empty or outdated store for T. Merkle repair delivered 400 records in T.',
    );
  },
  TIMEOUT_MS,
);

test(
  'history: a recovery that cannot copy anything yet is ongoing',
  async () => {
    await using cluster = await BareCluster.start(3);
    const client = cluster.client('n1');
    await client.partition('logs').append('x', { consistency: 'ALL' });
    await client.cluster.pauseRepair();
    await cluster.restartEmpty('n3');
    const { incidents } = await untilIncident(client, ({ kind }) => kind === 'recovery');
    expect(incidents.find(({ kind }) => kind === 'recovery')).toMatchObject({
      status: 'ongoing',
      records: 0,
    });
    await client.cluster.resumeRepair();
    await untilIncident(client, ({ kind, status }) => kind === 'recovery' && status !== 'ongoing');
  },
  TIMEOUT_MS,
);

test('history: a token sees only its partitions, on nodes and gateways', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using gateway = await gatewayOf(cluster);
  await using owner = ownerOf(cluster);
  const tenant = await owner.createToken('tenant', { read: ['logs'], prefix: 'acme.' });
  const stranger = await owner.createToken('stranger', { read: ['other'] });
  const monitor = await owner.createToken('monitor', { observe: true });
  await cluster.stop('n3');
  for (const name of ['acme.logs', 'acme.hidden', 'hidden']) await owner.partition(name).appendAll(lines(7));
  for (const url of [cluster.urlOf('n1'), gateway.url]) {
    const get = async ({ token }: { token: string }, query = '') =>
      await (
        await fetch(`${url}/api/healing/history${query}`, { headers: { authorization: `Bearer ${token}` } })
      ).text();
    expect(await get(monitor)).toContain('missed 21 records');
    expect(await get(tenant, '?partitionId=logs')).toContain('missed 7 records');
    expect(await get(tenant)).toContain('missed 7 records');
    expect(await get(tenant)).not.toMatch(/acme|hidden/);
    expect(await get(tenant, '?partitionId=hidden')).toContain('FORBIDDEN');
    expect(await get(tenant, '?since=yesterday')).toContain('BAD_REQUEST');
    expect(await get(stranger)).toContain('"incidents":[]');
  }
});

test(
  'history: a node that hangs is named, and was unreachable instead of down',
  async () => {
    await using cluster = await startCluster();
    const [first = '', , last = ''] = cluster.nodes.map(({ id }) => id);
    await cluster.pause(last);
    expect((await untilIncident(cluster.client, ({ status }) => status === 'ongoing')).missing).toMatchObject(
      [{ node: last }],
    );
    await cluster.resume(last);
    await cluster.untilHealed();
    const { incidents } = await cluster.client.cluster.history();
    expect(incidents.filter(({ kind }) => kind === 'outage')).toMatchObject([
      { summary: expect.stringContaining(`${last} was unreachable from ${first}`) },
    ]);
  },
  TIMEOUT_MS,
);

test(
  'history: adding and removing a node is no incident',
  async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: {} });
    const client = cluster.client('n1');
    for (const name of 'abcdef') await client.partition(name).appendAll(lines(50), { consistency: 'ALL' });
    await cluster.start('n4');
    await client.cluster.change({ add: ['n4'] });
    await client.cluster.change({ remove: ['n2'] });
    expect((await client.cluster.history()).incidents.map(({ summary }) => summary)).toEqual([]);
  },
  TIMEOUT_MS,
);

test(
  'history: an observer that loses its disk still ends the incidents that it saw',
  async () => {
    await using cluster = await BareCluster.start(3);
    const client = cluster.client('n1');
    await client.partition('logs').append('x', { consistency: 'ALL' });
    await cluster.stop('n3');
    await untilIncident(client, ({ entries }) => entries.some(({ observer }) => observer === 'n2'));
    await cluster.start('n3');
    await cluster.allSeen();
    await cluster.restartEmpty('n2');
    await cluster.allSeen();
    await eventually(
      'all incidents to end',
      () => client.cluster.verify().then(() => client.cluster.history()),
      ({ incidents }) => incidents.length > 1 && incidents.every(({ status }) => status === 'equal'),
      15_000,
    );
  },
  TIMEOUT_MS,
);

test(
  'history: a node that starts with hints for a peer allows time to connect before it records the peer as down',
  async () => {
    await using cluster = await BareCluster.start(3);
    await cluster.stop('n3');
    await cluster.client('n1').partition('logs').appendAll(lines(5));
    await cluster.stopAll();
    await cluster.startAll({}, ['n1', 'n2']);
    const sightings = async (id: string) => {
      const { entries } = await cluster.ask(id, (call) => call.peer.healingEntries.query());
      return entries.filter(({ kind, isOngoing }) => kind === 'node-down' && isOngoing);
    };
    const found = await eventually(
      'the outage to be recorded',
      async () => (await Promise.all(['n1', 'n2'].map(sightings))).flat(),
      (seen) => seen.length > 0,
      25_000,
    );
    expect(found[0]?.durationMs).toBeGreaterThanOrEqual(5000);
  },
  TIMEOUT_MS,
);

test('history: a single node has its downtime', async () => {
  await using cluster = await BareCluster.start(1);
  await cluster.stop('n1');
  await cluster.start('n1');
  const { incidents } = await cluster.client('n1').cluster.history();
  expect(timeless(incidents[0]?.summary)).toBe('n1 was down for T.');
});
