// What a store does with corrupt records and failed commits, and how much room it takes.

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS, LISTING_ENTRY_BYTES, MendlogError } from '@mendlog/core';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { segmentPaths, spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { EVERYTHING, expectDigestsOf, framesOf, hex, tagOfFrame } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { open } from 'lmdb';
import { describe, expect, test, vi } from 'vitest';
import { Journal } from '../src/engine/journal/journal.ts';

test.each([1, 4])(
  'index: digest rows take at most a hundredth of the values (records=4096, bytes=256, partitions=%d)',
  async (partitions) => {
    await using opened = new TestStore();
    const frames = counters(1, 4096).map((counter) => frame(counter, 'v'.repeat(256)));
    for (let p = 0; p < partitions; p++)
      for (let from = 0; from < frames.length; from += 1024)
        await opened.store.apply([groupOf(`p${p}`, frames.slice(from, from + 1024))], []);
    await opened.store.cleaned();
    await opened.store.close();
    const env = open({ path: join(opened.dataDir, 'log'), readOnly: true });
    const rows = env.openDB<Buffer, Buffer>({ name: 'segments', encoding: 'binary', keyEncoding: 'binary' });
    const stats: Record<string, unknown> = { ...rows.getStats() };
    await env.close();
    // Whole pages: a small table fills less than one.
    const pages = Number(stats.treeBranchPageCount) + Number(stats.treeLeafPageCount);
    const rowBytes = pages * Number(stats.pageSize);
    expect(rowBytes).toBeGreaterThan(0);
    expect(rowBytes / (partitions * frames.length * 256)).toBeLessThan(0.01);
  },
);

describe('store: a corrupt record', () => {
  test.each([
    ['its value', 30, 'kept'],
    ['its format', 0, 'kept'],
    ['its counter', 9, 'kept'],
    ['its value', 30, 'rebuilt'],
    ['its format', 0, 'rebuilt'],
    ['its counter', 9, 'rebuilt'],
  ])(
    'store: a record corrupt in %s is listed but never returned, does not affect others, and can be repaired (byte=%i, index=%s)',
    async (_, offset, index) => {
      await using opened = new TestStore();
      const frames = counters(1001, 1030).map((counter) => frame(counter, `the value of ${counter}.`));
      for (const bytes of frames) await opened.store.apply([groupOf('orders', [bytes])], []);
      await opened.store.cleaned();
      await opened.store.close();
      spoilFrame(opened.dataDir, frames[16] as Uint8Array, offset);
      if (index === 'rebuilt') spoilIndex(opened.dataDir);
      await opened.reopen();
      const sound = frames.filter((_, i) => i !== 16).map(hex);
      expect(framesOf(opened.store, 'orders').map(hex)).toEqual(sound);
      expect(opened.store.read('orders', { counter: 1017 })).toEqual([]);
      expect(opened.store.head('orders')).toBe(1030);
      expect(opened.store.list('orders', EVERYTHING).entries).toHaveLength(30 * LISTING_ENTRY_BYTES);
      expectDigestsOf(opened.store, 'orders', frames);
      expect(await opened.store.apply([groupOf('orders', frames)], [])).toMatchObject({
        added: 0,
        trimmed: [],
      });
      for (const when of ['journal', 'index', 'restart']) {
        expect(framesOf(opened.store, 'orders').map(hex)).toEqual(frames.map(hex));
        expectDigestsOf(opened.store, 'orders', frames);
        if (when === 'journal') await opened.store.checkpoint();
        else if (when === 'index') await opened.reopen();
      }
      expect(opened.store.summary('orders')).toMatchObject({ records: 30 });
    },
  );

  test('store: a corrupt record is replaced by a different one of the same version only if that has a higher hash', async () => {
    await using opened = new TestStore();
    const [low = frame(1), high = frame(1)] = [
      frame(1, 'one of two values'),
      frame(1, 'the other of two values'),
    ].sort((a, b) => Buffer.compare(tagOfFrame('orders', a), tagOfFrame('orders', b)));
    await opened.store.apply([groupOf('orders', [high])], []);
    await opened.store.cleaned();
    await opened.store.close();
    spoilFrame(opened.dataDir, high, 30);
    await opened.reopen();
    expect(framesOf(opened.store, 'orders')).toEqual([]);
    expect(await opened.store.apply([groupOf('orders', [low])], [])).toMatchObject({ added: 0, trimmed: [] });
    expectDigestsOf(opened.store, 'orders', [high]);
    await opened.store.apply([groupOf('orders', [high])], []);
    expect(framesOf(opened.store, 'orders').map(hex)).toEqual([hex(high)]);
  });

  test('store: a corrupt record is preserved when its neighbours are trimmed', async () => {
    await using opened = new TestStore();
    const lasting = frame(1, 'a short value that stays');
    await opened.store.apply(
      [groupOf('lasting', [lasting]), groupOf('passing', [frame(1, 'v'.repeat(5000))])],
      [],
    );
    await opened.store.cleaned();
    await opened.store.close();
    spoilFrame(opened.dataDir, lasting, 0);
    await opened.reopen();
    await opened.store.trim('passing', 1);
    await opened.store.cleaned();
    await opened.store.close();
    spoilIndex(opened.dataDir);
    await opened.reopen();
    expect(opened.store.list('lasting', EVERYTHING).entries).toHaveLength(LISTING_ENTRY_BYTES);
    expectDigestsOf(opened.store, 'lasting', [lasting]);
  });
});

describe('store: a commit that fails', () => {
  /** The next commits to the log: how each ends, in the order in which they are made. */
  function commitsEnd(...endings: ('fails' | 'holds' | Promise<'fails' | 'holds'>)[]) {
    const commit = Journal.prototype.write;
    const spy = vi.spyOn(Journal.prototype, 'write');
    for (const ending of endings) {
      spy.mockImplementationOnce(async function (this: Journal, ...args) {
        if ((await ending) === 'fails')
          throw new MendlogError('DISK_FAILED', 'the disk fails, says the test');
        return await commit.apply(this, args);
      });
    }
    return { [Symbol.dispose]: () => spy.mockRestore() };
  }

  test('store: a concurrent duplicate of a record in a failing commit is not acknowledged', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    await store.apply([groupOf('orders', [frame(1)])], []);
    const late = Promise.withResolvers<'fails'>();
    using _ = commitsEnd(late.promise);
    const record = groupOf('orders', [frame(2, 'x')]);
    const outcomes = Promise.allSettled([
      store.apply([record], []),
      store.apply([groupOf('orders', [frame(3)])], []),
      store.apply([record], []),
    ]);
    late.resolve('fails');
    expect((await outcomes).map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
    const left = [frame(1)];
    expect(framesOf(store, 'orders').map(hex)).toEqual(left.map(hex));
    expectDigestsOf(store, 'orders', left);
    // It failed once, and no more: nothing of it sticks.
    expect(await store.apply([groupOf('orders', [frame(1)])], [])).toMatchObject({ added: 0, trimmed: [] });
    expect(await store.apply([record], [])).toMatchObject({ added: 1, trimmed: [] });
    await opened.reopen();
    expectDigestsOf(opened.store, 'orders', [frame(1), frame(2, 'x')]);
  });

  test.each(['fails', 'holds'] as const)(
    'store: a record stays visible until its same-version replacement is flushed (the commit %s)',
    async (ending) => {
      await using opened = new TestStore();
      const { store } = opened;
      const [low = frame(1), high = frame(1)] = [frame(1, 'one'), frame(1, 'other')].sort((a, b) =>
        Buffer.compare(tagOfFrame('orders', a), tagOfFrame('orders', b)),
      );
      await store.apply([groupOf('orders', [low])], []);
      const end = Promise.withResolvers<typeof ending>();
      using _ = commitsEnd(end.promise);
      const outcome = Promise.allSettled([store.apply([groupOf('orders', [high])], [])]);
      await new Promise(setImmediate);
      expect(framesOf(store, 'orders').map(hex)).toEqual([hex(low)]);
      expectDigestsOf(store, 'orders', [low]);
      end.resolve(ending);
      await outcome;
      const stays = ending === 'fails' ? low : high;
      for (const when of ['journal', 'index', 'restart']) {
        expect(framesOf(opened.store, 'orders').map(hex)).toEqual([hex(stays)]);
        expectDigestsOf(opened.store, 'orders', [stays]);
        expect(opened.store.summary('orders')).toMatchObject({ records: 1, bytes: stays.length });
        if (when === 'journal') await opened.store.checkpoint();
        else if (when === 'index') await opened.reopen();
      }
    },
  );

  test('store: a failed trim can be retried', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    await store.apply(
      [
        groupOf(
          'orders',
          counters(1, 10).map((counter) => frame(counter)),
        ),
      ],
      [],
    );
    {
      using _ = commitsEnd('fails');
      await expect(store.trim('orders', 5)).rejects.toMatchObject({ code: 'DISK_FAILED' });
    }
    expect(framesOf(store, 'orders')).toHaveLength(10);
    // The failed trim leaves no trace: records below it are accepted, and a smaller trim does not revive it.
    expect(await store.apply([groupOf('orders', [frame(4)])], [])).toMatchObject({ added: 0, trimmed: [] });
    await store.trim('orders', 1);
    await opened.reopen();
    expect(opened.store.summary('orders')).toMatchObject({ trimmedTo: 1, records: 9 });
    await opened.store.trim('orders', 5);
    expect(framesOf(opened.store, 'orders')).toHaveLength(5);
    await opened.reopen();
    expect(opened.store.summary('orders')).toMatchObject({ trimmedTo: 5 });
  });
});

describe('journal', () => {
  test('journal: when it is full, writes wait for a checkpoint and none is lost', async () => {
    await using opened = new TestStore({ settings: { checkpointBytes: 4096 } });
    const all = counters(1, 40).map((i) =>
      counters(25 * i - 24, 25 * i).map((counter) => frame(counter, `v${counter}`)),
    );
    await Promise.all(all.map((frames) => opened.store.apply([groupOf('orders', frames)], [])));
    expect(framesOf(opened.store, 'orders').map(hex)).toEqual(all.flat().map(hex));
    expectDigestsOf(opened.store, 'orders', all.flat());
  });
});

describe('store: disk usage', () => {
  const VALUE = 'v'.repeat(1000);
  const KEPT = 2000;
  const PARTITIONS = ['a', 'b', 'c', 'd'];

  test('store: after writing ten times the retained data, the log is only a few times the retained size (partitions=4)', async () => {
    await using opened = new TestStore({ compresses: false });
    const { store, dataDir } = opened;
    const per = KEPT / PARTITIONS.length;
    for (let step = 1; step <= 20; step++) {
      const frames = counters(1 + ((step - 1) * per) / 2, (step * per) / 2).map((counter) =>
        frame(counter, VALUE),
      );
      for (let from = 0; from < frames.length; from += 10) {
        await store.apply(
          PARTITIONS.map((name) => groupOf(name, frames.slice(from, from + 10))),
          [],
        );
      }
      for (const name of PARTITIONS) await store.trim(name, Math.max(0, (step * per) / 2 - per));
      await store.checkpoint();
    }
    const kept = PARTITIONS.reduce((sum, name) => sum + framesOf(store, name).length, 0);
    expect(kept).toBe(KEPT);
    const keptBytes = KEPT * frame(1, VALUE).length;
    const logBytes = [join(dataDir, 'log/data.mdb'), ...segmentPaths(dataDir)].reduce(
      (sum, path) => sum + statSync(path).size,
      0,
    );
    expect(logBytes / keptBytes).toBeLessThan(4);
  });

  test('store: large records go to files, and LMDB stays small (written=64 MiB)', async () => {
    await using opened = new TestStore();
    const mapBytes = () => statSync(join(opened.dataDir, 'log/data.mdb')).size;
    const value = 'v'.repeat(LIMITS.valueBytesMax / 2);
    const written = counters(1, 128).map((counter) => frame(counter, value));
    for (const bytes of written) await opened.store.apply([groupOf('orders', [bytes])], []);
    expect(mapBytes()).toBeLessThan(1e6);
    await opened.reopen();
    for (const [i, bytes] of written.entries()) {
      const read = opened.store.read('orders', { counter: i + 1 });
      expect(read.map((found) => Buffer.compare(found, bytes))).toEqual([0]);
    }
  });

  test('store: a trim keeps the records that were written in between (partitions=2)', async () => {
    await using opened = new TestStore();
    const lasting = counters(1, 500).map((counter) => frame(counter, `lasting ${counter}`));
    const passing = counters(1, 500).map((counter) => frame(counter, VALUE));
    for (let i = 0; i < lasting.length; i++) {
      await opened.store.apply(
        [groupOf('lasting', lasting.slice(i, i + 1)), groupOf('passing', passing.slice(i, i + 1))],
        [],
      );
    }
    await opened.store.trim('passing', 500);
    await opened.store.cleaned();
    for (const when of ['before', 'after']) {
      expect(framesOf(opened.store, 'passing')).toEqual([]);
      expect(framesOf(opened.store, 'lasting').map(hex)).toEqual(lasting.map(hex));
      expectDigestsOf(opened.store, 'lasting', lasting);
      if (when === 'before') await opened.reopen();
    }
    await opened.store.close();
    spoilIndex(opened.dataDir);
    await opened.reopen();
    expect(framesOf(opened.store, 'lasting').map(hex)).toEqual(lasting.map(hex));
    expect(opened.store.summary('passing')).toMatchObject({ records: 0, trimmedTo: 500 });
  });
});

test('store: record and byte limits also apply to pages read from the journal', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  const frames = counters(1, 100).map((counter) => frame(counter, 'v'.repeat(100)));
  const flushed = store.apply([groupOf('orders', frames)], []);
  await flushed;
  const from = { counter: 1, origin: '0'.repeat(13) };
  const to = { counter: 100, origin: `f${'z'.repeat(12)}` };
  expect(store.readRange('orders', { from, to, limit: 7 }, LIMITS.messageBytesMax)).toMatchObject({
    truncated: true,
  });
  expect(store.readRange('orders', { from, to, limit: 1000 }, 300).frames).toHaveLength(3);
});
