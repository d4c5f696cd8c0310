/** The case for scanKeys(): between random writes, every page describes exactly the keys that it covers. */
import {
  compareBytes,
  endsRun,
  isInKeyRange,
  joinDigests,
  type KeyScan,
  type KeySpan,
  keyRangeOf,
  LIMITS,
  putKey,
  type RecordKey,
  RUN_BITS,
} from '@mendlog/core';
import { expectEqual, expectTrue, show, within } from './expect.ts';
import { type OpenedStore, storeCase } from './opened-store.ts';
import { Seeded } from './seeded.ts';
import type { StoreCase } from './store-engine.ts';
import { keyedFrame, version } from './test-records.ts';

interface Held {
  readonly key: RecordKey;
  readonly counter: number;
  /** The record hash, if the key is deleted. */
  readonly tombstone: Uint8Array | undefined;
}

const PARTITION = 'orders';
const KEYS = 1000;
const nameOf = (n: number): string => `k${n}`;

export function keyScanCase(seed: number): StoreCase {
  return storeCase(
    `keys: a scan accounts for every key, while they change (seed ${seed})`,
    async (opened) => {
      if (opened.store.scanKeys === undefined) return;
      const random = new Seeded(seed);
      const held = new Map<string, Held>();
      let counter = 0;
      const write = (keys: readonly string[], livePercent: number): Promise<unknown> => {
        const frames = keys.map((key) => {
          const isLive = random.percent(livePercent);
          const frame = keyedFrame(version(++counter), '', isLive ? { key } : { key, tombstone: true });
          const tombstone = isLive ? undefined : opened.tagOf(PARTITION, frame);
          held.set(key, { key: putKey(key), counter, tombstone });
          return frame;
        });
        return opened.apply(PARTITION, frames);
      };
      const anyName = (): string => nameOf(random.below(2 * KEYS));
      await write(Array.from({ length: KEYS }, anyName), 1);
      for (let step = 0, purgedTo = 0; step < 30; step++) {
        await write([anyName(), anyName()], 40);
        if (step % 5 === 4) {
          const to = purgedTo + random.between(1, 20);
          await opened.store.fence(PARTITION, to, purgedTo);
          await opened.store.purge(PARTITION, to);
          for (const [key, one] of held)
            if (one.tombstone !== undefined && one.counter <= to) held.delete(key);
          purgedTo = to;
        }
        if (step === 15) await opened.reopen();
        const sorted = [...held.values()].sort((a, b) => compareBytes(a.key, b.key));
        const all = { ...keyRangeOf({ prefix: '', limit: LIMITS.rangesMax }), runBits: RUN_BITS.long };
        for (const scan of [randomScan(random, anyName), all])
          await within(`step ${step}, ${show(scan)}`, () => expectPage(opened, scan, sorted));
      }
    },
  );
}

function randomScan(random: Seeded, anyName: () => string): KeyScan {
  const prefix = random.of(['', 'k', 'k1', 'k10', 'k7']);
  const after = random.percent(50) ? anyName() : undefined;
  const ends = [...new Set(Array.from({ length: 6 }, anyName))].sort().map(putKey);
  const spans = ends.flatMap((last, i) => (i % 2 === 1 ? { first: ends[i - 1] as RecordKey, last } : []));
  return {
    ...keyRangeOf({ prefix, after, limit: random.of([1, 3, 100]) }),
    runBits: random.of(Object.values(RUN_BITS)),
    spans: random.percent(50) ? spans : undefined,
  };
}

function expectPage({ store }: OpenedStore, scan: KeyScan, all: readonly Held[]): void {
  const { keys = [], runs = [], last } = store.scanKeys?.(PARTITION, scan) ?? {};
  const covered = all.filter(
    ({ key }) =>
      isInKeyRange(key, scan) &&
      (scan.spans?.some((span) => isInSpan(key, span)) ?? true) &&
      (last === undefined || compareBytes(key, last) <= 0),
  );
  expectTrue(keys.length <= scan.limit && runs.length <= LIMITS.rangesMax, 'the page keeps to its limits');
  if (last !== undefined) expectEqual(last, covered.at(-1)?.key, 'the last key');
  const outside = covered.filter(({ key }) => !runs.some((run) => isInSpan(key, run))).map(({ key }) => key);
  expectEqual(keys, outside, 'the keys outside the runs');
  for (const run of runs) {
    const inside = covered.filter(({ key }) => isInSpan(key, run));
    const tags = inside.flatMap(({ tombstone }) => tombstone ?? []);
    expectEqual(tags.length, inside.length, 'the deleted keys of a run');
    const digest = tags.reduce(joinDigests);
    expectEqual(run, { first: inside[0]?.key, last: inside.at(-1)?.key, digest }, 'a run');
    expectTrue(
      !tags.slice(0, -1).some((tag) => endsRun(tag, scan.runBits)),
      'a run ends where a hash says so',
    );
  }
}

function isInSpan(key: RecordKey, { first, last }: KeySpan): boolean {
  return compareBytes(first, key) <= 0 && compareBytes(key, last) <= 0;
}
