// The store's index of append keys: ascending, repeated and late keys behave as in the in-memory store.
import { appendKey, type EngineStore, encodeFrame, type PackedGroup, type RecordKey } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { counters, groupOf, version } from '@mendlog/test-support/records';
import { SEED } from '@mendlog/test-support/seed';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { spoilIndex } from '@mendlog/test-support/spoil-frame';
import { framesOf, hex } from '@mendlog/test-support/store-digests';
import { kernel, TestStore, tagKeyOf } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const ROUNDS = 15;
const BATCHES = 25;

const idOf = (number: number) => {
  const id = Buffer.alloc(16);
  id.writeUInt32BE(number, 12);
  return id;
};

/** Who holds these keys. */
function holdersOf(store: EngineStore, keys: readonly RecordKey[]): unknown[] {
  return store.keyStates('p', keys).map((state) => {
    if (typeof state === 'string') return state;
    return { attempt: state.attempt, version: state.version, tag: hex(state.tag) };
  });
}

test.for(counters(SEED, SEED + ROUNDS - 1))(
  `appends: ascending, repeated and late keys behave as in the in-memory store (MENDLOG_TEST_SEED=%i npx vitest run packages/storage/test/store-appends.slow.test.ts)`,
  async (own) => {
    const numbers = seededNumbers(own);
    const random = () => numbers() / 2 ** 32;
    const draw = (below: number) => Math.floor(random() * below);
    await using opened = new TestStore();
    const oracle = new MemoryStore({ storeId: 'oracle', kernel, tagKeyOf });
    let counter = 0;
    let highest = 100;
    const nextId = () => {
      const kind = random();
      // Usually a new key, but sometimes an earlier one or that of a slower client.
      if (kind < 0.02) return draw(highest) + 1;
      if (kind < 0.08) return highest - draw(10);
      highest += 1 + draw(3);
      return highest;
    };
    const nextGroup = (): PackedGroup => {
      const frames = Array.from({ length: 1 + draw(random() < 0.5 ? 3 : 40) }, () => {
        counter++;
        const append = { id: idOf(nextId()), attempt: random() < 0.9 ? 0 : draw(3) };
        return encodeFrame({
          version: version(counter),
          timeMs: 1000,
          value: Buffer.from(`v${counter}`),
          append,
        });
      });
      return groupOf('p', frames);
    };
    // As of a commit of several requests; now and then one comes late, or twice.
    const nextBatch = (): PackedGroup[] => {
      const groups = Array.from({ length: 1 + draw(3) }, nextGroup);
      if (random() < 0.1) groups.reverse();
      if (random() < 0.1) groups.push(groups[draw(groups.length)] as PackedGroup);
      return groups;
    };
    const batches = Array.from({ length: BATCHES }, nextBatch);
    const keys = Array.from({ length: highest }, (_, i) => appendKey(idOf(i + 1)));
    const expectAlike = (when: string) => {
      expect(framesOf(opened.store, 'p').map(hex), when).toEqual(framesOf(oracle, 'p').map(hex));
      expect(holdersOf(opened.store, keys), when).toEqual(holdersOf(oracle, keys));
    };
    for (const groups of batches) {
      const results = await Promise.all([opened.store.apply(groups, []), oracle.apply(groups, [])]);
      expect(results[0]).toEqual(results[1]);
      if (random() < 0.2) await opened.store.checkpoint();
      if (random() < 0.4) expectAlike('before the index has all');
    }
    await opened.store.checkpoint();
    expectAlike('from the index');
    expect((await opened.store.verify()).findings).toEqual([]);
    await opened.reopen(() => {
      spoilIndex(opened.dataDir);
    });
    expectAlike('from a rebuilt index');
    expect((await opened.store.verify()).findings).toEqual([]);
  },
);

const inRun = (n: number, at = -1) => {
  const id = Buffer.alloc(16, 7);
  id.writeUInt32BE(n, 4);
  if (at >= 0) id[at] = 8;
  return id;
};

test.for<[string, (n: number) => { id?: Buffer; attempt?: number; counter?: number; origin?: number }]>([
  ['nothing', () => ({})],
  ['a skipped key', (n) => ({ id: inRun(n + 1) })],
  ['a repeated key', (n) => ({ id: inRun(n - 1) })],
  ['a later time', (n) => ({ id: inRun(n, 3) })],
  ['a different key suffix', (n) => ({ id: inRun(n, 8) })],
  ['another last byte', (n) => ({ id: inRun(n, 15) })],
  ['another attempt', () => ({ attempt: 1 })],
  ['a skipped counter', (n) => ({ counter: n + 1 })],
  ['another origin', () => ({ origin: 2 })],
])('appends: a long run of keys is indexed like single keys, when %s breaks it', async ([, changeOf]) => {
  await using opened = new TestStore();
  const oracle = new MemoryStore({ storeId: 'oracle', kernel, tagKeyOf });
  const records = Array.from({ length: 2500 }, (_, i) => {
    const n = i + 1;
    const { id = inRun(n), attempt = 0, counter = n, origin = 1 } = n > 1600 ? changeOf(n) : {};
    return { version: version(counter, origin), timeMs: 1, value: Uint8Array.of(1), append: { id, attempt } };
  });
  for (const part of [records.slice(0, 1500), records.slice(1500)]) {
    const groups = [groupOf('p', part.map(encodeFrame))];
    await Promise.all([opened.store.apply(groups, []), oracle.apply(groups, [])]);
  }
  await opened.store.checkpoint();
  // Around the end of a page, of the first batch, of the first run and of all.
  const sample = [1024, 1500, 1600, 2500].flatMap((n) => records.slice(n - 3, n + 3));
  const keys = [...sample.map(({ append }) => append.id), inRun(2502)].map(appendKey);
  expect(holdersOf(opened.store, keys)).toEqual(holdersOf(oracle, keys));
  expect((await opened.store.verify()).findings).toEqual([]);
});
