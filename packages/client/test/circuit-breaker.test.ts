// When a node is asked that has failed again and again.

import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { CircuitBreaker } from '../src/circuit-breaker.js';

const fault = new MendlogError('UNAVAILABLE', 'cut off');

test('circuit breaker: opens after five faults in a row, tries one request out, and closes when that succeeds', () => {
  const told: string[] = [];
  const breaker = new CircuitBreaker(systemRuntime, (state) => told.push(state));
  for (let i = 0; i < 4; i++) breaker.failed(fault, 0);
  breaker.succeeded();
  for (let i = 0; i < 4; i++) breaker.failed(fault, 0);
  expect([breaker.lets(0), told]).toEqual([true, []]);
  breaker.failed(fault, 0);
  expect([breaker.lets(499), told]).toEqual([false, ['open']]);
  expect([breaker.lets(1000), breaker.lets(1000), told]).toEqual([true, false, ['open', 'half-open']]);
  breaker.failed(fault, 1000);
  // The pause is longer than the one before.
  expect([breaker.lets(1999), breaker.lets(3000)]).toEqual([false, true]);
  breaker.succeeded();
  expect([breaker.lets(3000), breaker.lets(3000), told.at(-1)]).toEqual([true, true, 'closed']);
});

test('circuit breaker: what is the fault of the request, or of too many of them, counts for nothing', () => {
  const breaker = new CircuitBreaker(systemRuntime, () => {});
  for (const code of ['NOT_FOUND', 'TOO_LARGE', 'OVERLOADED', 'TRIMMED', 'FORBIDDEN'] as const)
    for (let i = 0; i < 10; i++) breaker.failed(new MendlogError(code, 'no'), 0);
  expect(breaker.lets(0)).toBe(true);
});

test('circuit breaker: a refusal shows that a node works, and a timeout shows nothing', () => {
  const breaker = new CircuitBreaker(systemRuntime, () => {});
  for (let i = 0; i < 5; i++) breaker.failed(fault, 0);
  breaker.failed(new MendlogError('WRITE_TIMEOUT', 'late'), 0);
  expect(breaker.lets(0)).toBe(false);
  expect(breaker.lets(2000)).toBe(true);
  breaker.failed(new MendlogError('NOT_FOUND', 'no'), 2000);
  expect([breaker.lets(2000), breaker.lets(2000)]).toEqual([true, true]);
});
