// Partition administration through a client: a change on one node applies to all.
import { connect, createServer } from 'node:net';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Client, createClient } from '../src/index.ts';

let cluster: BareCluster;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start(4);
  client = createClient({ nodes: [cluster.urlOf('n1')] });
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

async function namesSeenBy(one: Client): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of one.partitions()) names.push(name);
  return names;
}

test('partitions: options can be set, replaced and read back', async () => {
  const retention = { maxRecords: 10, maxAgeMs: 3_600_000 };
  const created = await client.createPartition('audit', {
    replicationFactor: 2,
    consistency: 'ALL',
    retention,
  });
  expect(created).toMatchObject({ name: 'audit', records: 0, replicationFactor: 2, consistency: 'ALL' });
  expect(created.primaries).toHaveLength(2);
  const audit = client.partition('audit');
  expect(await audit.details()).toMatchObject({ retention });
  const configured = await audit.update({ consistency: null, retention: { maxBytes: 1000 } });
  expect(configured).toMatchObject({ replicationFactor: 2, retention: { maxBytes: 1000 } });
  expect(configured.consistency).toBeUndefined();
  await expect(client.createPartition('audit')).rejects.toMatchObject({ code: 'PARTITION_EXISTS' });
});

test('partitions: a trim accepts a version or a counter, and a drop removes all records', async () => {
  const lines = client.partition('lines');
  await lines.appendAll([1, 2, 3, 4]);
  expect(await lines.trim(1)).toMatchObject({ trimmedTo: 1, head: 4 });
  const second = await lines.read(2);
  expect(await lines.trim(second?.version ?? '')).toMatchObject({ trimmedTo: 2 });
  const { value } = (await lines.scan().next()) ?? {};
  expect(value).toMatchObject({ id: 3 });
  expect(await lines.drop()).toMatchObject({ name: 'lines', records: 0 });
  expect(await lines.details()).toBeUndefined();
  await expect(lines.drop()).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect((await lines.append(5)).id).toBeGreaterThan(4);
});

test('partitions: partitions known to only some nodes are listed, in order and page by page', async () => {
  const names = Array.from({ length: 1500 }, (_, i) => `many-${String(i).padStart(4, '0')}`);
  await Promise.all(names.map((name) => client.partition(name).append(name, { consistency: 'ALL' })));
  const seen = await namesSeenBy(client);
  expect(seen.filter((name) => name.startsWith('many-'))).toEqual(names);
  expect(seen).toEqual(seen.toSorted());
});

test('partitions: an invalid call is rejected', async () => {
  const signal = AbortSignal.abort(new Error('left'));
  await expect(client.partition('audit').drop({ signal })).rejects.toBe(signal.reason);
  await expect(client.partitions({ signal }).next()).rejects.toBe(signal.reason);
  await expect(client.createPartition('a b')).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  const wrong = { retention: { maxRecords: 1, maxDays: 3 } };
  await expect(client.partition('audit').update(wrong)).rejects.toThrow(/maxDays/);
  await expect(client.partition('none').update({})).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

/** Proxies the node at another address. `close` stops listening but keeps existing connections. */
async function otherAddressOf(url: string): Promise<{ readonly url: string; close(): void }> {
  const server = createServer((socket) => {
    const node = connect(Number(new URL(url).port), '127.0.0.1');
    // Either end may go first.
    for (const end of [socket, node]) end.on('error', () => end.destroy());
    socket.pipe(node).pipe(socket);
  });
  return { url: await listenLocally(server), close: () => void server.close() };
}

test('partitions: a gateway lists them if no node is reachable, as from outside a container network', async () => {
  const others = await Promise.all(cluster.ids.map((id) => otherAddressOf(cluster.urlOf(id))));
  const nodes = Object.fromEntries(cluster.ids.map((id, i) => [id, others[i]?.url ?? '']));
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes });
  await soon(
    'the gateway to reach all nodes',
    async () => await (await fetch(`${gateway.urls[0]}/api/health`)).text(),
    (health) => health.startsWith('{"status":"UP"'),
  );
  for (const other of others) other.close();
  await using outside = createClient({ nodes: gateway.urls });
  expect(await namesSeenBy(outside)).toEqual(await namesSeenBy(client));
});

// The last one: it stops nodes.
test('partitions: a list that could be incomplete is refused', async () => {
  await client.partition('known-to-three').append('x');
  await cluster.stop('n4');
  expect(await namesSeenBy(client)).toContain('known-to-three');
  await cluster.stop('n3');
  await cluster.stop('n2');
  await expect(namesSeenBy(client)).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    details: { missing: ['n2', 'n3', 'n4'] },
  });
});
