// Tombstones on real nodes: they are purged only after all replicas have them, and deleted records never return.
import {
  decodeFrame,
  encodeDraft,
  encodePacked,
  packItems,
  putKey,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { frameOf, groupOf } from '@mendlog/test-support/records';
import { describe, expect, test } from 'vitest';

// A purge waits for two write timeouts. A slow disk can exceed this one, so `put` repeats writes that time out.
const OPTIONS = { tombstones: { purgeIntervalMs: 50 }, writeTimeoutMs: 300 };

async function put(cluster: BareCluster, key: string, value: string | undefined): Promise<number> {
  const record = value === undefined ? { tombstone: true as const } : {};
  const draft = encodeDraft({ key, value: Buffer.from(value ?? ''), ...record });
  const [service] = cluster.services;
  const outcome = await soon(
    `the write of ${key} to end in time`,
    async () => (await service?.write([packItems('settings', [draft])], { level: 'QUORUM' }))?.[0],
    (one) => one?.ok !== false || one.error.code !== 'WRITE_TIMEOUT',
  );
  if (outcome?.ok !== true) throw new Error(`not acknowledged: ${JSON.stringify(outcome)}`);
  return outcome.firstCounter;
}

/** Up to where each running node has purged. */
async function purgedTo(cluster: BareCluster): Promise<number[]> {
  return await Promise.all(
    cluster.running.map(async ({ id }) => {
      const side = await cluster.ask(id, (call) => call.peer.root.query({ partition: 'settings' }));
      return side.purgedTo;
    }),
  );
}

async function purgedUpTo(cluster: BareCluster, counter: number): Promise<void> {
  await soon(
    `tombstones to be purged up to ${counter}`,
    () => purgedTo(cluster),
    (all) => all.every((to) => to >= counter),
  );
}

/** Everything that the replicas hold between them: a put as `key=value`, a tombstone as `key`. */
async function held(cluster: BareCluster): Promise<string[]> {
  const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 100 };
  const page = await cluster.services[0]?.scan('settings', range, 'ALL');
  return (page?.frames ?? [])
    .map((frame) => decodeFrame(frame))
    .map(({ key, value, tombstone }) => (tombstone ? `${key}` : `${key}=${Buffer.from(value)}`))
    .sort();
}

/** Waits until a node with the same timing, which is free to purge, has purged two later deletes in turn. */
async function untilPurgesHaveRun(): Promise<void> {
  await using control = await BareCluster.start(1, OPTIONS);
  for (const key of ['first', 'second']) await purgedUpTo(control, await put(control, key, undefined));
}

describe('tombstones', () => {
  test('tombstones: are purged from all replicas, which then reject the deleted records (n=3)', async () => {
    await using cluster = await BareCluster.start(3, OPTIONS);
    await put(cluster, 'stays', 'here');
    const first = await put(cluster, 'goes', 'away');
    const deleted = await put(cluster, 'goes', undefined);
    await purgedUpTo(cluster, deleted);
    expect(await held(cluster)).toEqual(['stays=here']);
    // As a hint or a late message would bring it.
    const packed = encodePacked([groupOf('settings', [frameOf(first, 'away', { key: 'goes' })])]);
    for (const { id } of cluster.running) {
      const store = (source?: 'repair') =>
        cluster.ask(id, (call) => call.peer.store.mutate({ packed, source }));
      expect(await store()).toMatchObject({ added: 0, fenced: [{ partition: 'settings' }] });
      expect(await store('repair')).toMatchObject({ added: 0, purged: [{ partition: 'settings' }] });
    }
    // A key that was purged is as good as new.
    await put(cluster, 'goes', 'back');
    const again = await put(cluster, 'stays', undefined);
    await purgedUpTo(cluster, again);
    expect(await held(cluster)).toEqual(['goes=back']);
    const text = await cluster.node('n1').service.metrics();
    expect(text).toMatch(/mendlog_tombstone_purges_total\{outcome="failed",node="n1"\} 0/);
  });

  test('tombstones: are kept while a replica is down, and purged after it has received them (n=3)', async () => {
    await using cluster = await BareCluster.start(3, { ...OPTIONS, hints: { expiryMs: 1 } });
    await put(cluster, 'goes', 'away');
    await cluster.converged();
    await cluster.stop('n3');
    const deleted = await put(cluster, 'goes', undefined);
    await put(cluster, 'other', 'here');
    await untilPurgesHaveRun();
    expect(Math.max(...(await purgedTo(cluster)))).toBeLessThan(deleted);
    await cluster.start('n3');
    await cluster.allSeen();
    await purgedUpTo(cluster, deleted);
    expect(await held(cluster)).toEqual(['other=here']);
    for (const { service } of cluster.running)
      expect(await service.readKeys([{ partition: 'settings', key: putKey('goes') }], 'ONE')).toEqual([
        { ok: true, frame: undefined, repaired: false },
      ]);
  });

  test('tombstones: a wiped replica receives the live records and none of the deleted ones (n=3)', async () => {
    await using cluster = await BareCluster.start(3, OPTIONS);
    await put(cluster, 'stays', 'here');
    const deleted = await put(cluster, 'stays-not', undefined);
    await purgedUpTo(cluster, deleted);
    await cluster.restartEmpty('n2');
    await cluster.allSeen();
    await purgedUpTo(cluster, deleted);
    await cluster.converged();
    expect(await held(cluster)).toEqual(['stays=here']);
  });

  test.each([0, 3])(
    'tombstones: the fence and the watermark stop at the last delete (%i puts before it)',
    async (before) => {
      await using cluster = await BareCluster.start(3, OPTIONS);
      const putAll = async (count: number) => {
        for (let i = 0; i < count; i++) await put(cluster, `k${i}`, 'v');
      };
      await putAll(before);
      const deleted = before === 0 ? 0 : await put(cluster, 'goes', undefined);
      await putAll(5);
      await purgedUpTo(cluster, deleted);
      await untilPurgesHaveRun();
      for (const { id } of cluster.running)
        expect(
          await cluster.ask(id, (call) => call.peer.purgeDigest.query({ partition: 'settings' })),
        ).toMatchObject({ fencedTo: deleted, purgedTo: deleted });
    },
  );

  test('tombstones: are kept when purging is disabled', async () => {
    await using cluster = await BareCluster.start(3, { ...OPTIONS, tombstones: { purgeIntervalMs: 0 } });
    await put(cluster, 'goes', undefined);
    await untilPurgesHaveRun();
    expect(await held(cluster)).toEqual(['goes']);
    expect(await purgedTo(cluster)).toEqual([0, 0, 0]);
  });
});
