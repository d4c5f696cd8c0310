import { expect, test } from 'vitest';
import { CONSISTENCY_LEVELS } from '../../src/ports/stored/catalog.ts';
import {
  acknowledgementsNeeded,
  majorityOf,
  responsesNeeded,
  WRITE_LEVELS,
} from '../../src/quorum/consistency-levels.ts';
import { checkPartitionName } from '../../src/record/partition-name.ts';

test('consistency: each level maps to its required number of responses, or to BAD_REQUEST (n=1 to 5)', () => {
  const needed = (n: number) =>
    CONSISTENCY_LEVELS.map((level) => {
      try {
        return responsesNeeded(level, n);
      } catch (error) {
        expect(error).toMatchObject({ code: 'TOO_FEW_NODES' });
        return 'refused';
      }
    });
  expect(CONSISTENCY_LEVELS).toEqual(['ONE', 'TWO', 'THREE', 'QUORUM', 'ALL']);
  expect(needed(1)).toEqual([1, 'refused', 'refused', 1, 1]);
  expect(needed(2)).toEqual([1, 2, 'refused', 2, 2]);
  expect(needed(3)).toEqual([1, 2, 3, 2, 3]);
  expect(needed(4)).toEqual([1, 2, 3, 3, 4]);
  expect(needed(5)).toEqual([1, 2, 3, 3, 5]);
});

test('consistency: ANY is for writes only, and needs one acknowledgement (n=1 to 5)', () => {
  for (let n = 1; n <= 5; n++) {
    expect(acknowledgementsNeeded('ANY', n)).toBe(1);
    expect(() => responsesNeeded('ANY', n)).toThrow(expect.objectContaining({ code: 'BAD_REQUEST' }));
  }
  expect([...WRITE_LEVELS]).toEqual(['ANY', ...CONSISTENCY_LEVELS]);
});

test('consistency: two majorities share a replica (n=1 to 100)', () => {
  for (let n = 1; n <= 100; n++) {
    expect(2 * majorityOf(n)).toBeGreaterThan(n);
    expect(majorityOf(n)).toBeLessThanOrEqual(n);
  }
});

test('partition name: must be 1 to 200 allowed characters, and anything else is BAD_REQUEST', () => {
  for (const name of ['a', 'A-Z_a.z-09', '...', '.x', 'x'.repeat(200)]) checkPartitionName(name);
  for (const name of ['', '.', '..', 'x'.repeat(201), 'a/b', 'a b', 'ä', 'a\n', 'a\0', '%41', 'a:b']) {
    expect(() => checkPartitionName(name)).toThrow(expect.objectContaining({ code: 'BAD_REQUEST' }));
  }
});
