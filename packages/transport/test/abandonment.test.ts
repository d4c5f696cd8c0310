// The abort signal of a call that its caller has abandoned, whether the handler first accesses it before or after
// that.
import { expect, test } from 'vitest';
import { Abandonment } from '../src/abandonment.ts';

test('abandonment: the signal aborts with the reason (accessed before)', () => {
  const abandonment = new Abandonment();
  const { signal } = abandonment;
  expect([abandonment.aborted, signal.aborted]).toEqual([false, false]);
  abandonment.abandon(new Error('gone'));
  abandonment.abandon(new Error('gone again'));
  expect(abandonment.aborted).toBe(true);
  expect(abandonment.signal).toBe(signal);
  expect(signal.reason).toEqual(new Error('gone'));
});

test('abandonment: the signal aborts with the reason (accessed afterwards)', () => {
  const abandonment = new Abandonment();
  abandonment.abandon(new Error('gone'));
  expect(abandonment.aborted).toBe(true);
  expect(abandonment.signal.aborted).toBe(true);
  expect(abandonment.signal.reason).toEqual(new Error('gone'));
});

test('abandonment: listeners are called once, unless they were removed', () => {
  const abandonment = new Abandonment();
  const called: string[] = [];
  const removed = () => called.push('removed');
  abandonment.addEventListener('abort', removed);
  abandonment.addEventListener('abort', () => called.push(`kept: ${abandonment.reason?.message}`));
  abandonment.removeEventListener('abort', removed);
  abandonment.abandon(new Error('gone'));
  abandonment.abandon(new Error('gone again'));
  expect(called).toEqual(['kept: gone']);
});
