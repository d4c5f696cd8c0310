// One node of a cluster that uses every feature starts with a damaged directory: nothing is lost, and nothing returns.

import { writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { listingEntries, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import { catalogEntryText } from '@mendlog/core/cluster';
import { Seeded } from '@mendlog/core/conformance';
import { expect, test, vi } from 'vitest';
import { replay, SEED, scaled } from '../../../../tests/support/seed.js';
import { copyAsCrashed } from '../../../storage/test/support/crash-image.js';
import { eventually } from '../../../storage/test/support/eventually.js';
import { filesOf } from '../../../storage/test/support/files-of.js';
import { lineOf } from '../../../storage/test/support/log-lines.js';
import { damageAtRandom } from '../../../storage/test/support/random-damage.js';
import { counters, frame, frameOf, groupOf } from '../../../storage/test/support/records.js';
import { storedBlocks } from '../../../storage/test/support/spoil-frame.js';
import { contentsOf, TestCluster } from '../support/test-cluster.js';

const ROUNDS = scaled(24);
const ALL = { consistency: 'ALL' } as const;
const PARTITIONS = ['events', 'keys', 'pair', 'dropped', 'retried', 'compressed', 'raw', 'columns'];
const LINES = counters(1, 15).map((i) => `line ${i} `.repeat(160));
const LOGS = counters(1, 600).map(lineOf);

/** Leaves the directories of a crash in crashed-ID, and of a clean stop in stopped-ID. n3 has missed the last changes. */
async function build(cluster: TestCluster) {
  await cluster.withClient(async (client) => {
    await client.partition('compressed').appendMany(LINES, ALL);
    await client.partition('columns').appendMany(LOGS, ALL);
    await client.partition('raw').putMany(
      LINES.map((line, i) => [`k${i}`, line]),
      ALL,
    );
  });
  await cluster.stopAll();
  const inFiles = storedBlocks(cluster.dataDirOf('n1')).filter((block) => block?.file);
  expect(new Set(inFiles.map((block) => block?.encoding))).toEqual(new Set([1, 2, 4]));
  await cluster.startAll();
  const revoked = await cluster.withClient(async (client) => {
    const [events, keys] = [client.partition('events'), client.partition('keys')];
    await client.createPartition('pair', { replicationFactor: 2, retention: { maxRecords: 5000 } });
    for (const name of ['events', 'dropped']) await client.partition(name).appendMany(counters(1, 120), ALL);
    await events.trim(30);
    await client.partition('dropped').drop();
    const retried = frameOf(1, '1', { append: { id: new Uint8Array(16).fill(1), attempt: 1 } });
    for (const id of cluster.ids)
      await cluster.storeOnlyOn(id, [groupOf('retried', [retried, frame(2, '2')])]);
    await client.partition('retried').trim(1);
    await keys.putMany(
      counters(1, 60).map((i) => [`k${i}`, i]),
      ALL,
    );
    for (const i of counters(1, 10)) await keys.delete(`k${i}`, ALL);
    await cluster.purge('keys');
    await client.partition('pair').appendMany(counters(1, 40));
    for (const id of cluster.ids)
      await cluster.ask(id, ({ peer }) => peer.repair.mutate({ partition: 'keys', reason: 'manual' }));
    await client.createToken('valid', { read: ['*'] });
    return await client.createToken('revoked', { read: ['*'] });
  });
  await cluster.stop('n3');
  await cluster.withClient(async (client) => {
    await client.revokeToken(revoked.id);
    await client.partition('events').configure({ retention: { maxRecords: 9000 } });
    await client.partition('events').trim(40);
    for (const i of counters(11, 15)) {
      await client.partition('keys').delete(`k${i}`);
      await client.partition('keys').put(`k${i + 10}`, 'new');
      await client.partition('events').append(`late ${i}`);
    }
  });
  for (const id of cluster.ids) copyAsCrashed(cluster.dataDirOf(id), cluster.dataDirOf(`crashed-${id}`));
  await cluster.stopAll();
  for (const id of cluster.ids) cluster.copy(id, `stopped-${id}`);
}

const texts = (values: unknown[]) => values.map(String).sort();
const EXPECTED = [
  texts([...counters(41, 120), ...counters(11, 15).map((i) => `late ${i}`)]),
  texts(counters(16, 60).map((i) => `k${i}=${i > 20 && i <= 25 ? 'new' : i}`)),
  texts(counters(1, 40)),
  [],
  ['2'],
  texts(LINES),
  texts(LINES.map((line, i) => `k${i}=${line}`)),
  texts(LOGS),
];

/** What one node has by itself. */
function stateOf(cluster: TestCluster, id: string) {
  return cluster.ask(id, async ({ peer }) => {
    const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1000 };
    const { listings } = await peer.list.query({
      ranges: PARTITIONS.map((partition) => ({ partition, range })),
    });
    const frames = await Promise.all(
      listings.map(async (listing, i) => {
        const versions = listingEntries(listing, range).map(({ version }) => version);
        const { packed, unread } = await peer.frames.query({ partition: PARTITIONS[i] ?? '', versions });
        return `${versions.length} records, ${unread.length} unread, ${crc32(packed)}`;
      }),
    );
    const { entries } = await peer.catalog.query({ after: '', limit: 100 });
    const { tokens } = await peer.tokens.query(undefined);
    return { frames, catalog: entries.map(catalogEntryText), tokens };
  });
}

test('corruption sweep: every write acknowledged by a majority survives on every node', {
  timeout: 60_000 + ROUNDS * 10_000,
}, async () => {
  await using cluster = await TestCluster.start(3, { reconciliation: { intervalMs: 60_000 } });
  await build(cluster);
  await cluster.startAll();
  await eventually(
    { for: 'the hints to be replayed' },
    () => stateOf(cluster, 'n3'),
    ({ frames, tokens, catalog }) =>
      /^85 .*\n50 /.test(frames.join('\n')) &&
      tokens.some(({ revoked }) => revoked) &&
      catalog.join().includes('9000'),
  );
  for (const name of PARTITIONS) await cluster.contents(name, 'ALL');
  const states = () => Promise.all(cluster.ids.map((id) => stateOf(cluster, id)));
  const healthy = await states();
  for (let seed = SEED; seed < SEED + ROUNDS; seed++) {
    await cluster.stopAll();
    const random = new Seeded(seed);
    const [image, victim] = [random.of(['crashed', 'stopped']), random.of(cluster.ids)];
    for (const id of cluster.ids) cluster.copy(`${image}-${id}`, id);
    const damage = damageAtRandom(cluster.dataDirOf(victim), random);
    const story = `${image} ${victim}, ${damage}; ${replay('corruption-sweep', seed)}`;
    // Unbuffered, in case LMDB ends the process.
    if (process.env.MENDLOG_TEST_SCALE !== undefined) writeFileSync(1, `${story}\n`);
    const before = damage.includes('meta.json') ? filesOf(cluster.dataDirOf(victim)) : undefined;
    const check = async () => {
      await cluster.startAll().catch(async (error) => {
        if (before === undefined) throw error;
        expect(error).toMatchObject({
          code: 'FORMAT_UNKNOWN',
          message: expect.stringContaining('--recover'),
        });
        expect(filesOf(cluster.dataDirOf(victim))).toEqual(before);
        await cluster.start(victim, { recover: true });
      });
      await cluster.allSeen();
      const { total } = await cluster.withClient((client) => client.count('columns', 'request:*7'));
      expect(total).toBe(LOGS.filter((line) => JSON.parse(line).request.endsWith('7')).length);
      expect(
        await cluster.withClient((client) =>
          Promise.all(PARTITIONS.map((name) => contentsOf(client, name, 'QUORUM'))),
        ),
      ).toEqual(EXPECTED);
      await vi.waitFor(async () => expect(await states()).toEqual(healthy), {
        timeout: 20_000,
        interval: 150,
      });
    };
    await expect(check(), story).resolves.toBeUndefined();
  }
});
