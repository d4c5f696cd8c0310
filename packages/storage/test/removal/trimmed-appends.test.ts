// An append that is retried after its record was trimmed is stored only once, so a consumer that trims sees it once.
import {
  appendKey,
  type EngineStore,
  encodeDraft,
  type KeyState,
  LIMITS,
  packItems,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import type { WriteOutcome } from '@mendlog/core/quorum';
import { MemoryStore } from '@mendlog/engine/memory-store';
import type { Service } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { counters, frameOf, groupOf, version } from '@mendlog/test-support/records';
import { kernel, TestStore, tagKeyOf } from '@mendlog/test-support/test-store';
import { afterEach, describe, expect, test } from 'vitest';

const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1000 };

function idOf(number: number): Uint8Array {
  const id = Buffer.alloc(16);
  id.writeUInt32BE(number, 12);
  return id;
}

describe('trimmed appends: on three nodes', () => {
  const id = idOf(7);
  const write = async (service: Service, attempt: number): Promise<WriteOutcome | undefined> => {
    const draft = encodeDraft({ value: Buffer.from('once'), append: { id, attempt } });
    return (await service.write([packItems('jobs', [draft])], { level: 'QUORUM' }))[0];
  };
  const recordsAt = async (service: Service) =>
    (await service.scan('jobs', EVERYTHING, 'QUORUM')).frames.length;

  test('trimmed appends: each retry returns the version that was consumed, even after a restart', async () => {
    await using cluster = await BareCluster.start();
    const [first, second] = cluster.services as [Service, Service];
    const consumed = await write(first, 0);
    expect(consumed).toMatchObject({ ok: true, firstCounter: 1 });
    await second.trimPartition('jobs', 1);
    for (const attempt of [1, 2, 3]) expect(await write(second, attempt)).toMatchObject(consumed ?? {});
    for (const node of cluster.ids) {
      await cluster.stop(node);
      await cluster.start(node);
      await cluster.allSeen();
    }
    const [again] = cluster.services as [Service];
    expect(await write(again, 1)).toMatchObject(consumed ?? {});
    expect(await recordsAt(again)).toBe(0);
  });

  test('trimmed appends: a record that only one replica held was not consumed, and is written again', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 3_600_000 } });
    await cluster.storeOnlyOn('n2', [groupOf('jobs', [frameOf(4, 'once', { append: { id, attempt: 0 } })])]);
    const { service } = cluster.node('n1');
    await service.trimPartition('jobs', 4);
    expect(await write(service, 1)).toMatchObject({ ok: true, firstCounter: 5 });
    expect(await recordsAt(service)).toBe(1);
  });

  test('trimmed appends: the outcome is unknown while the replica that knows it is down', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 3_600_000 } });
    await cluster.storeOnlyOn('n2', [groupOf('jobs', [frameOf(4, 'once', { append: { id, attempt: 0 } })])]);
    const { service } = cluster.node('n2');
    await service.trimPartition('jobs', 4);
    await cluster.stop('n3');
    expect(await write(service, 1)).toMatchObject({ ok: false, error: { code: 'WRITE_TIMEOUT' } });
    expect(await recordsAt(service)).toBe(0);
  });

  test('trimmed appends: an attempt stored only on a dead node does not reappear when the node returns', async () => {
    await using cluster = await BareCluster.start(3);
    const early = frameOf(9, 'once', { append: { id, attempt: 0 } });
    const others = [7, 8, 10].map((counter) => frameOf(counter, 'other', {}));
    await cluster.storeOnlyOn('n3', [groupOf('jobs', [early, ...others])]);
    await cluster.stop('n3');
    const { service } = cluster.node('n1');
    expect(await write(service, 1)).toMatchObject({ ok: true, firstCounter: 1 });
    await service.trimPartition('jobs', 1);
    // Repair begins only now, since it could have copied the attempt before n3 stopped.
    await cluster.stopAll();
    await cluster.startAll({ reconciliation: { intervalMs: 100 } });
    await cluster.allSeen();
    await cluster.converged();
    expect(await recordsAt(cluster.node('n1').service)).toBe(3);
    // Also where one replica alone is asked, and after a restart.
    const counted = async () =>
      (await cluster.node('n3').service.scan('jobs', EVERYTHING, 'ONE')).frames.length;
    expect(await counted()).toBe(3);
    await cluster.stop('n3');
    await cluster.start('n3');
    expect(await counted()).toBe(3);
  });
});

describe('trimmed appends: over the limit, the lowest keys are evicted and reported as forgotten', () => {
  const { trimmedAppendsMax } = LIMITS;
  const kept = 200;
  afterEach(() => void Object.assign(LIMITS, { trimmedAppendsMax }));

  const stateOf = (store: EngineStore, number: number): KeyState | undefined =>
    store.keyStates('jobs', [appendKey(idOf(number))])[0];

  async function expectForgotten(store: EngineStore, reopened: () => Promise<EngineStore>): Promise<void> {
    Object.assign(LIMITS, { trimmedAppendsMax: kept });
    const all = counters(1, 1000);
    const frames = all.map((counter) =>
      frameOf(counter, '', { append: { id: idOf(2 * counter), attempt: 0 } }),
    );
    for (let from = 0; from < frames.length; from += 100)
      await store.apply([groupOf('jobs', frames.slice(from, from + 100))], []);
    for (const to of [300, 310, 900]) {
      await store.trim('jobs', to);
      await store.cleaned();
    }
    for (const open of [async () => store, reopened]) {
      const opened = await open();
      for (const counter of all.slice(900 - kept, 900))
        expect(stateOf(opened, 2 * counter)).toMatchObject({ version: version(counter) });
      // Of one that was there, and of one that never was.
      for (const number of [2, 3, 1000, 1001])
        expect(stateOf(opened, number)).toMatchObject({ version: VERSION_LOWEST });
      expect(stateOf(opened, 1799)).toBe('absent');
      expect(stateOf(opened, 2001)).toBe('absent');
    }
  }

  test(`trimmed appends: on disk (kept=${kept}, trimmed=900)`, async () => {
    await using opened = new TestStore();
    await expectForgotten(opened.store, async () => {
      await opened.reopen();
      return opened.store;
    });
  });

  test(`trimmed appends: in memory (kept=${kept}, trimmed=900)`, async () => {
    const store = new MemoryStore({ storeId: 'memory', kernel, tagKeyOf });
    await expectForgotten(store, async () => store.reopened());
  });
});
