/**
 * Fences and purges. No write is accepted at or below a fence. Purged tombstones are removed, and
 * the records they deleted are not resurrected from any source.
 */

import { frameVersion, LIMITS, MendlogError, putKey, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import { expectEqual, expectFields, expectRejects, show } from './expect.ts';
import { type OpenedStore, storeCase } from './opened-store.ts';
import { framesOf, UNBOUNDED } from './store-digests.ts';
import type { StoreCase } from './store-engine.ts';
import { counters, frame, framesFrom, groupOf, keyedFrame, version } from './test-records.ts';

const put = (counter: number, key: string) => keyedFrame(version(counter), `v${counter}`, { key });
const tombstone = (counter: number, key: string) =>
  keyedFrame(version(counter), '', { key, tombstone: true });

const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 100 };

export const PURGE_CASES: readonly StoreCase[] = [
  storeCase('store: tombstones are counted in a range, page by page', async (opened) => {
    const [first, second] = [tombstone(3, 'a'), tombstone(5, 'bb')];
    await opened.apply('orders', [frame(1), put(2, 'a'), first, second, put(6, 'c')]);
    const bytes = first.length + second.length;
    await opened.inEachState(() => {
      const { store } = opened;
      expectEqual(store.tombstones('orders', EVERYTHING), { records: 2, bytes, next: undefined }, 'all');
      const some = store.tombstones('orders', { ...EVERYTHING, limit: 2 });
      expectFields(some, { records: 1, bytes: first.length }, 'those of the first two records');
      const rest = store.tombstones('orders', { ...EVERYTHING, from: some.next ?? version(1) });
      expectFields(rest, { records: 1, next: undefined }, 'those of the rest');
      expectEqual(store.tombstones('none', EVERYTHING).records, 0, 'of an unknown partition');
    });
  }),

  storeCase('store: the fence rejects new writes and keeps stored records', async (opened) => {
    await opened.apply('orders', [frame(1), put(2, 'k'), put(4, 'k'), frame(6)]);
    await opened.store.fence('orders', 5, 0);
    await opened.store.fence('orders', 3, 0);
    const held = [frame(1), put(4, 'k'), frame(6)];
    await opened.inEachState(async () => {
      const summary = { head: 6, trimmedTo: 0, fencedTo: 5, purgedTo: 0 };
      expectFields(opened.store.summary('orders'), summary, 'summary');
      const fenced = [{ partition: 'orders', fencedTo: 5 }];
      const late = await opened.apply('orders', [frame(5), frame(3), put(5, 'new')]);
      expectEqual(late, { added: 0, trimmed: [], fenced, purged: [] }, 'result of late writes');
      // Stored and superseded records are not reported as fenced.
      const again = await opened.apply('orders', [frame(1), put(2, 'k'), put(4, 'k')]);
      expectEqual(again, { added: 0, trimmed: [], fenced: [], purged: [] }, 'result of the same again');
      opened.expectRecords('orders', held);
    });
    const mixed = await opened.apply('orders', [frame(5), frame(7)]);
    expectFields(
      mixed,
      { added: 1, fenced: [{ partition: 'orders', fencedTo: 5 }] },
      'result of a mixed batch',
    );
    const repaired = await opened.store.apply([groupOf('orders', [frame(5)])], [], 'repair');
    expectFields(repaired, { added: 1, fenced: [] }, 'result of a repair');
    await opened.expectKept('orders', [...held.slice(0, 2), frame(5), frame(6), frame(7)]);
  }),

  storeCase('store: a fence raises the head, and creates an unknown partition', async (opened) => {
    await opened.store.fence('orders', 8, 0);
    await opened.inEachState(() => {
      const summary = { records: 0, head: 8, trimmedTo: 0, fencedTo: 8, purgedTo: 0 };
      expectFields(opened.store.summary('orders'), summary, 'summary');
      expectEqual(opened.store.head('orders'), 8, 'head');
    });
    const beyond = opened.store.fence('orders', 9 + LIMITS.counterJumpMax, 0);
    await expectRejects(beyond, 'CLOCK_JUMP', 'a fence far above the head');
    await expectRejects(
      opened.store.purge('orders', 9 + LIMITS.counterJumpMax),
      'CLOCK_JUMP',
      'a purge far above the head',
    );
    await opened.apply('orders', [frame(8), frame(9)]);
    await opened.expectKept('orders', [frame(9)]);
  }),

  storeCase('store: a fence requires a matching purge watermark', async (opened) => {
    await deleteSome(opened);
    expectEqual(await opened.store.fence('orders', 5, 4), false, 'a fence after a purge that is not here');
    expectEqual(await opened.store.fence('orders', 5, 0), true, 'a fence');
    await opened.store.purge('orders', 5);
    await opened.inEachState(async () => {
      for (const purgedTo of [0, 6])
        expectEqual(await opened.store.fence('orders', 9, purgedTo), false, `a fence after ${purgedTo}`);
      expectFields(opened.store.summary('orders'), { head: 10, fencedTo: 5, purgedTo: 5 }, 'summary');
    });
    expectEqual(await opened.store.fence('orders', 9, 5), true, 'a fence after the purge');
    expectFields(opened.store.summary('orders'), { fencedTo: 9 }, 'summary');
  }),

  storeCase('store: a fence is consistent with concurrent batches', async (opened) => {
    const frames = framesFrom(1, 40);
    await opened.apply('orders', frames.slice(0, 10));
    const below = () => framesOf(opened.store, 'orders').filter((one) => frameVersion(one).counter <= 25);
    const [earlier, atFence, later] = await Promise.all([
      opened.apply('orders', frames.slice(10, 20)),
      opened.store.fence('orders', 25, 0).then(below),
      opened.apply('orders', frames.slice(20, 40)),
    ]);
    // In either order, rejected records are not stored, and none is accepted below a raised fence.
    expectEqual(earlier.added + later.added, atFence.length - 10 + 15, 'records added');
    expectEqual(
      earlier.fenced.length + later.fenced.length > 0,
      atFence.length < 25,
      'some writes are refused',
    );
    await opened.expectKept('orders', [...atFence, ...frames.slice(25)]);
  }),

  storeCase('store: a purge removes only the tombstones at or below it', async (opened) => {
    await deleteSome(opened);
    await opened.store.fence('orders', 9, 0);
    await opened.store.purge('orders', 8);
    await opened.store.purge('orders', 3);
    await opened.inEachState(() => {
      opened.expectRecords('orders', [frame(4), put(6, 'd'), put(7, 'back'), tombstone(9, 'b'), frame(10)]);
      const summary = { head: 10, fencedTo: 9, purgedTo: 8 };
      expectFields(opened.store.summary('orders'), summary, 'summary');
      const keys = ['a', 'b', 'c', 'd', 'back'].map(putKey);
      const frames = [tombstone(9, 'b'), put(6, 'd'), put(7, 'back')];
      expectEqual(opened.store.readKeys('orders', keys, UNBOUNDED), frames, 'holders of keys');
      const states = opened.store
        .keyStates('orders', keys)
        .map((state) => typeof state === 'string' && state);
      expectEqual(states, ['absent', false, 'absent', false, false], 'states of keys');
    });
    // A purged key can be reused.
    await opened.apply('orders', [put(11, 'a'), tombstone(12, 'd')]);
    await opened.store.fence('orders', 12, 8);
    await opened.store.purge('orders', 12);
    await opened.expectKept('orders', [frame(4), put(7, 'back'), frame(10), put(11, 'a')]);
  }),

  storeCase('store: records deleted by a purged tombstone are not resurrected', async (opened) => {
    await deleteSome(opened);
    await opened.store.fence('orders', 9, 0);
    await opened.store.purge('orders', 8);
    const held = [frame(4), put(6, 'd'), put(7, 'back'), tombstone(9, 'b'), frame(10)];
    const old = [groupOf('orders', [put(1, 'a'), put(3, 'c')])];
    const nothing = { added: 0, trimmed: [], fenced: [], purged: [] };
    await opened.inEachState(async () => {
      const fenced = [{ partition: 'orders', fencedTo: 9 }];
      const purged = [{ partition: 'orders', purgedTo: 8 }];
      expectEqual(await opened.store.apply(old, []), { ...nothing, fenced }, 'result of a write');
      for (const source of ['repair', { purgedTo: 7 }] as const)
        expectEqual(
          await opened.store.apply(old, [], source),
          { ...nothing, purged },
          `result of ${show(source)}`,
        );
      // A tombstone that was purged is not accepted either, and stored records are not rejected.
      const gone = [groupOf('orders', [tombstone(5, 'a'), frame(4), put(6, 'd')])];
      expectEqual(await opened.store.apply(gone, [], { purgedTo: 8 }), { ...nothing, purged }, 'a tombstone');
      opened.expectRecords('orders', held);
    });
    // Records from a replica that has purged as far are known to be live.
    const alive = [groupOf('orders', [put(3, 'c'), frame(2)])];
    expectEqual(
      await opened.store.apply(alive, [], { purgedTo: 8 }),
      { ...nothing, added: 2 },
      'result of a session',
    );
    await opened.expectKept('orders', [frame(2), put(3, 'c'), ...held]);
  }),

  storeCase('store: a purge above the fence drops all records at or below it', async (opened) => {
    await deleteSome(opened);
    await opened.store.fence('orders', 7, 0);
    await opened.store.purge('orders', 8);
    const held = [tombstone(9, 'b'), frame(10)];
    await opened.inEachState(async () => {
      opened.expectRecords('orders', held);
      expectFields(opened.store.summary('orders'), { head: 10, fencedTo: 8, purgedTo: 8 }, 'summary');
      const late = await opened.store.apply([groupOf('orders', [frame(4)])], [], 'repair');
      expectFields(late, { added: 0, purged: [{ partition: 'orders', purgedTo: 8 }] }, 'result of a repair');
    });
    const brought = [groupOf('orders', [frame(4), put(6, 'd'), put(7, 'back')])];
    expectFields(await opened.store.apply(brought, [], { purgedTo: 8 }), { added: 3 }, 'result of a session');
    const [four, six, seven] = [frame(4), put(6, 'd'), put(7, 'back')];
    await opened.expectKept('orders', [four, six, seven, ...held]);
  }),

  storeCase(
    'store: an adopted purge keeps what is not discarded, and raises nothing if it fails',
    async (opened) => {
      const { store } = opened;
      // The method is optional.
      if (store.adoptPurge === undefined) return;
      await opened.apply('orders', [put(1, 'a'), put(2, 'b'), tombstone(3, 'c'), frame(9)]);
      const failing = store.adoptPurge('orders', 8, () =>
        Promise.reject(new MendlogError('UNREACHABLE', 'no peer')),
      );
      await expectRejects(failing, 'UNREACHABLE', 'an adoption that fails');
      expectFields(await opened.apply('orders', [put(4, 'a')]), { added: 1 }, 'a write after it');
      await store.adoptPurge('orders', 8, async (discard) => {
        await store.apply([groupOf('orders', [put(5, 'stale')])], [], { purgedTo: 0 });
        await store.apply([groupOf('orders', [put(6, 'live')])], [], { purgedTo: 8 });
        await discard([version(4)]);
        expectFields(store.summary('orders'), { fencedTo: 0, purgedTo: 0 }, 'summary meanwhile');
      });
      await opened.inEachState(() => {
        opened.expectRecords('orders', [put(2, 'b'), put(6, 'live'), frame(9)]);
        expectFields(opened.store.summary('orders'), { fencedTo: 8, purgedTo: 8 }, 'summary');
      });
    },
  ),

  storeCase(
    `store: a large purge runs in several steps (tombstones=${LIMITS.trimStepRecords + 500})`,
    async (opened) => {
      const many = LIMITS.trimStepRecords + 500;
      const keys = counters(1, many).map((n) => `k${n}`);
      const puts = keys.map((key, i) => put(i + 1, key));
      const deletes = keys.map((key, i) => tombstone(many + i + 1, key));
      await opened.apply('orders', puts);
      await opened.apply('orders', deletes);
      await opened.apply('others', [tombstone(2, 'x')]);
      await opened.store.fence('orders', 2 * many, 0);
      await opened.store.purge('orders', 2 * many - 1);
      await opened.inEachState(() => {
        opened.expectRecords('orders', deletes.slice(-1));
        opened.expectRecords('others', [tombstone(2, 'x')]);
      });
    },
  ),
];

/** Deletes key a at counter 5, b at 9 and c at 8. Keys d and back stay live. */
async function deleteSome(opened: OpenedStore): Promise<void> {
  await opened.apply('orders', [put(1, 'a'), put(2, 'b'), put(3, 'c'), frame(4)]);
  await opened.apply('orders', [tombstone(5, 'a'), put(6, 'd')]);
  await opened.store.cleaned();
  await opened.apply('orders', [
    tombstone(2, 'back'),
    put(7, 'back'),
    tombstone(8, 'c'),
    tombstone(9, 'b'),
    frame(10),
  ]);
}
