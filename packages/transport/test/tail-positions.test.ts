// The positions from which a tail can resume without skipping a record.
import { describe, expect, test } from 'vitest';
import { TailGaps } from '../src/tail/detect-tail-gaps.ts';
import { CHECKPOINTS_MAX, ReplicaComparison } from '../src/tail/replica-comparison.ts';
import { lowWaterOf, TailCursorTracker } from '../src/tail/tail-cursor.ts';
import type { TailEnd } from '../src/tail/tail-messages.ts';

const ALL = ['a', 'b', 'c'];
const at = (storeId: string, arrival: number) => ({ storeId, arrival, ordinal: 0 });

/** A replica whose head, root and fingerprint are all `state`. */
const endOf = (storeId: string, state: number, status: Partial<TailEnd['status']> = {}): TailEnd => ({
  primaries: ALL,
  end: at(storeId, state),
  head: state,
  root: Uint8Array.of(state),
  isAllSeen: false,
  status: {
    fingerprint: state,
    passed: [],
    isCurrent: true,
    isIntact: true,
    timeMs: 5000 + state,
    settledMs: 3000 + state,
    ...status,
  },
});

/** One round: `b` is observed, and then the serving replica `a` responds. */
function round(comparison: ReplicaComparison, b: TailEnd, a: TailEnd, { reached = 0, nowMs = 0 } = {}) {
  comparison.observe('b', b, nowMs);
  return comparison.answer(comparison.question(at('A', reached)), a, nowMs);
}

describe('tail positions', () => {
  test.each([
    { heads: [], replicas: 3, expected: 0 },
    { heads: [9], replicas: 3, expected: 0 },
    { heads: [9, 4], replicas: 3, expected: 4 },
    { heads: [4, 9, 7], replicas: 3, expected: 7 },
    { heads: [9], replicas: 1, expected: 9 },
    { heads: [1, 2, 3, 4], replicas: 5, expected: 2 },
    { heads: [1, 2, 3, 4, 5], replicas: 5, expected: 3 },
  ])(
    'the low-water mark of heads $heads is $expected (replicas=$replicas)',
    ({ heads, replicas, expected }) => {
      expect(
        lowWaterOf(
          heads.map((head) => ({ head })),
          replicas,
        ),
      ).toBe(expected);
    },
  );

  test('a replica is covered once the serving replica has caught up with it and those records are delivered', () => {
    const comparison = new ReplicaComparison('a');
    expect(
      round(comparison, endOf('B', 5), endOf('A', 7, { passed: [5] }), { reached: 6 }).covered.size,
    ).toBe(0);
    const { covered } = round(comparison, endOf('B', 8), endOf('A', 9), { reached: 7 });
    expect(covered.get('b')?.end).toEqual(at('B', 5));
    // The serving replica never had state 8.
    expect(round(comparison, endOf('B', 8), endOf('A', 9), { reached: 9 }).covered.has('b')).toBe(false);
  });

  test('nothing is covered while the serving replica has a corrupt record', () => {
    const comparison = new ReplicaComparison('a');
    round(comparison, endOf('B', 5), endOf('A', 5));
    const corrupt = endOf('A', 5, { isIntact: false });
    expect(round(comparison, endOf('B', 5), corrupt, { reached: 5 }).covered.size).toBe(0);
  });

  test('checkpoints behind a stalled consumer are bounded, and the latest still takes effect', () => {
    const comparison = new ReplicaComparison('a');
    const last = 3 * CHECKPOINTS_MAX;
    for (let state = 1; state <= last; state++) round(comparison, endOf('B', state), endOf('A', state));
    expect(comparison.checkpoints).toBeLessThanOrEqual(CHECKPOINTS_MAX);
    const { covered } = round(comparison, endOf('B', 1), endOf('A', last + 1), { reached: last });
    expect(covered.get('b')?.head).toBe(last);
  });

  test('a backlog that does not grow has one checkpoint, which retains no response buffer', () => {
    const comparison = new ReplicaComparison('a');
    const received = () => ({ ...endOf('B', 5), root: Buffer.alloc(65_536, 5).subarray(0, 1) });
    for (let i = 0; i < 10; i++) round(comparison, received(), endOf('A', 5));
    round(comparison, endOf('B', 6), endOf('A', 5));
    expect(comparison.checkpoints).toBe(1);
    const b = round(comparison, endOf('B', 6), endOf('A', 5), { reached: 5 }).covered.get('b');
    expect([b?.head, b?.root.buffer.byteLength]).toEqual([5, 1]);
  });

  test('a replica counts as ahead after holding a counter for two seconds that the serving replica lacks', () => {
    const comparison = new ReplicaComparison('a');
    const aheadAt = (nowMs: number, b: number, a: number) =>
      round(comparison, endOf('B', b), endOf('A', a), { nowMs }).ahead;
    expect([aheadAt(0, 5, 4), aheadAt(1500, 7, 6), aheadAt(3000, 9, 6), aheadAt(3500, 9, 6)]).toEqual([
      [],
      [],
      [],
      ['b'],
    ]);
  });

  test('an isolated replica is abandoned immediately, and is not chosen even if its counters are higher', () => {
    const isCutOff = { isCurrent: false };
    expect(round(new ReplicaComparison('a'), endOf('B', 1), endOf('A', 9, isCutOff)).ahead).toEqual(['b']);
    const comparison = new ReplicaComparison('a');
    round(comparison, endOf('B', 9, isCutOff), endOf('A', 1));
    expect(round(comparison, endOf('B', 9, isCutOff), endOf('A', 1), { nowMs: 9000 }).ahead).toEqual([]);
  });

  test('the low-water mark advances only as far as all replicas are covered', () => {
    const places = new TailCursorTracker('p');
    places.serve('a');
    places.reached('a', at('A', 9));
    places.covered(
      new Map([
        ['a', endOf('A', 9)],
        ['b', endOf('B', 8)],
      ]),
      ALL,
    );
    expect(places.cursor).toMatchObject({ lowWater: 0, others: [{ node: 'b', arrival: 8 }] });
    places.covered(new Map([['c', endOf('C', 7)]]), ALL);
    const cursor = JSON.parse(JSON.stringify(places.cursor));
    expect(cursor).toMatchObject({ partition: 'p', lowWater: 7, lowWaterMs: 3007 });
    expect(TailCursorTracker.fromCursor('p', cursor).cursor).toEqual(places.cursor);
  });

  test('the position on a former replica is dropped once all current replicas are covered', () => {
    const places = new TailCursorTracker('p');
    places.reached('former', at('F', 3));
    places.reached('a', at('A', 9));
    places.serve('a');
    places.covered(new Map([['a', endOf('A', 9)]]), ['a', 'b']);
    expect(places.cursor?.others).toMatchObject([{ node: 'former' }]);
    places.covered(new Map([['b', endOf('B', 9)]]), ['a', 'b']);
    expect(places.cursor?.others).toMatchObject([{ node: 'b' }]);
  });

  test('an invalid cursor, or that of another partition, is BAD_REQUEST', () => {
    const valid = { node: 'a', ...at('A', 1), lowWater: 0, others: [] };
    expect(TailCursorTracker.fromCursor('p', valid).serving).toBe('a');
    const changes = [
      { lowWater: -0.5 },
      { arrival: Number.NaN },
      { seenTo: '1' },
      { others: [null] },
      { partition: 'q' },
    ];
    for (const wrong of [null, '{}', ...changes.map((change) => ({ ...valid, ...change }))])
      expect(() => TailCursorTracker.fromCursor('p', wrong as never)).toThrow(
        expect.objectContaining({ code: 'BAD_REQUEST' }),
      );
  });

  test('a watermark is reported as a gap only once, and only beyond the delivered records', () => {
    const gaps = new TailGaps('p');
    expect(gaps.before({ trimmedTo: 3, purgedTo: 20 })).toEqual([]);
    for (let counter = 4; counter <= 10; counter++) gaps.delivered(counter);
    expect(gaps.before({ trimmedTo: 10, purgedTo: 20 })).toEqual([]);
    expect(gaps.before({ trimmedTo: 12, purgedTo: 25 })).toEqual([
      { partition: 'p', cause: 'trim', from: 11, to: 12 },
      { partition: 'p', cause: 'purge', from: 21, to: 25 },
    ]);
    expect(gaps.before({ trimmedTo: 12, purgedTo: 25 })).toEqual([]);
  });

  const resumed = (seenTo: number) => new TailGaps('p', { seenTo, trimmedTo: 0, purgedTo: 0 });
  const NONE = { trimmedTo: 0, purgedTo: 0 };

  test.each([
    ['trim', { trimmedTo: 400, purgedTo: 0 }],
    ['purge', { trimmedTo: 0, purgedTo: 400 }],
  ])(
    'skipped counters are reported as a gap, because their records may have arrived late (%s)',
    (cause, watermarks) => {
      const gaps = resumed(10);
      gaps.before(NONE);
      gaps.delivered(500);
      expect(gaps.before(watermarks)).toEqual([{ partition: 'p', cause, from: 11, to: 400 }]);
    },
  );

  test('skipped counters are not a gap while the replica has every record that a majority has', () => {
    const gaps = resumed(10);
    gaps.before(NONE);
    gaps.compared(20);
    gaps.delivered(30);
    expect(gaps.marks?.seenTo).toBe(30);
    gaps.compared(undefined);
    gaps.delivered(40);
    expect(gaps.marks?.seenTo).toBe(30);
    gaps.compared(40);
    gaps.restart(false);
    gaps.delivered(50);
    gaps.compared(50);
    expect(gaps.marks?.seenTo).toBe(40);
  });

  test('counters seen before a restore do not hide a gap after it', () => {
    const [trimmed, untouched] = [resumed(1000), resumed(1000)];
    for (const gaps of [trimmed, untouched]) gaps.restart(true);
    expect(trimmed.before({ trimmedTo: 400, purgedTo: 0 })).toMatchObject([{ from: 1, to: 400 }]);
    expect(untouched.before(NONE)).toEqual([]);
    expect(untouched.before({ trimmedTo: 400, purgedTo: 0 })).toMatchObject([{ from: 1, to: 400 }]);
  });
});
