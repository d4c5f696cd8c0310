// The cluster of the corruption sweep, which uses every feature of the store, and what it has acknowledged.

import { crc32 } from 'node:zlib';
import type { Client } from '@mendlog/client';
import {
  decodeFrame,
  decodePacked,
  encodePacked,
  formatVersion,
  itemsOf,
  listingEntries,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { catalogEntryText } from '@mendlog/core/cluster';
import { type BareCluster, contentsOf } from '@mendlog/test-support/bare-cluster';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { lineOf } from '@mendlog/test-support/log-lines';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { storedBlocks } from '@mendlog/test-support/spoil-frame';
import { expect, vi } from 'vitest';

const ALL = { consistency: 'ALL' } as const;
const LINES = counters(1, 15).map((i) => `line ${i} `.repeat(160));
export const LOGS = counters(1, 600).map(lineOf);
const SIZED = counters(1, 16).map((i) => `${i}`.padEnd(1000, '.'));
/** The IDs that are erased from `erased`: the first half before a wipe, and the rest at the end. */
const ERASED_IDS = [5, 6, 150, 151, 299, 300];

const texts = (values: unknown[]) => values.map(String).sort();
export const EXPECTED: Record<string, string[]> = {
  events: texts([...counters(41, 120), ...counters(11, 15).map((i) => `late ${i}`)]),
  keys: texts(counters(16, 60).map((i) => `k${i}=${i > 20 && i <= 25 ? 'new' : i}`)),
  pair: texts(counters(1, 40)),
  solo: texts([...LOGS, 'last']),
  dropped: [],
  retried: ['2'],
  compressed: texts(LINES),
  raw: texts(LINES.map((line, i) => `k${i}=${line}`)),
  columns: texts(LOGS),
  erased: texts(LOGS.slice(0, 300).filter((_, i) => !ERASED_IDS.includes(i + 1))),
  limited: texts(counters(31, 80).filter((i) => i !== 50)),
  sized: texts(SIZED.slice(-10)),
};
export const PARTITIONS = Object.keys(EXPECTED);
/** With three replicas, n3 has missed the last changes to these. */
export const LATE_PARTITIONS = ['events', 'keys', 'erased'];
/** These have a replication factor of their own. */
export const OWN_FACTORS = ['solo', 'pair'];
export const OLDER_IMAGES = ['first', 'second', 'running'];

type Peer = Parameters<Parameters<BareCluster['ask']>[1]>[0]['peer'];

/** Asks one node as a peer does. Calls about records have to state the node's membership epoch. */
function askInEpoch<Answer>(
  cluster: BareCluster,
  id: string,
  question: (peer: Peer, inEpoch: { epoch: number }) => Promise<Answer>,
): Promise<Answer> {
  return cluster.ask(id, async ({ peer }) => {
    const { membership } = await peer.heartbeat.query({});
    return await question(peer, { epoch: membership?.epoch ?? 0 });
  });
}

function replicasOf(cluster: BareCluster, partition: string): Promise<string[]> {
  return cluster.withClient(
    async (client) => (await client.cluster.proof({ partition })).partitions[0]?.replicas ?? [],
  );
}

async function erase(client: Client, name: string, ids: readonly number[]): Promise<void> {
  const versions: string[] = [];
  for await (const { id, version } of client.partition(name).scan())
    if (ids.includes(id)) versions.push(version);
  expect((await client.partition(name).erase(versions)).erased).toHaveLength(ids.length);
}

/** Fills partitions beyond their limits, and waits until retention has trimmed them. */
async function exceedLimits(client: Client): Promise<void> {
  await client.retention.set('erased*', { maxTotalBytes: 1_000_000 });
  await client.createPartition('limited', { retention: { maxRecords: 50 } });
  await client.createPartition('sized', { retention: { maxBytes: 10_900 } });
  await client.partition('limited').appendAll(counters(1, 80), ALL);
  await client.partition('sized').appendAll(SIZED, ALL);
  await vi.waitFor(
    async () => {
      expect(await contentsOf(client, 'limited', 'ALL')).toHaveLength(50);
      expect(await contentsOf(client, 'sized', 'ALL')).toHaveLength(10);
    },
    { timeout: 30_000 },
  );
}

/**
 * Leaves the directories of a crash in crashed-ID, of a clean stop in stopped-ID, and of earlier moments under the
 * names of OLDER_IMAGES. Returns the replicas of each partition.
 */
export async function build(cluster: BareCluster, factor: number): Promise<Map<string, string[]>> {
  const stopAs = async (image: string) => {
    await cluster.stopAll();
    for (const id of cluster.ids) cluster.copy(id, `${image}-${id}`);
    await cluster.startAll();
    await cluster.allSeen();
  };
  const crashAs = (image: string) => {
    for (const id of cluster.ids) copyAsCrashed(cluster.dataDirOf(id), cluster.dataDirOf(`${image}-${id}`));
  };
  const isEverywhere = factor === cluster.ids.length;
  await cluster.withClient(async (client) => {
    await client.partition('compressed').appendAll(LINES, ALL);
    await client.partition('columns').appendAll(LOGS.slice(0, 300), ALL);
    await client.partition('erased').appendAll(LOGS.slice(0, 300), ALL);
    await client.partition('raw').putMany(
      LINES.map((line, i) => [`k${i}`, line]),
      ALL,
    );
  });
  await stopAs('first');
  const inFiles = storedBlocks(cluster.dataDirOf('first-n1')).filter((block) => block?.file);
  if (isEverywhere) expect(new Set(inFiles.map((block) => block?.encoding))).toEqual(new Set([1, 2, 4]));
  await cluster.withClient(async (client) => {
    await exceedLimits(client);
    await erase(client, 'erased', ERASED_IDS.slice(0, 3));
    await client.cluster.wipe();
    await client.partition('columns').appendAll(LOGS.slice(300), ALL);
    for (const name of ['events', 'dropped']) await client.partition(name).appendAll(counters(1, 120), ALL);
    await client.partition('keys').putMany(
      counters(1, 60).map((i) => [`k${i}`, i]),
      ALL,
    );
    for (const i of counters(1, 10)) await client.partition('keys').delete(`k${i}`, ALL);
    if (isEverywhere) await cluster.purge('keys');
    await client.createPartition('solo', { replicationFactor: 1 });
    await client.partition('solo').appendAll(LOGS, ALL);
  });
  await stopAs('second');
  const replicas = new Map<string, string[]>();
  const revoked = await cluster.withClient(async (client) => {
    await client.createPartition('pair', {
      replicationFactor: Math.min(2, cluster.ids.length),
      retention: { maxRecords: 5000 },
    });
    await client.createPartition('retried');
    for (const name of PARTITIONS) replicas.set(name, await replicasOf(cluster, name));
    await client.partition('events').trim(30);
    await client.partition('dropped').drop();
    const retried = frameOf(1, '1', { append: { id: new Uint8Array(16).fill(1), attempt: 1 } });
    const packed = encodePacked([groupOf('retried', [retried, frame(2, '2')])]);
    for (const id of replicas.get('retried') ?? [])
      await askInEpoch(cluster, id, (peer, inEpoch) => peer.store.mutate({ packed, ...inEpoch }));
    await client.partition('retried').trim(1);
    await client.createToken('valid', { read: ['*'] });
    const token = await client.createToken('revoked', { read: ['*'] });
    crashAs('running');
    await client.partition('pair').appendAll(counters(1, 40));
    await client.partition('solo').append('last');
    await erase(client, 'limited', [50]);
    for (const id of replicas.get('keys') ?? [])
      await askInEpoch(cluster, id, (peer, inEpoch) =>
        peer.repair.mutate({ partition: 'keys', reason: 'manual', ...inEpoch }),
      );
    return token;
  });
  if (factor === 3) await cluster.stop('n3');
  await cluster.withClient(async (client) => {
    await client.revokeToken(revoked.id);
    await client.partition('events').update({ retention: { maxRecords: 9000 } });
    await client.partition('events').trim(40);
    await erase(client, 'erased', ERASED_IDS.slice(3));
    for (const i of counters(11, 15)) {
      await client.partition('keys').delete(`k${i}`);
      await client.partition('keys').put(`k${i + 10}`, 'new');
      await client.partition('events').append(`late ${i}`);
    }
  });
  crashAs('crashed');
  await stopAs('stopped');
  return replicas;
}

/** The records of a partition that one node can read by itself, by their version and checksum. */
export function readableOn(cluster: BareCluster, id: string) {
  return askInEpoch(cluster, id, async (peer, inEpoch) => {
    const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1000 };
    const found = new Map<string, Map<string, { id: number; timeMs: number }>>();
    for (const partition of PARTITIONS) {
      const { listings } = await peer.list.query({ ranges: [{ partition, range }], ...inEpoch });
      const versions = listings.flatMap((listing) =>
        listingEntries(listing, range).map(({ version }) => version),
      );
      const { packed } = await peer.frames.query({ partition, versions, ...inEpoch });
      const records = decodePacked(packed)
        .flatMap((group) => [...itemsOf(group)])
        .map((bytes) => {
          const { version, timeMs } = decodeFrame(bytes);
          return [`${formatVersion(version)} ${crc32(bytes)}`, { id: version.counter, timeMs }] as const;
        });
      found.set(partition, new Map(records));
    }
    return found;
  });
}

export function settingsOn(cluster: BareCluster, id: string) {
  return askInEpoch(cluster, id, async (peer, inEpoch) => {
    const { entries } = await peer.catalog.query({ after: '', limit: 100, ...inEpoch });
    const { summary = [] } = await peer.tokenSummary.query({ unless: undefined, ...inEpoch });
    const { tokens } = await peer.tokenPage.query({ ids: summary.map(({ id }) => id).sort() });
    return { catalog: entries.map(catalogEntryText), tokens };
  });
}
