// Model test: migrating a data directory that release 4378b67 has written changes no read result.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { appendKey, formatVersion } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { appendIdOf, arrivedAfter, joined, keyedLineFrame, lineFrame } from '@mendlog/test-support/log-lines';
import { counters, groupOf, hintFor, version } from '@mendlog/test-support/records';
import { loadRelease } from '@mendlog/test-support/releases';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { framesOf, hex } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, secret } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { positionOfCursor } from '../../src/engine/blocks/block.ts';
import { openMigrated } from '../../src/open-store.ts';
import type { LmdbStore } from '../../src/store/lmdb-store.ts';

const RUNS = scaled(6);
const NAMES = ['appends', 'puts', 'mixed'];
const release = await loadRelease('4378b67');

function change(store: LmdbStore, random: Seeded): Promise<unknown> {
  const name = random.of(NAMES);
  const head = store.head(name);
  const old = random.between(store.trimmedTo(name) + 1, head + 1);
  const put = (n: number) =>
    lineFrame(n, {
      key: `ключ ${random.below(40)}`,
      ...(random.percent(20) && { tombstone: true, value: Buffer.of() }),
    });
  const fresh = (count: number) =>
    counters(head + 1, head + count).map(
      name === 'puts' || (name === 'mixed' && random.percent(30)) ? put : keyedLineFrame,
    );
  const write = (frames: Uint8Array[]) => store.apply([groupOf(name, frames)], [], 'repair');
  const retry = (n: number, of: number) =>
    lineFrame(n, {
      version: version(n, 2 + random.below(1e6)),
      append: { id: appendIdOf(of), attempt: 1 + random.below(3) },
    });
  return random.weighted<() => Promise<unknown>>([
    [() => write(fresh(random.between(1, name === 'puts' ? 200 : 2500))), 6],
    [() => Promise.all(fresh(40).map((one) => write([one]))), 2],
    [() => write([retry(head + 1, old), retry(old, head)]), 3],
    [() => write([lineFrame(head + 1, { value: Buffer.alloc(70_000, 'large') })]), 1],
    [
      () =>
        store.apply(
          [],
          [hintFor(`n${random.between(2, 4)}`, groupOf(name, fresh(2)), { carried: random.percent(50) })],
        ),
      1,
    ],
    [() => store.trim(name, old), 2],
    [
      () =>
        store
          .fence(name, old, store.purgedTo(name))
          .then(() => (random.percent(60) ? store.purge(name, old) : undefined)),
      1,
    ],
    [() => (random.percent(70) ? store.purge(name, old) : store.handover.discard(name)), 1],
    [() => store.compress(), 3],
  ])();
}

async function answersOf(store: LmdbStore, { hasTrimmedKeys = false }) {
  await store.ready();
  await store.cleaned();
  const partitions = NAMES.map((name) => {
    const { root = [], retried: _, ...summary } = store.summary(name) ?? {};
    const frames = framesOf(store, name);
    const live = new Set(frames.map(hex));
    const keys = counters(1, store.head(name))
      .filter((n) => n % 7 === 0)
      .map((n) => appendKey(appendIdOf(n)));
    const claims = store
      .keyStates(name, keys)
      .flatMap((state) =>
        typeof state !== 'string' && (hasTrimmedKeys || state.version.counter > store.trimmedTo(name))
          ? formatVersion(state.version)
          : [],
      );
    const cursors = arrivedAfter(store, { partitions: new Set([name]) }).filter(({ frame }) =>
      live.has(hex(frame)),
    );
    return {
      ...summary,
      root: `${root}`,
      retried: hex(store.retriedAppends(name)),
      frames: crc32(joined(frames)),
      claims: claims.join(),
      cursors: crc32(cursors.map((record) => positionOfCursor({ ...record, storeId: '' })).join()),
    };
  });
  return {
    partitions,
    storeId: store.storeId,
    hints: store.hints({ limit: 100 }).map((hint) => ({
      ...hint,
      payload: hint.payload && hex(hint.payload),
      groups: hint.groups.map(({ partition, versions }) => partition + hex(versions)),
    })),
  };
}

test.for(counters(SEED, SEED + RUNS - 1))(
  'migration: changes no read result, even after a crash (MENDLOG_TEST_SEED=%i)',
  { timeout: 120_000 },
  async (seed) => {
    using folder = temporaryFolder();
    const random = new Seeded(seed);
    const optionsOf = (name: string) => ({
      dataDir: join(folder.path, name),
      nodeId: 'n1',
      kernel,
      secret,
      onDamage: (what: string) => expect.fail(what),
    });
    let store = release.LmdbStore.open(optionsOf('old'));
    try {
      const options = optionsOf('crashed');
      for (let step = 0; step < 28; step++) await change(store, random);
      const [{ position }, end] = [store.lineage, store.arrivalEnd()];
      copyAsCrashed(optionsOf('old').dataDir, options.dataDir);
      const hasIndex = random.percent(75);
      if (!hasIndex) rmSync(join(options.dataDir, 'index'), { recursive: true, force: true });
      const expected = await answersOf(store, { hasTrimmedKeys: hasIndex });
      await store.close();
      store = await openMigrated(options);
      expect(await answersOf(store, { hasTrimmedKeys: hasIndex })).toEqual(expected);
      expect(store.lineage.hasPassed(position as never)).toBe(true);
      await store.apply([groupOf('new', [lineFrame(1)])], []);
      expect(arrivedAfter(store, { after: end }).map(({ partition }) => partition)).toEqual(['new']);
      expect((await store.verify()).findings).toEqual([]);
    } finally {
      await store.close();
    }
  },
);
