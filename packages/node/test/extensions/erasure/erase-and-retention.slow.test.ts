// Erasing records under retention limits on size and count: no other record is removed, and the records that mark an
// erasure ("erasers") stay bounded.

import type { Client } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { appendJson } from '@mendlog/test-support/unkeyed';
import { expect, test } from 'vitest';

const EAGER = { retention: { intervalMs: 50 } };
const SOON = { timeout: 30_000 };

/** Regular lines, which compress better than erasers, and worse once some are missing. */
async function write(client: Client, name: string, count: number): Promise<void> {
  const line = (i: number) => ({ time: 1.8e12 + 7 * i, tenant: `t${i % 4}`, url: `/${(i * 7919) % 90_001}` });
  for (let from = 0; from < count; from += 2000) {
    const lines = Array.from({ length: Math.min(2000, count - from) }, (_, i) => line(from + i));
    await client.partition(name).appendAll(lines, { consistency: 'ALL' });
  }
}

const visible = async (client: Client, name: string) => await countOf(client, name, '');
const stored = async (client: Client, name: string) => (await client.partition(name).details())?.records ?? 0;

/** Resolves when retention has made a whole pass since the call, on a single node. */
async function afterPass(client: Client): Promise<void> {
  await client.retention.set('zz', { maxAgeMs: 1 });
  for (let pass = 0; pass < 3; pass++) {
    await client.partition('zz').append('expired');
    await expect.poll(() => stored(client, 'zz'), SOON).toBe(0);
  }
}

test.each([
  { compression: 'brotli', filter: 'tenant:=t1', isMixed: false },
  { compression: 'brotli', filter: 'url:*7', isMixed: true },
  { compression: 'none', filter: 'url:*7', isMixed: true },
] as const)(
  'erase: under a full size rule it removes no other record, and the rule still applies (%o)',
  async ({ compression, filter, isMixed }) => {
    await using cluster = await BareCluster.start(1, { ...EAGER, compression });
    let client = cluster.client('n1');
    await write(client, 'app.audit', 3000);
    await write(client, 'app.web', 12_000);
    const { storedBytes } = (await client.retention.preview('app*', { maxAgeMs: 1e12 })).total;
    await client.retention.set('app*', { maxTotalBytes: Math.round(1.03 * storedBytes) });
    const { erased } = await client.erase('app.web', filter);
    if (isMixed) await write(client, 'app.web', 20);
    await client.cluster.wipe();
    await cluster.stopAll();
    await cluster.startAll();
    client = cluster.client('n1');
    await afterPass(client);
    expect([await visible(client, 'app.audit'), await visible(client, 'app.web')]).toEqual([
      3000,
      12_000 - erased + (isMixed ? 20 : 0),
    ]);
    await write(client, 'app.web', 12_000);
    await client.cluster.wipe();
    await expect.poll(() => stored(client, 'app.audit'), SOON).toBe(0);
  },
  60_000,
);

test.each(['tenant:=t1', 'url:*7', 'url:*77', 'NOT tenant:=t1'])(
  'erase: a full size rule removes no other record after the replicas are rebuilt, and still applies (%s)',
  async (filter) => {
    await using cluster = await BareCluster.start(3, EAGER);
    const client = cluster.client('n1');
    await write(client, 'app.audit', 3000);
    await write(client, 'app.web', 30_000);
    await client.cluster.wipe();
    const { storedBytes } = (await client.retention.preview('app*', { maxAgeMs: 1e12 })).total;
    await client.retention.set('app*', { maxTotalBytes: Math.round(1.03 * storedBytes) });
    const { erased } = await client.erase('app.web', filter);
    for (const id of ['n2', 'n3']) {
      await cluster.restartEmpty(id);
      await cluster.allSeen();
    }
    await client.cluster.wipe();
    await afterPass(client);
    expect([await visible(client, 'app.audit'), await visible(client, 'app.web')]).toEqual([
      3000,
      30_000 - erased,
    ]);
    await write(client, 'app.web', 40_000);
    await client.cluster.wipe();
    await expect.poll(() => stored(client, 'app.audit'), SOON).toBe(0);
  },
  60_000,
);

test.each([
  { limit: 'maxRecords', hasKeys: true },
  { limit: 'maxBytes', hasKeys: true },
  { limit: 'maxBytes', hasKeys: false },
] as const)(
  'erase: a partition keeps exactly the newest visible records that fit (%o)',
  async (how) => {
    await using cluster = await BareCluster.start(1, EAGER);
    const client = cluster.client('n1');
    const app = client.partition<number>('app');
    let [next, expected] = [10_000, [] as { value: number; version: string }[]];
    const append = async (count: number) => {
      const values = Array.from({ length: count }, () => next++);
      const results = await appendJson(client, 'app', { values, hasKeys: how.hasKeys });
      expected = [...expected, ...results.map(({ version }, i) => ({ version, value: values[i] ?? 0 }))];
      expected = expected.slice(-1000);
    };
    await append(1000);
    const { records, bytes } = (await app.details()) ?? {};
    await app.update({ retention: { [how.limit]: how.limit === 'maxRecords' ? records : bytes } });
    for (const [erasedEvery, appended] of [
      [2, 0],
      [3, 600],
      [2, 700],
      [7, 900],
    ] as const) {
      await app.erase(expected.filter((_, i) => i % erasedEvery === 1).map(({ version }) => version));
      expected = expected.filter((_, i) => i % erasedEvery !== 1);
      await append(appended);
      await afterPass(client);
      expect((await all(app.scan())).map(({ value }) => value)).toEqual(expected.map(({ value }) => value));
    }
  },
  60_000,
);

test.each(['maxRecords', 'maxBytes', 'maxTotalBytes'] as const)(
  'erase: erasers stay bounded if every record is erased, and the newest remain (%s)',
  async (limit) => {
    await using cluster = await BareCluster.start(3, EAGER);
    const client = cluster.client('n1');
    // A rule limits disk space, and these erasers compress to about a byte each.
    if (limit === 'maxTotalBytes') await client.retention.set('app', { maxTotalBytes: 500 });
    else
      await client.createPartition('app', { retention: { [limit]: limit === 'maxRecords' ? 500 : 50_000 } });
    for (let round = 0; round < 10; round++) {
      await write(client, 'app', 400);
      await client.erase('app', 'tenant:*');
    }
    await client.cluster.wipe();
    await expect.poll(() => stored(client, 'app'), SOON).toBeLessThan(1500);
    if (limit !== 'maxTotalBytes') expect(await stored(client, 'app')).toBeGreaterThanOrEqual(400);
  },
  60_000,
);
