// Real nodes under partial failures (a hung disk, a firewall, a slow link): what keeps working, and what the health
// check reports.
import { randomBytes } from 'node:crypto';
import { bytesCodec } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually, soon } from '@mendlog/test-support/eventually';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { Link, LinkGate } from '@mendlog/testing/link';
import { expect, onTestFinished, test } from 'vitest';
import type { Health } from '../../src/api/calls/cluster/procedures.ts';
import { memoryStoreOptions } from '../support/memory-store-options.ts';

const LED_BY_N1 =
  [...'abcdefghijklmnop'].find((name) => preferenceList(name, ['n1', 'n2', 'n3'], 3).primaries[0] === 'n1') ??
  '';

class HangingStore extends MemoryStore {
  hang: Promise<void> | undefined;

  override async apply(...write: Parameters<MemoryStore['apply']>) {
    await this.hang;
    return await super.apply(...write);
  }

  async wipe() {
    await this.hang;
  }

  override async putCatalogEntries(...write: Parameters<MemoryStore['putCatalogEntries']>) {
    await this.hang;
    await super.putCatalogEntries(...write);
  }
}

const newStore = () => new HangingStore(memoryStoreOptions());

function untilHealth(
  cluster: BareCluster,
  what: string,
  holds: (n1: Health['nodes'][number], health: Health) => boolean,
) {
  return eventually(
    what,
    async () => (await (await fetch(`${cluster.urlOf('n2')}/api/health`)).json()) as Health,
    (health) => health.nodes.some((node) => node.id === 'n1' && holds(node, health)),
    45_000,
  );
}

const untilWell = (cluster: BareCluster, records: number) =>
  untilHealth(
    cluster,
    'n1 to coordinate, and all to have the records',
    (n1, { status, nodes }) =>
      status === 'UP' && n1.steppedAside === undefined && nodes.every((node) => node.records === records),
  );

const write = async (cluster: BareCluster, id: string) =>
  (await fetch(`${cluster.urlOf(id)}/api/write/${LED_BY_N1}`, { method: 'POST', body: 'a line' })).status;

/** Restarts n1 so that its connections to these nodes pass the gate. Resolves to its log. */
async function dialThrough(cluster: BareCluster, out: LinkGate, targets: string[]): Promise<string[]> {
  const peers = { ...cluster.urls };
  for (const id of targets) {
    const link = new Link({ out, back: new LinkGate() });
    onTestFinished(() => link.close());
    link.setTarget(Number(new URL(cluster.urlOf(id)).port));
    peers[id] = `http://127.0.0.1:${await link.listen()}`;
  }
  const { log, infos } = recordingLog();
  await cluster.stop('n1');
  await cluster.start('n1', { peers, log });
  return infos;
}

test.each([1, 3])('hung disk: a wipe names it although nothing else writes (%i nodes)', async (count) => {
  const store = newStore();
  await using cluster = await BareCluster.start(count, { diskStallMs: 120 }, ({ dataDir: _, ...options }) =>
    createNode({ ...options, store: options.id === 'n1' ? store : newStore() }),
  );
  const client = cluster.client(`n${count}`);
  await client.cluster.wipe();
  const { promise, resolve: resume } = Promise.withResolvers<void>();
  store.hang = promise;
  await expect(client.cluster.wipe({ waitMs: 0 }).finally(resume)).rejects.toThrow(/n1.* stalled/);
  expect(await client.cluster.wipe()).toMatchObject({ isComplete: true });
});

test('hung disk: the node steps aside, says why, refuses to queue records, and returns by itself', async () => {
  const store = newStore();
  await using cluster = await BareCluster.start(3, { diskStallMs: 120 }, ({ dataDir: _, ...options }) =>
    createNode({ ...options, store: options.id === 'n1' ? store : newStore() }),
  );
  const { promise, resolve: resume } = Promise.withResolvers<void>();
  store.hang = promise;
  try {
    for (let i = 0; i < 300; i++) expect(await write(cluster, `n${1 + (i % 3)}`)).toBe(201);
    const { status, nodes } = await untilHealth(cluster, 'the stall', ({ flushes }) => flushes === 'stalled');
    expect([status, nodes[0]?.steppedAside]).toEqual(['DEGRADED', 'disk']);
    expect(await (await fetch(`${cluster.urlOf('n1')}/readyz`)).text()).toBe('its disk is stalled\n');
    const partition = cluster.client('n2', { timeoutMs: 500 }).partition(LED_BY_N1);
    await soon(
      'n1 to refuse a write that needs it',
      () => partition.put('key', 'value', { consistency: 'ALL' }).then(String, String),
      (outcome) => outcome.includes('the disk has stopped completing writes'),
    );
  } finally {
    resume();
  }
  await untilWell(cluster, 301);
});

test('hung disk: partitions are still created, and retention still trims', async () => {
  const store = newStore();
  await using cluster = await BareCluster.start(
    3,
    { retention: { intervalMs: 100 } },
    ({ dataDir: _, ...options }) =>
      createNode({ ...options, store: options.id === 'n1' ? store : newStore() }),
  );
  const { promise, resolve: resume } = Promise.withResolvers<void>();
  store.hang = promise;
  try {
    const name =
      [...'abcdefghijklmnopqrstuvwxyz'].find(
        (one) => preferenceList(one, cluster.ids, 3).primaries.join() === 'n2,n1,n3',
      ) ?? '';
    const client = cluster.client('n2', { timeoutMs: 4500 });
    await client.createPartition(name, { retention: { maxRecords: 5 } });
    await client.partition(name).appendAll(Array.from({ length: 50 }, String));
    await soon(
      'the trim',
      () => cluster.recordsOn('n3'),
      (records) => records === 5,
    );
  } finally {
    resume();
  }
});

test('firewall: a node that cannot dial out does not coordinate, and health shows the direction', async () => {
  await using cluster = await BareCluster.start(3);
  const gate = new LinkGate();
  gate.set('refuse');
  await dialThrough(cluster, gate, ['n2', 'n3']);
  const { status, nodes } = await untilHealth(
    cluster,
    'all to reach n1',
    (n1, health) => n1.steppedAside === 'no quorum' && health.nodes[2]?.links === undefined,
  );
  const broken = nodes.flatMap(({ id, links = [] }) =>
    links.flatMap(({ to, state }) => (state === 'down' ? `${id}>${to}` : [])),
  );
  expect([status, broken]).toEqual(['DEGRADED', ['n1>n2', 'n1>n3']]);
  expect(await write(cluster, 'n2')).toBe(201);
  gate.set('open');
  await untilWell(cluster, 1);
});

test('firewall: a node that cannot dial one peer leaves its writes to the node that reaches both', async () => {
  await using cluster = await BareCluster.start(3);
  const gate = new LinkGate();
  gate.set('refuse');
  await dialThrough(cluster, gate, ['n2']);
  const healthOfN3 = async () => (await (await fetch(`${cluster.urlOf('n3')}/api/health`)).json()) as Health;
  await soon('both ends to step aside', healthOfN3, ({ nodes }) =>
    nodes.every(({ id, steppedAside }) => steppedAside === (id === 'n3' ? undefined : 'links')),
  );
  for (const id of ['n1', 'n3']) {
    const url = `${cluster.urlOf(id)}/api/write/${LED_BY_N1}?consistency=ALL`;
    expect((await fetch(url, { method: 'POST', body: 'a line' })).status).toBe(201);
  }
});

test('slow link: a record that takes longer than every timeout arrives, and nobody is declared down (1 Mbit/s)', async () => {
  await using cluster = await BareCluster.start(3);
  const gate = new LinkGate();
  const lines = await dialThrough(cluster, gate, ['n3']);
  await untilWell(cluster, 0);
  await cluster.stop('n3');
  await cluster.client('n2').partition(LED_BY_N1, { codec: bytesCodec }).append(randomBytes(900_000));
  gate.set('open', 0, 1_000_000);
  lines.length = 0;
  await cluster.start('n3');
  await untilHealth(cluster, 'the slow link', ({ links = [] }) =>
    links.some(({ to, state }) => to === 'n3' && state === 'slow'),
  );
  await untilWell(cluster, 1);
  expect(lines).toContain('peer is up');
  expect(lines).not.toContain('peer is down');
  expect(await cluster.node('n1').service.hintStats()).toMatchObject({ pending: 0, replayed: 1 });
});

/** A client that reaches these nodes through one link of 1 Mbit/s, and the others directly. */
async function clientBehindSlowLink(cluster: BareCluster, ids: string[]) {
  const out = new LinkGate();
  const nodes = [];
  for (const id of cluster.ids) {
    const link = new Link({ out: ids.includes(id) ? out : new LinkGate(), back: new LinkGate() });
    onTestFinished(() => link.close());
    link.setTarget(Number(new URL(cluster.urlOf(id)).port));
    nodes.push({ id, url: `http://127.0.0.1:${await link.listen()}`, connect: () => undefined });
  }
  const partition = cluster.client('n2', { nodes }).partition(LED_BY_N1, { codec: bytesCodec });
  const first = await partition.append(randomBytes(1), { consistency: 'ALL' });
  out.set('open', 0, 1_000_000);
  return { partition, first };
}

test('slow link: a client leaves a node to which its appends would not get within their timeout', async () => {
  await using cluster = await BareCluster.start(3);
  const { partition, first } = await clientBehindSlowLink(cluster, ['n1']);
  const moved = await Promise.all(Array.from({ length: 10 }, () => partition.append(randomBytes(400_000))));
  // The next node does not forward them to n1, whose other links could be slow too.
  const originOf = (written?: { version: string }) => written?.version.split('-')[1];
  expect(originOf(moved.at(-1))).not.toBe(originOf(first));
  await untilWell(cluster, 11);
});

test('slow link: a client stays if the link is its own, so its puts keep their outcome', async () => {
  await using cluster = await BareCluster.start(3);
  const { partition } = await clientBehindSlowLink(cluster, [...cluster.ids]);
  await partition.put('key', randomBytes(200_000));
  await untilWell(cluster, 2);
});
