// Range reads of records that a newer record of the same key has replaced: how they are detected, and which record is
// returned instead.
import { describe, expect, test } from 'vitest';
import { doubtfulKeys, withoutSuperseded } from '../../src/quorum/range-reads/superseded.ts';
import { versionKey } from '../../src/record/eraser.ts';
import { encodeFrame, frameVersion, type LogRecord } from '../../src/record/record.ts';
import { appendKey, putKey } from '../../src/record/record-key.ts';
import { originFromBits } from '../../src/record/versions-and-ids.ts';

const APPEND_ID = new Uint8Array(16).fill(7);

const versionOf = (counter: number) => ({ counter, origin: originFromBits(1n) });

function frameOf(
  counter: number,
  keyed: Partial<Pick<LogRecord, 'key' | 'append' | 'tombstone'>>,
): Uint8Array {
  return encodeFrame({ version: versionOf(counter), timeMs: 1, value: new Uint8Array(0), ...keyed });
}

const countersOf = (frames: readonly Uint8Array[]) => frames.map((frame) => frameVersion(frame).counter);
const anywhere = () => true;

describe('superseded', () => {
  test('superseded: each key whose record is missing on a replica is flagged once, and a keyless record under the key of its eraser', () => {
    const frames = [
      frameOf(1, {}),
      frameOf(2, { key: 'a' }),
      frameOf(3, { key: 'b' }),
      frameOf(4, { key: 'b' }),
      frameOf(5, { append: { id: APPEND_ID, attempt: 0 } }),
    ];
    expect(doubtfulKeys(frames, new Map())).toEqual([]);
    const missing = new Map([
      ['n1', [versionOf(1), versionOf(3)]],
      ['n2', [versionOf(4), versionOf(5)]],
    ]);
    expect(doubtfulKeys(frames, missing)).toEqual([
      appendKey(versionKey(versionOf(1))),
      putKey('b'),
      appendKey(APPEND_ID),
    ]);
  });

  test('superseded: only the newest record of a key is kept, whether listed or looked up', () => {
    const key = putKey('a');
    const listed = [frameOf(2, { key: 'a' }), frameOf(3, {}), frameOf(5, { key: 'a' })];
    const pageWith = (frame: Uint8Array | undefined) =>
      countersOf(withoutSuperseded(listed, [{ key, frame }], anywhere));
    expect(pageWith(frameOf(9, { key: 'a' }))).toEqual([3, 9]);
    expect(pageWith(frameOf(4, { key: 'a', tombstone: true }))).toEqual([3, 5]);
    // Its tombstone is purged, so the listing predates the purge.
    expect(pageWith(undefined)).toEqual([3]);
  });

  test('superseded: a record that belongs on another page is omitted', () => {
    const listed = [frameOf(2, { key: 'a' }), frameOf(3, {})];
    const found = [{ key: putKey('a'), frame: frameOf(9, { key: 'a' }) }];
    const page = withoutSuperseded(listed, found, ({ counter }) => counter < 9);
    expect(countersOf(page)).toEqual([3]);
  });

  test('superseded: the highest attempt of an append wins, even with a lower version', () => {
    const listed = [frameOf(4, {}), frameOf(5, { append: { id: APPEND_ID, attempt: 0 } })];
    const frame = frameOf(3, { append: { id: APPEND_ID, attempt: 2 } });
    const page = withoutSuperseded(listed, [{ key: appendKey(APPEND_ID), frame }], anywhere);
    expect(countersOf(page)).toEqual([3, 4]);
  });
});
