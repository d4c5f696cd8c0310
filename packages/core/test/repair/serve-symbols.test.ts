// The replica's side of a sketch comparison: serving sketch symbols, and the records that the peer then asks for.
// Work between yields is bounded, and responses are consistent.
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import type { VersionRange } from '../../src/protocol/listing.ts';
import { packRecordItems, unpackRecordItems } from '../../src/protocol/record-items.ts';
import { serveItems, unreadItems } from '../../src/repair/anti-entropy/serve-items.ts';
import { heldRecords, serveSymbols } from '../../src/repair/anti-entropy/serve-symbols.ts';
import { version } from '../support/bytes.ts';
import { entry, listing, tag } from '../support/listings.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';

/** A store that holds one record a counter up to some, of one tag, and counts what is listed. */
function endlessStore(head: number) {
  const asked = { records: 0, ranges: 0 };
  const list = (_: string, { from, to, limit }: VersionRange) => {
    const last = Math.min(to.counter, head);
    const first = Math.max(1, from.origin === version(1).origin ? from.counter + 1 : from.counter);
    const count = Math.max(0, Math.min(limit, last - first + 1));
    asked.records += count;
    asked.ranges++;
    const entries = Array.from({ length: count }, (__, i) => entry(version(first + i), 7));
    return listing(entries, first + count <= last);
  };
  return { asked, list };
}

/** Runs it to its end, and returns the most that was read between two pauses. */
function mostPerTurn(work: Generator<void, unknown>, asked: { records: number; ranges: number }) {
  const most = { records: 0, ranges: 0 };
  for (;;) {
    const before = { ...asked };
    const { done } = work.next();
    most.records = Math.max(most.records, asked.records - before.records);
    most.ranges = Math.max(most.ranges, asked.ranges - before.ranges);
    if (done === true) return most;
  }
}

describe('symbols on demand', () => {
  test('symbols: a range of any size is read a few thousand records per yield, up to the limit', () => {
    for (const work of ['held', 'symbols'] as const) {
      const { asked, list } = endlessStore(10_000_000);
      const question = { partition: 'p', segments: [{ from: 0, to: 1_000_000 }], first: 0, symbols: 1 };
      const made =
        work === 'held' ? heldRecords({ list }, question) : serveSymbols({ list }, oracleKernel, question);
      const most = mostPerTurn(made, asked);
      expect(most.records).toBeLessThanOrEqual(2 * LIMITS.batchRecordsMax);
      expect(asked.records).toBeLessThanOrEqual(LIMITS.sketchRecordsMax + LIMITS.batchRecordsMax);
    }
  });

  test('symbols: only a few empty ranges are read per yield', () => {
    const { asked, list } = endlessStore(0);
    const segments = Array.from({ length: LIMITS.rangesMax }, (_, i) => ({ from: 2 * i, to: 2 * i }));
    const most = mostPerTurn(heldRecords({ list }, { partition: 'p', segments }), asked);
    expect(most.ranges).toBeLessThanOrEqual(64);
    expect(asked.ranges).toBe(LIMITS.rangesMax);
  });
});

describe('items', () => {
  test('items: packing and unpacking round-trips', () => {
    const items = [
      { counter: 1, tagPrefix: tag(3).slice(0, 8) },
      { counter: Number.MAX_SAFE_INTEGER, tagPrefix: tag(255).slice(0, 8) },
    ];
    expect(unpackRecordItems(packRecordItems(items))).toEqual(items);
    expect(unpackRecordItems(new Uint8Array(0))).toEqual([]);
  });

  test('items: invalid bytes are rejected', () => {
    const code = (bytes: Uint8Array) => {
      try {
        return unpackRecordItems(bytes).length;
      } catch (error) {
        return error;
      }
    };
    expect(code(new Uint8Array(15))).toMatchObject({ code: 'MALFORMED' });
    expect(code(new Uint8Array(16).fill(255))).toMatchObject({ code: 'MALFORMED' });
    expect(code(new Uint8Array(16 * LIMITS.recordItemsMax))).toBe(LIMITS.recordItemsMax);
    expect(code(new Uint8Array(16 * (LIMITS.recordItemsMax + 1)))).toMatchObject({ code: 'TOO_LARGE' });
  });

  test('items: a listed but unreadable record is neither returned nor reported as vanished', () => {
    const { list } = endlessStore(100);
    const store = { list, readVersions: () => [], readRange: () => ({ frames: [], truncated: false }) };
    const items = [5, 50, 500].map((counter) => ({ counter, tagPrefix: tag(7) }));
    const answer = serveItems(store, 'p', items);
    expect(answer).toEqual({ frames: [], answered: 3, vanished: 1 });
    expect(unreadItems(3, answer)).toBe(2);
  });

  test.each([
    ['covers no items', { frames: [], answered: 0, vanished: 0 }],
    ['covers more items than requested', { frames: [], answered: 4, vanished: 0 }],
    ['has more records than items', { frames: [tag(1), tag(2)], answered: 1, vanished: 0 }],
    ['reports a returned record as vanished', { frames: [tag(1)], answered: 1, vanished: 1 }],
    ['has a fractional count', { frames: [], answered: 0.5, vanished: 0 }],
    ['has a count of NaN', { frames: [], answered: Number.NaN, vanished: 0 }],
    ['has a negative vanished count', { frames: [tag(1), tag(2)], answered: 1, vanished: -1 }],
  ])('items: a response that %s is rejected', (_, answer) => {
    expect(() => unreadItems(3, answer)).toThrow(expect.objectContaining({ code: 'MALFORMED' }));
  });
});
