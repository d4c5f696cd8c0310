// The bounds on what a search keeps in memory.
import { expect, test } from 'vitest';
import { LIMITS } from '../src/limits.js';
import { ALL_TIME } from '../src/search/collector.js';
import { EventTimeCache } from '../src/search/event-time-cache.js';
import { GroupCounts } from '../src/search/group-counts.js';

test('event time cache: the least recently used entry is evicted', () => {
  const cache = new EventTimeCache(2);
  const [a, b, c] = [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)];
  cache.set(a, ALL_TIME);
  cache.set(b, ALL_TIME);
  cache.get(a);
  cache.set(c, ALL_TIME);
  expect([a, b, c].map((digest) => cache.get(digest))).toEqual([ALL_TIME, undefined, ALL_TIME]);
});

test('group counts: long values are refused, even in few groups', () => {
  const counts = new GroupCounts({ kind: 'count', window: ALL_TIME, by: 'stack' });
  const add = (letter: string) => {
    const value = letter.repeat(LIMITS.searchGroupCharactersMax / 2);
    counts.merge({ kind: 'count', groups: [{ value, count: 1 }], times: ALL_TIME });
  };
  for (const letter of 'abab') add(letter);
  expect(() => add('c')).toThrow(/characters of field values.*fewer values than stack/);
});
