// The schedule of background comparisons: when a digest mismatch leads to a repair job, and how many partitions one
// round compares.
import { expect, test } from 'vitest';
import {
  type ReplicaVerdict,
  UnverifiedPartitions,
  VERIFIED_MAX,
} from '../../src/repair/anti-entropy/unverified-partitions.ts';

/** The rounds in which a repair is asked for. */
function repairs(rounds: number, verdictOf: (round: number) => ReplicaVerdict): number[] {
  const unverified = new UnverifiedPartitions();
  return Array.from({ length: rounds }, (_, i) => i + 1).filter((round) => {
    unverified.advance(['p'], round);
    return unverified.judge('p', [{ is: 'equal' }, verdictOf(round)], round);
  });
}

test('unverified: a persistent difference is repaired, with a bounded backoff', () => {
  expect(repairs(400, () => ({ is: 'different' }))).toEqual([3, 7, 15, 31, 63, 127, 247, 367]);
  expect(repairs(7, () => ({ is: 'other watermarks', lower: '1 0' }))).toEqual([6]);
});

test('unverified: in-flight writes, in-flight trims and missing responses do not trigger a repair', () => {
  for (const is of ['equal', 'lagging'] as const)
    expect(repairs(50, (round) => ({ is: round % 3 === 0 ? is : 'different' }))).toEqual([]);
  expect(repairs(50, (round) => ({ is: 'other watermarks', lower: `${round >> 2} 0` }))).toEqual([]);
  expect(repairs(50, () => ({ is: 'unknown' }))).toEqual([]);
});

test('unverified: a round is bounded, and no partition is starved', () => {
  const unverified = new UnverifiedPartitions();
  const names = Array.from({ length: 2 * VERIFIED_MAX }, (_, i) => `p${i}`);
  const compared = new Set<string>();
  for (let round = 1; round <= 6; round++) {
    unverified.advance(names, round);
    const { fresh, suspects } = unverified.due(() => true);
    expect(fresh.length + 2 * suspects.length).toBeLessThanOrEqual(VERIFIED_MAX);
    for (const name of [...fresh, ...suspects]) {
      compared.add(name);
      unverified.judge(name, [{ is: 'different' }], round);
    }
  }
  expect([compared.size, unverified.oldestMs]).toEqual([names.length, 1]);
});
