// The random commands (fast-check) of the store's model test, which apply each operation to the LMDB store and to its
// oracle.
import { isDeepStrictEqual } from 'node:util';
import {
  appendKey,
  type EngineStore,
  encodeFrame,
  type PackedGroup,
  putKey,
  type RecordKey,
  type RecordSource,
} from '@mendlog/core';
import { groupOf, version } from '@mendlog/test-support/records';
import { spoilIndex } from '@mendlog/test-support/spoil-frame';
import {
  arrivedIn,
  expectTimesFound,
  type SnapshotScope,
  snapshotOf,
} from '@mendlog/test-support/store-snapshot';
import type { TestStore } from '@mendlog/test-support/test-store';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { LmdbStore } from '../../src/store/lmdb-store.ts';
import type { Deed, Oracle } from './store-oracle.ts';

const PARTITIONS = ['p', 'q'];
const idOf = (last: number) => Uint8Array.from({ length: 16 }, (_, i) => (i === 15 ? last : 0));
const APPEND_IDS = [1, 2, 3].map(idOf);

/** As clients make them: they rise with the versions, as a rule. */
const RISING = 'rising';
type Keyed = Pick<Parameters<typeof encodeFrame>[0], 'key' | 'tombstone' | 'append'>;

const anyKey: fc.Arbitrary<Keyed | typeof RISING> = fc.oneof(
  fc.constant({}),
  fc.constant(RISING),
  fc.record({ key: fc.constantFrom('a', 'b') }),
  fc.record({ key: fc.constantFrom('a', 'b'), tombstone: fc.constant(true as const) }),
  fc.record({ append: fc.record({ id: fc.constantFrom(...APPEND_IDS), attempt: fc.nat(2) }) }),
);

// Around the borders of blocks and segments too.
const COUNTERS = [1, 2, 3, 4, 5, 24, 25, 26, 249, 250, 251];

const risingIds = COUNTERS.flatMap((_, counter) => [1, 2].map((origin) => idOf(2 * counter + origin)));
const KEYS: RecordKey[] = [putKey('a'), putKey('b'), ...risingIds.map((id) => appendKey(id))];
const SCOPE: SnapshotScope = { partitions: PARTITIONS, counters: COUNTERS, keys: KEYS };

const anyRecord = fc.record({
  counter: fc.integer({ min: 0, max: COUNTERS.length - 1 }),
  origin: fc.constantFrom(1, 2),
  value: fc.constantFrom('', 'a', 'b'),
  partition: fc.constantFrom(...PARTITIONS),
});
type AnyRecord = typeof anyRecord extends fc.Arbitrary<infer T> ? T : never;

/** What all records of a story share. */
export const anyManner = fc.record({
  /** Two records of one version differ in their value, not in their key: no coordinator gives a version out twice. */
  keys: fc.oneof(
    fc.constant([RISING] as const),
    fc.array(anyKey, { minLength: 1, maxLength: 2 * COUNTERS.length }),
  ),
  /** Each record is a group of its own. */
  isApart: fc.boolean(),
});
type Manner = typeof anyManner extends fc.Arbitrary<infer T> ? T : never;

function frameOf({ counter, origin, value }: AnyRecord, { keys }: Manner): Uint8Array {
  const drawn = keys[(counter * 2 + origin - 1) % keys.length] ?? {};
  const keyed: Keyed = drawn === RISING ? { append: { id: idOf(2 * counter + origin), attempt: 0 } } : drawn;
  const bytes = keyed.tombstone === true ? new Uint8Array(0) : Buffer.from(value);
  const timeMs = (counter % 4) * 1000 + (keyed.tombstone === true ? value.length : 0);
  return encodeFrame({ version: version(COUNTERS[counter] ?? 1, origin), timeMs, value: bytes, ...keyed });
}

function groupsOf(batch: readonly AnyRecord[], manner: Manner): PackedGroup[] {
  if (manner.isApart) return batch.map((record) => groupOf(record.partition, [frameOf(record, manner)]));
  return PARTITIONS.map((name) =>
    groupOf(
      name,
      batch.filter(({ partition }) => partition === name).map((record) => frameOf(record, manner)),
    ),
  ).filter(({ ends }) => ends.length > 0);
}

/** Within so many a batch is flushed, as a rule. */
const TURNS_MAX = 60;

/** The engine on LMDB. */
export interface Real {
  readonly opened: TestStore;
  readonly manner: Manner;
}

/** Something to be done to both, alone or with a crash before its end. */
interface Work {
  readonly name: string;
  /** In this order, all at once. */
  deeds(oracle: EngineStore, manner: Manner): readonly Deed[];
  /** What was removed by it may be there still when it has ended. */
  readonly leavesWork: boolean;
}

function batchesOf(batches: readonly (readonly AnyRecord[])[], source: RecordSource): Work {
  return {
    name: `apply ${fc.stringify({ batches, source })}`,
    deeds: (_, manner) => batches.map((batch) => (store) => store.apply(groupsOf(batch, manner), [], source)),
    leavesWork: false,
  };
}

function raiseOf(what: 'trim' | 'fence' | 'purge', partition: string, to: number): Work {
  return {
    name: `${what} ${partition} to ${to}`,
    deeds(oracle) {
      const { purgedTo = 0 } = oracle.summary(partition) ?? {};
      return [
        (store) => (what === 'fence' ? store.fence(partition, to, purgedTo) : store[what](partition, to)),
      ];
    },
    leavesWork: true,
  };
}

type StoreCommand = fc.AsyncCommand<Oracle, Real>;

const followed = new WeakMap<EngineStore, Map<string, unknown>>();

/** The summaries as somebody has them who looks only at what the store says has changed. */
function trackedSummaries(store: LmdbStore): unknown[] {
  const known = followed.get(store) ?? new Map<string, unknown>();
  followed.set(store, known);
  for (const name of store.changeTracking.takeChanged()) known.set(name, store.summary(name));
  return PARTITIONS.map((name) => known.get(name));
}

/** After a command both tell the same. */
function command(name: string, perform: (oracle: Oracle, real: Real) => Promise<void>): StoreCommand {
  return {
    check: () => true,
    async run(oracle, real) {
      trackedSummaries(real.opened.store);
      await perform(oracle, real);
      const { store } = real.opened;
      expect(trackedSummaries(store as LmdbStore)).toEqual(PARTITIONS.map((name) => store.summary(name)));
      expect(snapshotOf(store, SCOPE)).toEqual(snapshotOf(oracle.store, SCOPE));
      expect(arrivedIn(store, SCOPE)).toEqual(arrivedIn(oracle.store, SCOPE));
      expectTimesFound(store, SCOPE);
    },
    toString: () => name,
  };
}

const toIndex = command('checkpoint', (_, { opened }) => opened.store.checkpoint());

const toReopen = command('reopen', (_, { opened }) => opened.reopen());

const toLoseIndex = command('lose the index', async (_, { opened }) => {
  await opened.reopen(() => {
    spoilIndex(opened.dataDir, ['segments', 'puts']);
  });
  await opened.store.cleaned();
});

/** The port does not say in which order a result lists its partitions. */
function inPartitionOrder(result: unknown): unknown {
  if (Array.isArray(result)) return result.toSorted((a, b) => a.partition.localeCompare(b.partition));
  if (typeof result !== 'object' || result === null) return result;
  return Object.fromEntries(Object.entries(result).map(([name, value]) => [name, inPartitionOrder(value)]));
}

function toDo(work: Work): StoreCommand {
  return command(work.name, async (oracle, { opened, manner }) => {
    const deeds = work.deeds(oracle.store, manner);
    const expected = [];
    for (const deed of deeds) expected.push(await oracle.perform(deed));
    const results = await Promise.all(deeds.map((deed) => deed(opened.store)));
    expect(results.map(inPartitionOrder)).toEqual(expected.map(inPartitionOrder));
    if (work.leavesWork) await opened.store.cleaned();
  });
}

/** The process dies after so many turns of its event loop; the index may follow meanwhile. */
function toCrash(work: Work, isIndexing: boolean, turns: number): StoreCommand {
  const name = `crash ${turns} turns after${isIndexing ? ' indexing and' : ''} ${work.name}`;
  return command(name, async (oracle, { opened, manner }) => {
    const deeds = work.deeds(oracle.store, manner);
    const acknowledged = new Set<Deed>();
    const inFlight = Promise.allSettled([
      ...deeds.map((deed) => deed(opened.store).then(() => acknowledged.add(deed))),
      isIndexing ? opened.store.checkpoint() : undefined,
    ]);
    for (let turn = 0; turn < turns; turn++) await new Promise((resolve) => setImmediate(resolve));
    const sure = new Set(acknowledged);
    await opened.crash();
    await inFlight;
    if (work.leavesWork) await opened.store.cleaned();
    const actual = snapshotOf(opened.store, SCOPE);
    const possible = [];
    for (let done = deeds.length; done >= 0; done--) {
      const survivor = await oracle.with(deeds.filter((deed, i) => i < done || sure.has(deed)));
      const candidate = snapshotOf(survivor.store, SCOPE);
      if (isDeepStrictEqual(actual, candidate)) return oracle.become(survivor);
      possible.push(candidate);
    }
    expect(possible).toContainEqual(actual);
  });
}

const anySource: fc.Arbitrary<RecordSource> = fc.oneof(
  fc.constantFrom('write' as const, 'repair' as const),
  fc.record({ purgedTo: fc.constantFrom(...COUNTERS) }),
);
const anyBatch = fc.array(anyRecord, { minLength: 1, maxLength: 8 });
const anyBatches = fc
  .tuple(fc.array(anyBatch, { minLength: 1, maxLength: 3 }), anySource)
  .map((drawn) => batchesOf(...drawn));
const anyRaise = fc
  .tuple(
    fc.constantFrom('trim', 'fence', 'purge'),
    fc.constantFrom(...PARTITIONS),
    fc.constantFrom(...COUNTERS),
  )
  .map((drawn) => raiseOf(...drawn));
const anyCrash = fc
  .tuple(
    fc.oneof({ weight: 2, arbitrary: anyBatches }, { weight: 1, arbitrary: anyRaise }),
    fc.boolean(),
    fc.nat(TURNS_MAX),
  )
  .map((drawn) => toCrash(...drawn));

export const anyCommands = fc.commands<Oracle, Real, false>(
  [
    fc.oneof(
      { weight: 8, arbitrary: anyBatches.map(toDo) },
      { weight: 4, arbitrary: anyRaise.map(toDo) },
      { weight: 2, arbitrary: fc.constant(toIndex) },
      { weight: 3, arbitrary: anyCrash },
      { weight: 1, arbitrary: fc.constant(toReopen) },
      { weight: 1, arbitrary: fc.constant(toLoseIndex) },
    ),
  ],
  { maxCommands: 10 },
);
