/** Cases for keyed records: the highest claim (attempt, then version) on a key wins, regardless of arrival order. */
import {
  appendKey,
  equalBytes,
  frameKey,
  frameVersion,
  itemsOf,
  LIMITS,
  packItems,
  packKeyStates,
  packListingEntries,
  putKey,
  type RecordKey,
} from '@mendlog/core';
import { expectEqual, expectFields } from './expect.ts';
import { type OpenedStore, storeCase } from './opened-store.ts';
import { EVERYTHING, UNBOUNDED } from './store-digests.ts';
import type { StoreCase } from './store-engine.ts';
import { bytesOf, counters, entryOf, frame, groupOf, keyedFrame, version } from './test-records.ts';

const put = (counter: number, key: string) => keyedFrame(version(counter), `v${counter}`, { key });
const tombstone = (counter: number, key: string) =>
  keyedFrame(version(counter), '', { key, tombstone: true });
const append = (counter: number, id: Uint8Array, attempt: number) =>
  keyedFrame(version(counter), `v${counter}`, { append: { id, attempt } });

/** A 16-byte append ID, whose bytes are also a valid put key. */
const idOf = (last: number) => new Uint8Array(16).fill(0x61).fill(last, 15);
const textOf = (id: Uint8Array) => String.fromCharCode(...id);
const ID = idOf(0x62);
const packedNothing = { states: new Uint8Array(0), frames: [] };

interface Race {
  readonly what: string;
  /** Records of one key, in arrival order. */
  readonly frames: readonly Uint8Array[];
  /** The index of the winner. */
  readonly stays: number;
  /** The number of records added, whether in separate batches or in one. */
  readonly added: number;
  /** The head if the records arrive in separate batches. Defaults to the winner's counter. */
  readonly headApart?: number;
}

const RACES: readonly Race[] = [
  { what: 'put, lower version first', frames: [put(3, 'k'), put(5, 'k')], stays: 1, added: 2 },
  { what: 'put, a late lower version', frames: [put(5, 'k'), put(3, 'k')], stays: 0, added: 1 },
  {
    what: 'put, same counter, higher origin',
    frames: [2, 1].map((origin) => keyedFrame(version(5, origin), '', { key: 'k' })),
    stays: 0,
    added: 1,
  },
  {
    what: 'put, five out of order',
    frames: [4, 2, 9, 7, 1].map((counter) => put(counter, 'k')),
    stays: 2,
    added: 2,
  },
  { what: 'tombstone', frames: [put(3, 'k'), tombstone(5, 'k')], stays: 1, added: 2 },
  { what: 'tombstone, then a late lower put', frames: [tombstone(5, 'k'), put(3, 'k')], stays: 0, added: 1 },
  { what: 'tombstone, then a higher put', frames: [tombstone(5, 'k'), put(8, 'k')], stays: 1, added: 2 },
  { what: 'append, higher version', frames: [append(3, ID, 1), append(5, ID, 1)], stays: 1, added: 2 },
  { what: 'append, a late lower version', frames: [append(5, ID, 1), append(3, ID, 1)], stays: 0, added: 1 },
  {
    what: 'append, a higher attempt of a lower version',
    frames: [append(9, ID, 1), append(5, ID, 2)],
    stays: 1,
    added: 2,
    headApart: 9,
  },
  {
    what: 'append, a late lower attempt of a higher version',
    frames: [append(5, ID, 2), append(9, ID, 1)],
    stays: 0,
    added: 1,
  },
  {
    what: 'append, attempts 0 and 255',
    frames: [append(9, ID, 0), append(5, ID, 255)],
    stays: 1,
    added: 2,
    headApart: 9,
  },
];

export const KEY_CASES: readonly StoreCase[] = [
  ...RACES.flatMap((race) =>
    [false, true].map((together) =>
      storeCase(
        `store: the highest claim on a key wins (${race.what}, batches=${together ? 1 : race.frames.length})`,
        (opened) => expectWinner(opened, race, together),
      ),
    ),
  ),

  storeCase('store: the highest claim on a key wins (batches at the same time)', async (opened) => {
    const versions = [3, 9, 1, 7, 12, 2, 11, 5];
    const puts = versions.map((counter) => put(counter, 'k'));
    await Promise.all(puts.map((one) => opened.apply('orders', [one])));
    await opened.inEachState(() => {
      opened.expectRecords('orders', [put(12, 'k')]);
      expectKeys(opened, [putKey('k')], [put(12, 'k')]);
    });
  }),

  storeCase('store: a superseded record stays superseded after a restart', async (opened) => {
    await opened.apply('orders', [put(3, 'k'), append(4, ID, 1), frame(1)]);
    await opened.reopen();
    expectEqual((await opened.apply('orders', [put(2, 'k'), append(6, ID, 0)])).added, 0, 'records added');
    expectEqual((await opened.apply('orders', [put(5, 'k'), append(2, ID, 2)])).added, 2, 'records added');
    await opened.inEachState(() => {
      opened.expectRecords('orders', [frame(1), append(2, ID, 2), put(5, 'k')]);
      expectKeys(opened, [putKey('k'), appendKey(ID)], [put(5, 'k'), append(2, ID, 2)]);
    });
  }),

  storeCase('store: put keys and append keys do not conflict', async (opened) => {
    const frames = [put(3, textOf(ID)), append(5, ID, 3), put(6, 'other')];
    expectEqual((await opened.apply('orders', frames)).added, 3, 'records added');
    await opened.inEachState(() => {
      opened.expectRecords('orders', frames);
      expectKeys(opened, [appendKey(ID), putKey(textOf(ID))], [append(5, ID, 3), put(3, textOf(ID))]);
      expectKeys(opened, [appendKey(idOf(0x63))], []);
    });
  }),

  storeCase('store: keys in different partitions do not conflict', async (opened) => {
    await opened.store.apply([groupOf('a', [put(3, 'k')]), groupOf('b', [put(5, 'k')])], []);
    await opened.inEachState(() => {
      opened.expectRecords('a', [put(3, 'k')]);
      opened.expectRecords('b', [put(5, 'k')]);
      expectKeys(opened, [putKey('k')], [put(3, 'k')], 'a');
    });
  }),

  storeCase('store: keys are read in request order, skipping absent ones (bytesMax)', async (opened) => {
    const [a, b, c, d] = [put(1, 'a'), put(2, 'b'), put(3, 'c'), put(4, 'd')];
    const [umlaut, aa, appended] = [put(5, 'ä'), put(6, 'aa'), append(20, idOf(1), 0)];
    await opened.apply('orders', [a, b, c, d, umlaut, aa]);
    await opened.apply('orders', [appended]);
    const requested = ['d', 'nobody', 'aa', 'a', 'ab', 'ä', 'c', 'b'].map(putKey);
    const ofBoth = [appendKey(idOf(2)), appendKey(idOf(1)), putKey('b')];
    await opened.inEachState(() => {
      expectKeys(opened, requested, [d, aa, a, umlaut, c, b]);
      expectKeys(opened, ofBoth, [appended, b]);
      expectKeys(opened, [], []);
      expectKeys(opened, requested, [], 'unknown');
      const bounded = (bytesMax: number) => opened.store.readKeys('orders', requested, bytesMax);
      expectEqual(bounded(1), [d], 'holders, at most 1 byte');
      expectEqual(bounded(d.length), [d], 'holders, at most the bytes of the first');
      expectEqual(bounded(d.length + 1), [d, aa], 'holders, at most a byte more than the first');
    });
  }),

  storeCase('store: keys of several partitions are looked up in one call (bytesMax)', async (opened) => {
    const [a, b, c, appended] = [put(1, 'a'), put(2, 'b'), put(3, 'c'), append(20, ID, 2)];
    const long = put(4, 'x'.repeat(LIMITS.keyBytesMax));
    await opened.store.apply([groupOf('orders', [a, b, long]), groupOf('users', [c, appended])], []);
    const longKey = putKey('x'.repeat(LIMITS.keyBytesMax));
    const requested = [
      packItems('users', [putKey('a'), appendKey(ID)]),
      packItems('orders', [putKey('b'), putKey('nobody'), putKey('a')]),
      packItems('unknown', [putKey('a')]),
      packItems('orders', []),
      packItems('users', [putKey('c')]),
      packItems('orders', [Uint8Array.of(...longKey, 0x78), longKey, new Uint8Array(0)]),
    ];
    const frames = [undefined, appended, b, undefined, a, undefined, c, undefined, long, undefined];
    const states = requested.flatMap((group) => opened.store.keyStates(group.partition, [...itemsOf(group)]));
    const holdings = (given: readonly (Uint8Array | undefined)[]) => ({
      states: packKeyStates(states),
      frames: given,
    });
    const only = (...there: Uint8Array[]) =>
      frames.map((one) => (one !== undefined && there.includes(one) ? one : undefined));
    await opened.inEachState(() => {
      const looked = (bytesMax: number) => opened.store.keyHoldings(requested, bytesMax);
      expectEqual(looked(UNBOUNDED), holdings(frames), 'key states, with records');
      expectEqual(looked(0), holdings([]), 'key states, without records');
      expectEqual(looked(1), holdings(only(appended)), 'with records, at most 1 byte');
      const two = appended.length + b.length;
      expectEqual(looked(two), holdings(only(appended, b)), 'with records, at most the bytes of two');
      expectEqual(looked(two + 1), holdings(only(appended, b, a)), 'with records, at most a byte more');
      expectEqual(opened.store.keyHoldings([], UNBOUNDED), packedNothing, 'states of no keys');
    });
  }),

  storeCase('store: a put key is free again once its holder is trimmed', async (opened) => {
    const keys = [putKey('k'), putKey('other')];
    await opened.apply('orders', [put(4, 'k'), put(10, 'other')]);
    await opened.store.trim('orders', 5);
    // The key is free immediately, even before the trimmed records are removed.
    expectKeys(opened, keys, [put(10, 'other')]);
    await opened.inEachState(async () => {
      expectKeys(opened, keys, [put(10, 'other')]);
      const again = await opened.apply('orders', [put(4, 'k')]);
      expectFields(again, { added: 0, trimmed: [{ partition: 'orders', trimmedTo: 5 }] }, 'result');
    });
    expectEqual((await opened.apply('orders', [put(6, 'k')])).added, 1, 'records added under a free key');
    await opened.inEachState(() => {
      opened.expectRecords('orders', [put(6, 'k'), put(10, 'other')]);
      expectKeys(opened, keys, [put(6, 'k'), put(10, 'other')]);
    });
  }),

  storeCase('store: many keys, mostly superseded, mixed with keyless records', async (opened) => {
    const keyOf = (counter: number) => `key ${counter % 40}`;
    const made = counters(1, 400).map((counter) =>
      counter % 4 === 0 ? frame(counter) : put(counter, keyOf(counter)),
    );
    // Apply the later half first, so that the earlier half arrives late.
    for (const [from, to] of [
      [200, 300],
      [0, 100],
      [300, 400],
      [100, 200],
    ] as const)
      await opened.apply('orders', made.slice(from, to));
    await opened.store.cleaned();
    await opened.apply('orders', [put(401, 'key 1'), put(402, 'key 1'), put(150, 'key 2')]);
    const held = made.filter((_, i) => (i + 1) % 4 === 0 || (i + 1 > 360 && (i + 1) % 40 !== 1));
    await opened.inEachState(() => {
      opened.expectRecords('orders', [...held, put(402, 'key 1')]);
      expectKeys(opened, [putKey('key 39'), putKey('key 1')], [made[398] as Uint8Array, put(402, 'key 1')]);
    });
  }),
];

async function expectWinner(opened: OpenedStore, race: Race, together: boolean): Promise<void> {
  const { frames, stays, added, headApart } = race;
  // Add a keyless neighbour in its own batch, so that the digest rows keep a record.
  const neighbour = frame(2, 'neighbour', 7);
  await opened.apply('orders', [neighbour]);
  let came = 0;
  for (const batch of together ? [frames] : frames.map((one) => [one]))
    came += (await opened.apply('orders', batch)).added;
  expectEqual(came, added, 'records added');
  const winner = frames[stays] as Uint8Array;
  const key = frameKey(winner)?.key as RecordKey;
  const held = [neighbour, winner];
  // A record superseded within its batch is never stored and does not raise the head.
  const own = frameVersion(winner).counter;
  const head = together ? own : (headApart ?? own);
  const entries = packListingEntries(held.map((one) => entryOf(opened.engine, 'orders', one)));
  const last = { ...EVERYTHING, descending: true, limit: 1 };
  await opened.inEachState(() => {
    const { store } = opened;
    opened.expectRecords('orders', held);
    expectKeys(opened, [key], [winner]);
    expectFields(store.summary('orders'), { records: 2, bytes: bytesOf(held), head }, 'summary');
    const listing = { entries, truncated: false, trimmedTo: 0, head };
    expectEqual(store.list('orders', EVERYTHING), listing, 'listing');
    for (const [i, one] of frames.entries()) {
      const version = frameVersion(one);
      const there = i === stays ? [winner] : [];
      expectEqual(store.read('orders', version), there, `record ${i + 1} of the key, by its version`);
      expectEqual(store.readVersions('orders', [version], UNBOUNDED), there, `record ${i + 1} of the key`);
    }
    const page = { frames: [winner], truncated: true };
    expectEqual(store.readRange('orders', last, UNBOUNDED), page, 'last page');
  });
  // Reapplying records changes nothing.
  expectEqual((await opened.apply('orders', frames)).added, 0, 'records added by the same ones again');
  await opened.expectKept('orders', held);
}

function expectKeys(
  opened: OpenedStore,
  keys: readonly RecordKey[],
  frames: readonly Uint8Array[],
  partition = 'orders',
): void {
  const { store } = opened;
  expectEqual(store.readKeys(partition, keys, UNBOUNDED), frames, `the holders of ${keys.length} keys`);
  const states = store.keyStates(partition, keys).map((state) => {
    if (typeof state === 'string') return state;
    const { attempt, version: held, tag } = state;
    return { attempt, version: held, tag };
  });
  const expected = keys.map((key) => {
    const held = frames.find((one) => equalBytes(frameKey(one)?.key, key));
    if (held === undefined) return 'absent';
    const attempt = frameKey(held)?.attempt ?? 0;
    return { attempt, version: frameVersion(held), tag: opened.tagOf(partition, held) };
  });
  expectEqual(states, expected, `states of ${keys.length} keys`);
}
