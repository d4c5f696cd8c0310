// Tails and consumers on corrupt replicas: they get every record of which any replica has an intact copy, and are
// notified of the others.

import { type Client, type ConsumeOptions, textCodec } from '@mendlog/client';
import { loadKernel } from '@mendlog/merkle';
import { clusterSecret } from '@mendlog/node';
import { LmdbStore } from '@mendlog/storage';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { loseSegments, spoilFrame } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';

const lineAt = (n: number) => frame(n, `line ${n}.`);

/** Returns the stopped cluster, and its nodes in the order in which readers prefer them. */
async function filled(nodes: number, records: number) {
  const cluster = await BareCluster.start(nodes);
  const frames = counters(1, records).map(lineAt);
  for (let at = 0; at < records; at += 1000)
    await Promise.all(
      cluster.ids.map((id) => cluster.storeOnlyOn(id, [groupOf('app', frames.slice(at, at + 1000))])),
    );
  const { primaries } = await cluster.node('n1').service.partition('app');
  await cluster.stopAll();
  return Object.assign(cluster, { ranked: primaries as [string, string, string] });
}

async function spoilCompressed(dataDir: string, nodeId: string) {
  const store = LmdbStore.open({
    dataDir,
    nodeId,
    kernel: loadKernel(),
    secret: clusterSecret(undefined, '127.0.0.1'),
  });
  await store.compress();
  await store.close();
  loseSegments(dataDir);
}

async function backlog(client: Client, options: ConsumeOptions = {}, name = 'billing') {
  const [handled, lost, stop] = [new Set<number>(), [] as number[], new AbortController()];
  await client
    .partition('app', { codec: textCodec })
    .consume(name, (records) => records.map(({ id }) => handled.add(id)), {
      signal: stop.signal,
      onCaughtUp: () => stop.abort(),
      onLost: ({ version }) => lost.push(Number.parseInt(version, 10)),
      ...options,
    });
  return { handled: handled.size, lost };
}

test.each([
  ['a file with more records than can be marked', 9000, spoilCompressed],
  ['the version of a record', 50, (dataDir: string) => spoilFrame(dataDir, lineAt(7), 9)],
  ['a record', 50, (dataDir: string) => spoilFrame(dataDir, lineAt(7), lineAt(7).length - 1)],
])('corrupt tail: a consumer that has caught up has everything (%s)', async (_, records, spoil) => {
  await using cluster = await filled(3, records);
  const [serving] = cluster.ranked;
  await spoil(cluster.dataDirOf(serving), serving);
  await cluster.startAll();
  await cluster.allSeen();
  // The second passes the corrupt data after its repair.
  for (const name of ['first', 'second'])
    expect(await backlog(cluster.client(serving), {}, name)).toEqual({ handled: records, lost: [] });
});

test('corrupt tail: every record of a lost file is reported once', async () => {
  await using cluster = await filled(1, 6000);
  await spoilCompressed(cluster.dataDirOf('n1'), 'n1');
  await cluster.startAll();
  const { handled, lost } = await backlog(cluster.client('n1'));
  expect(lost.length).toBeGreaterThan(4096);
  expect(handled + lost.length).toBe(6000);
  expect(await backlog(cluster.client('n1'))).toEqual({ handled: 0, lost: [] });
});

test('corrupt tail: reports that it is waiting for a replica that may have a copy, and warns if no copy exists', async () => {
  await using cluster = await filled(3, 20);
  const [first, second, third] = cluster.ranked;
  for (const id of [first, second]) spoilFrame(cluster.dataDirOf(id), lineAt(7), lineAt(7).length - 1);
  for (const id of cluster.ids) spoilFrame(cluster.dataDirOf(id), lineAt(9), lineAt(9).length - 1);
  // Nodes without a logger would add process warnings of their own, whenever they have judged the loss.
  const { log } = recordingLog();
  await cluster.startAll({ log }, [first, second]);
  const errors: unknown[] = [];
  const consuming = backlog(cluster.client(first), {
    onError: (error) => errors.push(error),
    onLost: undefined,
  }).catch((error) => error);
  await expect
    .poll(() => errors.join(), { timeout: 20_000 })
    .toMatch(`copying them from ${third} has failed`);
  await cluster.start(third, { log });
  expect(await consuming).toMatchObject({
    code: 'RECORDS_MISSED',
    details: { version: expect.stringMatching(/^9-/) },
  });
  expect((await backlog(cluster.client(first), { onLost() {} })).handled).toBeGreaterThanOrEqual(11);
});

test('corrupt tail: a tRPC subscriber is told of a lost record', async () => {
  await using cluster = await filled(1, 20);
  spoilFrame(cluster.dataDirOf('n1'), lineAt(9), lineAt(9).length - 1);
  await cluster.startAll();
  const { body } = await fetch(
    `${cluster.urlOf('n1')}/trpc/records.tail?input={"partitionId":"app","from":"start"}`,
  );
  let events = '';
  for await (const bytes of body ?? []) {
    events += Buffer.from(bytes).toString();
    if (/line 20\..*\n/.test(events)) break;
  }
  expect(events).toContain('"lost":[{"partition":"app","version":"9-');
});
