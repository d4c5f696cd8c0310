// The signal of an abandoned call, whether it is accessed before or afterwards.
import { expect, test } from 'vitest';
import { Abandonment } from '../src/abandonment.js';

test('abandonment: the signal aborts with the reason (accessed before)', () => {
  const abandonment = new Abandonment();
  const { signal } = abandonment;
  expect([abandonment.isAbandoned, signal.aborted]).toEqual([false, false]);
  abandonment.abandon(new Error('gone'));
  abandonment.abandon(new Error('gone again'));
  expect(abandonment.isAbandoned).toBe(true);
  expect(abandonment.signal).toBe(signal);
  expect(signal.reason).toEqual(new Error('gone'));
});

test('abandonment: the signal aborts with the reason (accessed afterwards)', () => {
  const abandonment = new Abandonment();
  abandonment.abandon(new Error('gone'));
  expect(abandonment.isAbandoned).toBe(true);
  expect(abandonment.signal.aborted).toBe(true);
  expect(abandonment.signal.reason).toEqual(new Error('gone'));
});
