// When requests are sent to a node that fails repeatedly.

import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { CircuitBreaker } from '../src/connections/circuit-breaker.ts';

const fault = new MendlogError('UNAVAILABLE', 'cut off');

test('circuit breaker: opens after five faults in a row, allows one trial request, and closes if it succeeds', () => {
  const states: string[] = [];
  const breaker = new CircuitBreaker(systemRuntime, (state) => states.push(state));
  for (let i = 0; i < 4; i++) breaker.failed(fault, 0);
  breaker.succeeded();
  for (let i = 0; i < 4; i++) breaker.failed(fault, 0);
  expect([breaker.allows(0), states]).toEqual([true, []]);
  breaker.failed(fault, 0);
  expect([breaker.allows(499), states]).toEqual([false, ['open']]);
  expect([breaker.allows(1000), breaker.allows(1000), states]).toEqual([true, false, ['open', 'half-open']]);
  breaker.failed(fault, 1000);
  // The pause is longer than the one before.
  expect([breaker.allows(1999), breaker.allows(3000)]).toEqual([false, true]);
  breaker.succeeded();
  expect([breaker.allows(3000), breaker.allows(3000), states.at(-1)]).toEqual([true, true, 'closed']);
});

test('circuit breaker: errors caused by the request or by overload do not count', () => {
  const breaker = new CircuitBreaker(systemRuntime, () => {});
  for (const code of ['NOT_FOUND', 'TOO_LARGE', 'OVERLOADED', 'TRIMMED', 'FORBIDDEN'] as const)
    for (let i = 0; i < 10; i++) breaker.failed(new MendlogError(code, 'no'), 0);
  expect(breaker.allows(0)).toBe(true);
});

test('circuit breaker: a rejection shows that a node works, and a timeout is inconclusive', () => {
  const breaker = new CircuitBreaker(systemRuntime, () => {});
  for (let i = 0; i < 5; i++) breaker.failed(fault, 0);
  breaker.failed(new MendlogError('WRITE_TIMEOUT', 'late'), 0);
  expect(breaker.allows(0)).toBe(false);
  expect(breaker.allows(2000)).toBe(true);
  breaker.failed(new MendlogError('NOT_FOUND', 'no'), 2000);
  expect([breaker.allows(2000), breaker.allows(2000)]).toEqual([true, true]);
});
