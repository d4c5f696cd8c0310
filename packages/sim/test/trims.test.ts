// Trims and drops: removed records do not count as lost and must not reappear. Later records must survive.
import { describe, expect, test } from 'vitest';
import { checkExactlyOnce } from '../src/checkers/appends.ts';
import { checkTrimmed } from '../src/checkers/trims.ts';
import { finalOf, madeHistory, trimOf } from './made-operations.ts';

describe('exactly-once append over trims', () => {
  test.each([
    ['at the trim', trimOf({ to: 5 }), 0],
    ['above the trim', trimOf({ to: 4 }), 1],
    ['at a trim of unknown outcome', trimOf({ to: 5, outcome: 'unknown' }), 0],
    ['at a trim that failed', trimOf({ to: 5, outcome: 'fail' }), 1],
    ['at a trim of another partition', trimOf({ to: 5, partition: 'p2' }), 1],
    ['before the end of a drop of unknown outcome', trimOf({ outcome: 'unknown', end: 30 }), 0],
    ['before such a drop, which never ended', trimOf({ outcome: 'unknown', end: null }), 0],
    ['after the end of a drop of unknown outcome', trimOf({ outcome: 'unknown', end: 29 }), 1],
  ])(
    'exactly-once append: a missing append is allowed only if a trim or drop explains it (%s)',
    (_, trim, violationCount) => {
      const history = madeHistory('append a 30..31 @5', trim, finalOf());
      expect(checkExactlyOnce(history)).toMatchObject({ checked: 1, violationCount });
    },
  );

  test('exactly-once append: a trimmed append must not appear at another version', () => {
    const history = madeHistory('append a 0..1 @5', trimOf({ to: 5 }), finalOf('a@7'));
    expect(checkExactlyOnce(history).violations[0]?.message).toMatch(/^an acknowledged append moved to 7-/);
  });
});

describe('trimmed records never return', () => {
  test.each([
    ['above the trim', trimOf({ to: 4 }), 0],
    ['at the trim', trimOf({ to: 5 }), 1],
    ['at a trim of unknown outcome', trimOf({ to: 5, outcome: 'unknown' }), 0],
  ])(
    'trimmed records never return: the final read is checked against the trim watermark (%s)',
    (_, trim, violationCount) => {
      const history = madeHistory('append a 0..1 @5', trim, finalOf('a@5'));
      expect(checkTrimmed(history)).toMatchObject({ invariant: 'I5', checked: 1, violationCount });
    },
  );

  test('trimmed records never return: a partition without a final read is unchecked', () => {
    expect(checkTrimmed(madeHistory(trimOf({ to: 5 })))).toMatchObject({ checked: 0, unchecked: 1 });
  });
});
