// Checks appends against the final read: exactly once at the acknowledged version, and in session order.
import { describe, expect, test } from 'vitest';
import { checkExactlyOnce, checkSessionOrder } from '../src/checkers/appends.ts';
import { finalOf, madeHistory, operationOf } from './made-operations.ts';

describe('exactly-once append', () => {
  test('exactly-once append: acknowledged appends appear once, those of unknown outcome at most once, and failed ones never', () => {
    const history = madeHistory(
      'append a 0..1 @1',
      'append? b 2..3',
      'append? c 2..',
      'append! d 2..3',
      'put e 0..1 @9',
      finalOf('a@1', 'c@2'),
    );
    expect(checkExactlyOnce(history)).toMatchObject({
      invariant: 'I9',
      checked: 4,
      unchecked: 0,
      violationCount: 0,
    });
  });

  test.each([
    [
      'a lost one',
      ['append a 0..1 @1'],
      [],
      'an acknowledged append is lost: client 100: append "a" at 1-0000000000001, ok, from 0 to 1',
    ],
    [
      'one that appears twice',
      ['append a 0..1 @1'],
      ['a@1', 'a@2'],
      /^an append appears 2 times, at 1-0{12}1, 2-0{12}1: /,
    ],
    [
      'one that appears at another version',
      ['append a 0..1 @1'],
      ['a@2'],
      /^an acknowledged append moved to 2-0{12}1: /,
    ],
    ['an unknown one that appears twice', ['append? a 0..1'], ['a@1', 'a@2'], /^an append appears 2 times/],
    [
      'one that is listed twice at one version',
      ['append? a 0..1'],
      ['a@1', 'a@1'],
      /^an append appears 2 times/,
    ],
    ['a failed one that appears', ['append! a 0..1'], ['a@1'], /^a failed append appears at 1-0{12}1: /],
    ['a record that was never appended', [], ['a@1'], '"a", at 1-0000000000001, was never appended'],
    ['a put among the appended', ['put a 0..1 @1'], ['a@1'], /was never appended$/],
  ])('exactly-once append: %s is a violation', (_, lines, records, message) => {
    const { violationCount, violations } = checkExactlyOnce(madeHistory(...lines, finalOf(...records)));
    expect(violationCount).toBe(1);
    expect(violations[0]?.message).toEqual(
      typeof message === 'string' ? message : expect.stringMatching(message),
    );
  });

  test('exactly-once append: a partition without a final read is unchecked', () => {
    const elsewhere = { ...operationOf('append b 0..1 @1'), partition: 'p2' };
    expect(checkExactlyOnce(madeHistory('append a 0..1 @1', elsewhere, finalOf('a@1')))).toMatchObject({
      checked: 1,
      unchecked: 1,
      violationCount: 0,
    });
  });

  test('exactly-once append: a record in the wrong partition is a violation', () => {
    const elsewhere = { ...operationOf('append a 0..1 @1'), partition: 'p2' };
    expect(checkExactlyOnce(madeHistory(elsewhere, finalOf('a@1'))).violationCount).toBe(1);
  });
});

describe('session order', () => {
  test('session order: pipelined appends and those of other clients are unconstrained', () => {
    const history = madeHistory(
      'append a 0..5 @2 #1',
      'append b 4..6 @1 #1',
      'append c 7..8 @3 #1',
      'append d 9..10 @1 #2',
    );
    expect(checkSessionOrder(history)).toMatchObject({ invariant: 'I10', checked: 4, violationCount: 0 });
  });

  test('session order: sequential appends stored in reverse order are a violation', () => {
    const history = madeHistory('append a 0..1 @2 #1', 'append b 2..3 @1 #1');
    expect(checkSessionOrder(history).violations[0]?.operations.map(({ value }) => value)).toEqual([
      'a',
      'b',
    ]);
  });

  test('session order: an append of unknown outcome must follow previously acknowledged appends', () => {
    const history = madeHistory('append a 0..1 @2 #1', 'append? b 2..3 #1', finalOf('b@1', 'a@2'));
    expect(checkSessionOrder(history).violationCount).toBe(1);
    const late = madeHistory('append? a 0..1 #1', 'append b 2..3 @1 #1', finalOf('b@1', 'a@2'));
    expect(checkSessionOrder(late).violationCount).toBe(0);
  });

  test('session order: a final read that is not in the order of versions is a violation', () => {
    const history = madeHistory('append a 0..9 @1', 'append b 0..9 @2', finalOf('b@2', 'a@1'));
    expect(checkSessionOrder(history).violations[0]?.message).toBe(
      'the final read has 2-0000000000001 before 1-0000000000001',
    );
  });
});
