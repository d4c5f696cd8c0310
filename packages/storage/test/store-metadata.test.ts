// The store reports corrupt metadata and never acts on it, and a visible purge watermark always matches the stored
// tombstones.

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LISTING_ENTRY_BYTES, putKey, rangeOfCounters } from '@mendlog/core';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, openStore, secret, TestStore } from '@mendlog/test-support/test-store';
import { open } from 'lmdb';
import { expect, test, vi } from 'vitest';
import { TABLE_NAMES } from '../src/engine/tables/schema.ts';
import { corruptionIn, makeLmdbFileSafe } from '../src/lmdb/validate-file.ts';
import { LmdbStore } from '../src/store/lmdb-store.ts';

const SCHEMA = new Map([...TABLE_NAMES, 'probe'].map((name) => [name, {}]));

async function corrupt(dataDir: string, tables: string[], part: 'key' | 'value'): Promise<void> {
  const env = open({ path: join(dataDir, 'log'), maxDbs: 32, overlappingSync: false });
  for (const name of tables) {
    const table = env.openDB<Buffer, Buffer>({ name, keyEncoding: 'binary', encoding: 'binary' });
    for (const { key, value } of [...table.getRange({ limit: 1 })]) {
      table.removeSync(key);
      table.putSync(
        part === 'key' ? Buffer.concat([key, Buffer.of(1)]) : key,
        part === 'key' ? value : Buffer.from(value.with(-5, 0x55)),
      );
    }
  }
  await env.close();
}

test.each([
  { tables: ['metadata'], part: 'key' },
  { tables: ['metadata'], part: 'value' },
  { tables: ['metadata copy'], part: 'value' },
] as const)(
  'metadata: a corrupt $part in $tables is reported once, and costs no record',
  async ({ tables, part }) => {
    using folder = temporaryFolder();
    const first = openStore(folder.path);
    await first.apply([groupOf('p', [frame(1), frame(2)])], []);
    await first.trim('p', 1);
    await first.putVoteNote({ storeId: first.storeId, known: {} });
    await first.close();
    await corrupt(folder.path, [...tables], part);
    const onDamage = vi.fn();
    for (const _ of [1, 2]) {
      const store = LmdbStore.open({ dataDir: folder.path, nodeId: 'n1', kernel, secret, onDamage });
      expect(store.partitions()).toMatchObject([{ partition: 'p', records: 1, trimmedTo: 1 }]);
      expect(store.storeId).toBe(first.storeId);
      await store.close();
    }
    expect(onDamage.mock.calls).toEqual([[expect.stringContaining('a corrupt row')]]);
  },
);

test('metadata: a row of the index that becomes corrupt while the store is open is not returned', async () => {
  using folder = temporaryFolder();
  const store = openStore(folder.path);
  await store.apply([groupOf('p', [frameOf(1, 'v', { key: 'the key' })])], []);
  await store.checkpoint();
  const path = join(folder.path, 'log/data.mdb');
  writeFileSync(path, readFileSync(path, 'latin1').replaceAll('the key\0', 'the key\x01'), {
    encoding: 'latin1',
    flag: 'r+',
  });
  expect(() => store.keyStates('p', [putKey('the key')])).toThrow(/is corrupt/);
  expect(store.isIndexCorrupt).toBe(true);
  await store.cleaned();
  expect([store.isIndexCorrupt, store.readKeys('p', [putKey('the key')], 1).length]).toEqual([false, 1]);
  await store.close();
});

test('purge: exactly the tombstones above the visible watermark are stored at all times', async () => {
  await using opened = new TestStore({ settings: { stepRows: 4 } });
  const { store } = opened;
  const count = 4000;
  await store.apply(
    [
      groupOf(
        'p',
        counters(1, count).map((i) => frameOf(i, '', { key: `k${i}`, tombstone: true })),
      ),
    ],
    [],
  );
  await store.fence('p', count, 0);
  const purging = store.purge('p', count);
  const seen = new Set<number>();
  while (!seen.has(count)) {
    const { purgedTo = 0, records } = store.summary('p') ?? {};
    const listed =
      store.list('p', rangeOfCounters({ from: 0, to: count })).entries.length / LISTING_ENTRY_BYTES;
    expect([records, listed]).toEqual([count - purgedTo, count - purgedTo]);
    seen.add(purgedTo);
    await nextTurn();
  }
  await purging;
  expect(seen.size).toBeGreaterThan(2);
});

test.each([
  { field: 'flags of the free list', isMeta: true, at: 52, mask: 4 },
  { field: 'flags of the table of tables', isMeta: true, at: 100, mask: 2 },
  { field: 'transaction of a page', isMeta: false, at: 13, mask: 4 },
  { field: 'free space of a page', isMeta: false, at: 22, mask: 2 },
])(
  'metadata: LMDB is never given a file that would crash the process ($field)',
  async ({ isMeta, at, mask }) => {
    using folder = temporaryFolder();
    await openStore(folder.path).close();
    const path = join(folder.path, 'log/data.mdb');
    const bytes = readFileSync(path);
    const pageBytes = bytes.readUInt32LE(48);
    for (const page of isMeta ? [0, 1] : counters(2, bytes.length / pageBytes - 1))
      bytes.writeUInt8(bytes.readUInt8(page * pageBytes + at) ^ mask, page * pageBytes + at);
    writeFileSync(path, bytes);
    expect(corruptionIn(dirname(path), SCHEMA)).toMatchObject({ code: 'MALFORMED' });
    // With all its rows readable, the file is salvaged.
    if (at === 22) await openStore(folder.path).close();
    else expect(() => openStore(folder.path)).toThrow(expect.objectContaining({ code: 'LOG_DAMAGED' }));
  },
);

test('metadata: the header of a large row is repaired, because LMDB relies on it to free pages', async () => {
  await using opened = new TestStore();
  await opened.store.apply([groupOf('p', [frame(1, 'large'.repeat(4000))])], []);
  await opened.store.close();
  const path = join(opened.dataDir, 'log/data.mdb');
  const intact = readFileSync(path);
  const at = intact.indexOf('largelarge');
  writeFileSync(path, intact.with(at - (at % intact.readUInt32LE(48)) + 23, 0x10));
  makeLmdbFileSafe(dirname(path), SCHEMA);
  expect(readFileSync(path).subarray(0, intact.length).equals(intact)).toBe(true);
});
