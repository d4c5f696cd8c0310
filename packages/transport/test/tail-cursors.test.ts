// What a tail takes as its start: the text of a cursor, a version, or a cursor object of an earlier release.
import { formatVersion, originFromBits } from '@mendlog/core';
import { expect, test } from 'vitest';
import { AT_END, atTime, type Cursor, cursorFormatter, parseCursor, storeTag } from '../src/tail/index.ts';

const NOW_MS = Date.UTC(2027, 0, 9);
const REFUSED = expect.objectContaining({ code: 'BAD_REQUEST' });
const origin = originFromBits(0x1234_5678_9abcn);
const placeIn = (store: string, arrival: number, ordinal = 0, isBehind = false) => ({
  store: storeTag(store),
  arrival,
  ordinal,
  isBehind,
});
const CURSOR: Cursor = {
  counter: 123_456,
  places: [placeIn('A', 9000), placeIn('B', 9100, 3), placeIn('C', 8000, 0, true)],
  timeMs: NOW_MS,
  trimmedTo: 0,
  purgedTo: 0,
};
const textOf = (cursor: Cursor, sinceMs?: number) => cursorFormatter('p', sinceMs)(cursor);

test.each<[string, Cursor, number?]>([
  ['three replicas', CURSOR],
  ['between two records of one counter', { ...CURSOR, origin }],
  ['a tail from a time', { ...CURSOR, trimmedTo: 2 ** 40, purgedTo: 77 }, NOW_MS - 1],
  ['the start', atTime(0)],
  ['the end', AT_END],
])('cursor: its text gives it back, and is safe in a URL (%s)', (_, cursor, sinceMs) => {
  const text = textOf(cursor, sinceMs);
  expect(parseCursor('p', text)).toEqual({ from: cursor, sinceMs });
  expect(encodeURIComponent(text)).toBe(text);
});

test('cursor: with three replicas, its text has under 60 characters', () => {
  expect(textOf(CURSOR).length).toBeLessThan(60);
});

test('cursor: one formatter notices each change', () => {
  const format = cursorFormatter('p');
  for (const cursor of [atTime(1), atTime(2), CURSOR, { ...CURSOR, counter: 7 }, { ...CURSOR, timeMs: 1 }])
    expect(format(cursor)).toBe(textOf(cursor));
});

test('cursor: one that is cut short, or is of another partition, is refused', () => {
  for (const text of [textOf(CURSOR), textOf({ ...CURSOR, origin })]) {
    expect(() => parseCursor('q', text)).toThrow(REFUSED);
    for (let length = 0; length < text.length; length++)
      if (text.slice(0, length) !== formatVersion({ counter: CURSOR.counter, origin }))
        expect(() => parseCursor('p', text.slice(0, length)), `${length} characters`).toThrow(REFUSED);
  }
});

test('cursor: a version has no place and no time, and counts every trim above it as a gap', () => {
  const from = { counter: 5, origin, places: [], trimmedTo: 0, purgedTo: 0 };
  expect(parseCursor('p', formatVersion(from))).toEqual({ from });
});

const at = (node: string, arrival: number) => ({ node, storeId: node.toUpperCase(), arrival, ordinal: 1 });
const FIRST_FORM = { ...at('a', 4), lowWater: 10, others: [at('b', 3)] };
const PLACES = [{ store: storeTag('A'), arrival: 4, ordinal: 1 }, placeIn('B', 3, 1, true)];

test('cursor: an object of ff76e69 keeps its places, time and watermarks', () => {
  const marks = { trimmedTo: 2, purgedTo: 3, delivered: [{ origin: 'a', from: 11, to: 14 }] };
  const old = { ...FIRST_FORM, ...marks, partition: 'p', seenTo: 12, lowWaterMs: NOW_MS, sinceMs: 5 };
  expect(parseCursor('p', old)).toEqual({
    from: { counter: 12, places: PLACES, timeMs: NOW_MS, ...marks },
    sinceMs: 5,
  });
});

test('cursor: an object of the first releases goes back to the start in an unknown store', () => {
  expect(parseCursor('p', FIRST_FORM)).toEqual({ from: { ...atTime(0), places: PLACES } });
});

test('cursor: an invalid object, or that of another partition, is refused', () => {
  const changes = [
    { lowWater: -0.5 },
    { arrival: Number.NaN },
    { seenTo: '1' },
    { others: [null] },
    { delivered: [null] },
    { partition: 'q' },
  ];
  for (const wrong of [null, 7, '{}', ...changes.map((change) => ({ ...FIRST_FORM, ...change }))])
    expect(() => parseCursor('p', wrong)).toThrow(REFUSED);
});
