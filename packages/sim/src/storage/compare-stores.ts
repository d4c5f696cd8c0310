/** Checks I22: a block store holds the same data as a MemoryStore (the oracle) that has executed the same commands. */

import {
  allRows,
  type EngineStore,
  formatVersion,
  frameVersion,
  itemsOf,
  type KeyState,
  keyRangeOf,
  LIMITS,
  listingEntries,
  packItems,
  packKeyStates,
  putKey,
  type RecordKey,
  RUN_BITS,
  rangeOfCounters,
  unpackIndexedRows,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type VersionRange,
} from '@mendlog/core';
import { totalsOf } from '@mendlog/engine/adapter';
import type { MemoryStore } from '@mendlog/engine/memory-store';
import type { BlockStore } from '@mendlog/storage/engine';

export interface Comparison {
  /** Whether the block store may have corrupt records. Even then, none may be absent or different. */
  readonly mayBeCorrupt: boolean;
  /** Keys to look up in every partition. */
  readonly keys?: readonly RecordKey[];
}

const EVERYTHING: VersionRange = {
  from: VERSION_LOWEST,
  to: VERSION_HIGHEST,
  limit: Number.MAX_SAFE_INTEGER,
};
/** With a span, the block store puts every tombstone in a run, as the oracle does. */
const ALL_KEYS = [{ first: putKey('\0'), last: putKey('\u{10ffff}') }];
const UNBOUNDED = Number.POSITIVE_INFINITY;

type Pair = readonly [what: string, actual: unknown, expected: unknown];

/** Describes the first difference between the two stores, or returns undefined if they are equal. */
export function differenceOfStores(
  store: BlockStore,
  oracle: MemoryStore,
  comparison: Comparison,
): string | undefined {
  for (const [what, ...values] of pairsOf(store, oracle, comparison)) {
    const [actual = '', expected = ''] = values.map(textOf);
    if (actual === expected) continue;
    let at = 0;
    while (actual[at] === expected[at]) at++;
    const near = (text: string): string => text.slice(Math.max(0, at - 80), at + 120);
    return `${what}: ${near(actual)} instead of ${near(expected)}`;
  }
  return undefined;
}

export function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) return `[${value.map(textOf).join(' ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields
    .map(([name, field]) => `${name}=${textOf(field)}`)
    .sort()
    .join(' ')}}`;
}

function* pairsOf(store: BlockStore, oracle: MemoryStore, comparison: Comparison): Generator<Pair> {
  const both = (what: string, read: (one: EngineStore) => unknown): Pair => [what, read(store), read(oracle)];
  // This throws if a corrupt row has interrupted a command. The store then shows a part of that command, which is in its
  // journal, and the oracle gets it only from the replay.
  store.list('', EVERYTHING);
  yield [
    'partitions',
    Array.from(store.summaries(), ({ partition }) => partition),
    oracle
      .partitions()
      .map(({ partition }) => partition)
      .sort(),
  ];
  const held = store.partitions().flatMap(({ partition, records }) => (records > 0 ? partition : []));
  yield [
    'held',
    Array.from(store.summaries({ hasRecords: true }), ({ partition }) => partition),
    held.sort(),
  ];
  yield ['largest', store.largestPartitions().sort(), held];
  yield ['totals', store.totals(), totalsOf(store)];
  yield both('documents', (one) => [...one.jobs(), ...one.catalog(), one.voteNote()].map(textOf).sort());
  yield both('hint targets', (one) => one.hintTargets().sort());
  const hints = oracle.hints({ limit: UNBOUNDED });
  const stored = store.hints({ limit: UNBOUNDED });
  yield [
    'hints',
    stored.map((hint, i) => (hint.isDamaged && comparison.mayBeCorrupt ? hints[i] : hint)),
    hints,
  ];
  for (const { partition, trimmedTo, cleanedTo } of store.partitions()) {
    yield both(`the watermarks of ${partition}`, (one) => [
      one.head(partition),
      one.trimmedTo(partition),
      one.purgedTo(partition),
    ]);
    yield both(`the versions of ${partition}`, (one) =>
      listingEntries(one.list(partition, EVERYTHING), EVERYTHING).map(({ version }) =>
        formatVersion(version),
      ),
    );
    yield* pairsOfRecords(store, oracle, { ...comparison, partition });
    if (comparison.mayBeCorrupt) continue;
    yield both(`the listing of ${partition}`, (one) =>
      one.list(partition, { ...EVERYTHING, descending: true }),
    );
    if (cleanedTo < trimmedTo) continue;
    yield both(`the summary of ${partition}`, (one) => one.summary(partition));
    const range = keyRangeOf({ prefix: '', limit: LIMITS.rangesMax });
    yield both(`the keys of ${partition}`, (one) =>
      one.scanKeys?.(partition, { ...range, runBits: RUN_BITS.long, spans: ALL_KEYS }),
    );
    for (const level of [0, 1, 2])
      yield both(`level ${level} of ${partition}`, (one) => one.rows(partition, level, [allRows(level)]));
    for (const [index, digest] of unpackIndexedRows(store.rows(partition, 1, [allRows(1)])))
      for (const { counters, blocks } of store.compressedRanges(
        partition,
        { level: 1, index, digest },
        { kind: 'all', operands: [] },
      )) {
        const frames = blocks.flatMap(({ read }) => [...itemsOf(read() ?? packItems('', []))]);
        const expected = oracle.readRange(partition, rangeOfCounters(counters), UNBOUNDED).frames;
        yield [
          `the compressed records of ${partition}`,
          frames.map(textOf).sort(),
          expected.map(textOf).sort(),
        ];
      }
  }
}

function* pairsOfRecords(
  store: BlockStore,
  oracle: MemoryStore,
  { partition, mayBeCorrupt, keys = [] }: Comparison & { partition: string },
): Generator<Pair> {
  const { frames } = store.readRange(partition, EVERYTHING, UNBOUNDED);
  const marked = mayBeCorrupt
    ? store.integrity.damaged().find((one) => one.partition === partition)?.versions
    : [];
  const corrupt = new Set(marked?.map(formatVersion));
  const intact = oracle
    .readRange(partition, EVERYTHING, UNBOUNDED)
    .frames.filter((frame) => !corrupt.has(formatVersion(frameVersion(frame))));
  yield [`the frames of ${partition}`, frames, intact];

  const trimmedTo = oracle.trimmedTo(partition);
  const expectedStates = oracle.keyStates(partition, keys);
  for (const [i, actual] of store.keyStates(partition, keys).entries()) {
    const expected = expectedStates[i] as KeyState;
    const [own, other] = [actual, expected].map((state) =>
      typeof state === 'string' ? undefined : state.version.counter,
    );
    if (actual === 'unknown' && mayBeCorrupt && (other ?? 0) > trimmedTo) continue;
    // Each store forgets trimmed keys at its own pace. It may then report counter 0 for a key, meaning "possibly
    // trimmed", but must not report a trimmed key as never used.
    if (own === 0 && (other ?? 0) <= trimmedTo) continue;
    if (other === 0 && (own ?? 0) <= trimmedTo) continue;
    yield [`the key ${textOf(keys[i])} of ${partition}`, packKeyStates([actual]), packKeyStates([expected])];
  }
}
