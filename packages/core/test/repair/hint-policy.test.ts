import { expect, test } from 'vitest';
import type { HintState } from '../../src/ports/stored/repair.ts';
import { decideHint, HINT_POLICY_DEFAULT, hintAfterFailure } from '../../src/repair/hints/hint-policy.ts';

const policy = { expiryMs: 10_000, attemptsMax: 3, backoffMs: 100, backoffMaxMs: 250 };
const fresh: HintState = { createdAtMs: 1_000, attempts: 0, nextAttemptAtMs: 0 };

test('hint policy: a fresh hint is replayed', () => {
  expect(decideHint(fresh, 1_000, policy)).toBe('replay');
});

test('hint policy: a hint expires at its maximum age, regardless of its attempts', () => {
  expect(decideHint(fresh, 10_999, policy)).toBe('replay');
  expect(decideHint(fresh, 11_000, policy)).toBe('expired');
  expect(decideHint({ ...fresh, attempts: 3, nextAttemptAtMs: 99_999 }, 11_000, policy)).toBe('expired');
});

test('hint policy: a hint is not replayed before its next attempt is due', () => {
  const hint = { ...fresh, attempts: 1, nextAttemptAtMs: 2_000 };
  expect(decideHint(hint, 1_999, policy)).toBe('wait');
  expect(decideHint(hint, 2_000, policy)).toBe('replay');
});

test('hint policy: setting the clock back delays a hint by at most the maximum backoff', () => {
  const hint = { ...fresh, attempts: 1, nextAttemptAtMs: 9_000 };
  expect(decideHint(hint, 9_000 - policy.backoffMaxMs, policy)).toBe('wait');
  expect(decideHint(hint, 9_000 - policy.backoffMaxMs - 1, policy)).toBe('replay');
});

test('hint policy: a hint fails immediately after its last attempt', () => {
  expect(decideHint({ ...fresh, attempts: 3, nextAttemptAtMs: 5_000 }, 2_000, policy)).toBe('failed');
});

test('hint policy: the backoff doubles up to its maximum, and half of it is random (jitter=0, 1)', () => {
  const waits = [0, 1].map((jitter) => {
    let hint = fresh;
    return [1, 2, 3, 4].map((attempt) => {
      hint = hintAfterFailure(hint, 2_000, jitter, policy);
      expect(hint).toMatchObject({ createdAtMs: 1_000, attempts: attempt });
      return hint.nextAttemptAtMs - 2_000;
    });
  });
  expect(waits).toEqual([
    [50, 100, 125, 125],
    [100, 200, 250, 250],
  ]);
});

test('hint policy: defaults to three attempts within three hours', () => {
  expect(HINT_POLICY_DEFAULT).toMatchObject({ attemptsMax: 3, expiryMs: 10_800_000 });
});
