/** Scripts in which dropped partitions are removed from catalogs that differ. `a` leads the cleanup. */

import { ORIGIN_LOWEST } from '@mendlog/core';
import type { NodeHandlers } from '@mendlog/node/internal';
import { PARTITION, required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

type CatalogRequest = Parameters<NodeHandlers['peer']['mergeCatalog']>[0];
type Comparison = Parameters<NodeHandlers['peer']['compareCatalog']>[0];

/** Enough names for a cleanup, and enough time for one. */
const NAMES = Array.from({ length: 64 }, (_, i) => `brief-${i}`);
const CLEANUP_MS = 9000;

export const CLEANUP_SCRIPTS: Scripts = {
  async 'a catalog cleanup keeps a partition that its leader has missed'(world) {
    const s = await ScriptedCluster.start(world);
    const endSync = s.refuse('bc', 'peer.compareCatalog');
    const end = s.refuse('a', 'peer.mergeCatalog');
    await s.node('b').replica.changes.create(PARTITION, {});
    end();
    await createAndDrop(s);
    await s.sleep(CLEANUP_MS);
    endSync();
    await expectKept(s, [PARTITION]);
  },

  async 'a node that has missed changes before a catalog cleanup gets them all'(world) {
    const s = await ScriptedCluster.start(world);
    const { changes } = s.node('a').replica;
    for (const name of [PARTITION, 'dropped']) await changes.create(name, {});
    const behind = catalogOf(s, 'c');
    const isFromC = ({ rows }: Comparison) => `${rows[0]?.hashes}` === `${behind.describe(0).row.hashes}`;
    const end = s.refuse('c', 'peer.mergeCatalog');
    s.refuse('ab', 'peer.compareCatalog');
    await changes.configure(PARTITION, { consistency: 'ALL' });
    await changes.create('created', {});
    await changes.drop('dropped');
    end();
    await createAndDrop(s);
    required(!behind.exists('created'), 'c has caught up too early');
    const endSync = s.refuseIf('ab', ['peer.compareCatalog'], isFromC);
    await untilForgotten(s, 'ab');
    s.expect('I11', !behind.exists('dropped'), 'c still has a partition whose drop is forgotten');
    endSync();
    await expectKept(s, [PARTITION, 'created']);
  },

  async 'a catalog cleanup waits for a proposal that may have been chosen'(world) {
    const s = await ScriptedCluster.start(world);
    await createAndDrop(s);
    // Nobody can settle the proposal. A later ballot has taken it over, so it may still be announced under either.
    s.refuseIf('abc', ['peer.mergeCatalog'], ({ promise }: CatalogRequest) => promise !== undefined);
    for (const counter of [1, 1_000_000]) {
      const version = { counter, origin: ORIGIN_LOWEST };
      const accept = { partition: PARTITION, version, exists: true, options: {}, floor: 0 };
      for (const id of 'bc') await catalogOf(s, id).answer({ entries: [], accept });
    }
    await s.sleep(CLEANUP_MS);
    s.expect('I11', catalogOf(s, 'a').forgottenTo === 0, 'an entry that may be committed would be ignored');
  },
};

function catalogOf(s: ScriptedCluster, id: string) {
  return s.node(id).replica.catalog;
}

async function createAndDrop(s: ScriptedCluster): Promise<void> {
  const { changes } = s.node('a').replica;
  await Promise.all(NAMES.map((name) => changes.create(name, {}).then(() => changes.drop(name))));
}

function untilForgotten(s: ScriptedCluster, ids: string): Promise<void> {
  return s.until(`[${ids}] forget the drops`, () => [...ids].every((id) => catalogOf(s, id).forgottenTo > 0));
}

/** Waits until the drops are forgotten everywhere, and checks that all nodes have these partitions. */
async function expectKept(s: ScriptedCluster, partitions: readonly string[]): Promise<void> {
  await untilForgotten(s, 'abc');
  await s.sleep(2000);
  for (const id of 'abc')
    for (const partition of partitions)
      s.expect('I11', catalogOf(s, id).exists(partition), `${id} has lost ${partition} in a cleanup`);
}
