// Model test: after random changes, a store that compresses its blocks returns the same results as an oracle store.
import { allRows, appendKey, type EngineStore, frameCounter, itemsOf, rangeOfCounters } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { MemoryStore } from '@mendlog/engine/memory-store';
import {
  appendIdOf,
  arrivedAfter,
  joined,
  keyedLineFrame,
  lineFrame,
  rangesOf,
} from '@mendlog/test-support/log-lines';
import { counters, groupOf, version } from '@mendlog/test-support/records';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { spoilIndex } from '@mendlog/test-support/spoil-frame';
import { framesOf, hex, UNBOUNDED } from '@mendlog/test-support/store-digests';
import { kernel, TestStore, tagKeyOf } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const RUNS = scaled(2);
const STEPS = 30;
const PARTITIONS = ['keyed', 'plain', 'slow'];

type Change = (store: EngineStore) => Promise<unknown>;

/** Each returns a change that is made to both stores. */
function changesOf(random: Seeded, oracle: EngineStore): [() => Change, number][] {
  const fresh = (partition: string, count: number) => {
    const head = oracle.head(partition);
    const frameOf = partition === 'plain' ? lineFrame : keyedLineFrame;
    return counters(head + 1, head + count).map((n) => frameOf(n));
  };
  const old = (partition: string) =>
    random.between(oracle.trimmedTo(partition) + 1, oracle.head(partition) + 1);
  const repair = (partition: string, frames: Uint8Array[]): Change => {
    return (store) => store.apply([groupOf(partition, frames)], [], 'repair');
  };
  const largeCommit = (): Change => {
    const groups = PARTITIONS.map((name) =>
      groupOf(name, fresh(name, random.between(1, name === 'slow' ? 9 : 2500))),
    );
    return (store) => store.apply(groups, []);
  };
  const smallCommits = (): Change => {
    const lists = PARTITIONS.map((name) =>
      fresh(name, random.between(1, 90)).map((frame) => groupOf(name, [frame])),
    );
    const groups = counters(0, 89).flatMap((i) => lists.flatMap((list) => list[i] ?? []));
    return (store) => Promise.all(groups.map((group) => store.apply([group], [])));
  };
  const late = () => {
    const n = old('plain');
    return repair('plain', [lineFrame(n, { version: version(n, random.between(2, 4)) })]);
  };
  const sameVersion = () => repair('plain', [lineFrame(old('plain'), { timeMs: random.below(1e6) })]);
  const retried = () => {
    const append = { id: appendIdOf(old('keyed')), attempt: random.between(1, 3) };
    return repair('keyed', [lineFrame(oracle.head('keyed') + 1, { append })]);
  };
  const put = () => repair('plain', [lineFrame(oracle.head('plain') + 1, { key: `key ${random.below(3)}` })]);
  const trim = (): Change => {
    const partition = random.of(PARTITIONS);
    const counter = Math.min(old(partition), oracle.head(partition));
    return (store) => store.trim(partition, counter);
  };
  return [
    [largeCommit, 4],
    [smallCommits, 2],
    [late, 2],
    [sameVersion, 2],
    [retried, 2],
    [put, 1],
    [trim, 2],
  ];
}

function snapshotOf(store: EngineStore, partition: string, probes: readonly number[]) {
  const { records, bytes, head, root } = store.summary(partition) ?? {};
  const ranges = probes.flatMap((from) =>
    [false, true].map((descending) => ({
      ...rangeOfCounters({ from, to: from + 2500 }),
      limit: 300,
      descending,
    })),
  );
  const keys = probes.filter((n) => n > store.trimmedTo(partition)).map((n) => appendKey(appendIdOf(n)));
  return {
    summary: { records, bytes, head, root: root && hex(root) },
    rows: hex(store.rows(partition, 0, [allRows(0)])),
    frames: joined(framesOf(store, partition)),
    pages: ranges.map((range) => joined(store.readRange(partition, range, UNBOUNDED).frames)),
    listings: ranges.map((range) => hex(store.list(partition, range).entries)),
    byId: probes.map((counter) => joined(store.read(partition, { counter }))),
    byKey: joined(store.readKeys(partition, keys, UNBOUNDED)),
  };
}

/** Returns the number of compressed ranges. */
function expectRangesOf(store: EngineStore, oracle: EngineStore, partition: string): number {
  const all = framesOf(oracle, partition);
  const ranges = rangesOf(store, partition);
  for (const { counters, records, blocks } of ranges) {
    const expected = all.filter(
      (frame) => frameCounter(frame) >= counters.from && frameCounter(frame) <= counters.to,
    );
    const read = blocks.flatMap((block) => [...itemsOf(block.read() ?? groupOf('', []))]);
    expect(joined(read.sort(Buffer.compare))).toBe(joined(expected.sort(Buffer.compare)));
    expect(records).toBe(expected.length);
  }
  return ranges.length;
}

/** The live records in arrival order, with their cursors. */
function arrivalsOf(store: EngineStore, oracle: EngineStore, partitions?: ReadonlySet<string>): string {
  const live = new Set(
    PARTITIONS.flatMap((name) => framesOf(oracle, name).map((frame) => name + hex(frame))),
  );
  return arrivedAfter(store, partitions && { partitions })
    .filter(({ partition, frame }) => live.has(partition + hex(frame)))
    .map(
      ({ partition, frame, arrival, ordinal }) => `${arrival}.${ordinal} ${partition} ${frameCounter(frame)}`,
    )
    .join();
}

test.for(counters(SEED, SEED + RUNS - 1))(
  'compression: changes nothing that a store returns (MENDLOG_TEST_SEED=%i)',
  { timeout: 120_000 },
  async (seed) => {
    const random = new Seeded(seed);
    const oracle = new MemoryStore({ storeId: 'oracle', kernel, tagKeyOf });
    await using opened = new TestStore();
    const store = () => opened.store;
    const changes = changesOf(random, oracle);
    for (const each of [store(), oracle])
      await each.apply(
        [
          groupOf(
            'plain',
            counters(1, 2100).map((n) => lineFrame(n)),
          ),
        ],
        [],
      );
    await store().compress();
    expect(expectRangesOf(store(), oracle, 'plain')).toBe(1);

    for (let step = 1; step <= STEPS; step++) {
      // Some changes meet a compression in progress, and some crashes do.
      const compressing = random.percent(50)
        ? store()
            .compress()
            .catch((error) => error.code)
        : undefined;
      const change = random.weighted(changes)();
      await Promise.all([change(oracle), change(store())]);
      const event = random.below(12);
      if (event === 0) await opened.crash();
      if (event === 1) await opened.reopen();
      if (event === 2) await opened.reopen(() => spoilIndex(opened.dataDir));
      expect([undefined, 'CLOSED']).toContain(await compressing);
      if (step % 10 !== 0) continue;

      const partitions = random.percent(50) ? new Set([random.of(PARTITIONS)]) : undefined;
      const before = arrivalsOf(store(), oracle, partitions);
      await store().compress();
      await store().cleaned();
      expect(arrivalsOf(store(), oracle, partitions)).toBe(before);
      for (const partition of PARTITIONS) {
        const probes = counters(1, 3).map(() => random.between(1, oracle.head(partition) + 1));
        expect(snapshotOf(store(), partition, probes)).toEqual(snapshotOf(oracle, partition, probes));
        expectRangesOf(store(), oracle, partition);
      }
    }
    expect((await store().verify()).findings).toEqual([]);
  },
);
