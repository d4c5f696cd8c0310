/**
 * Captures the timers and the monotonic clock at module load. Otherwise an application's tests that use fake
 * timers would stall the client's connections and queues.
 */

import { randomBytes, randomUUID } from 'node:crypto';
import promised from 'node:timers/promises';
import type { Runtime } from './runtime.ts';

/** The longest delay that `setTimeout` supports. A longer one would fire immediately. */
const DELAY_MS_MAX = 2 ** 31 - 1;

const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = globalThis;
const { queueMicrotask, performance } = globalThis;
const { setTimeout: wait, setImmediate: nextIteration } = promised;
const now = performance.now.bind(performance);

/** A delay until a deadline is negative once that has passed. Node.js warns of such a delay. */
const supported = (delayMs: number): number => Math.max(0, Math.min(delayMs, DELAY_MS_MAX));

export const systemRuntime: Runtime = {
  now,
  wallMs: () => Date.now(),
  setTimeout: (callback, delayMs) => setTimeout(callback, supported(delayMs)),
  clearTimeout: (timer: NodeJS.Timeout | undefined) => clearTimeout(timer),
  setInterval: (callback, delayMs) => setInterval(callback, supported(delayMs)),
  clearInterval: (timer: NodeJS.Timeout | undefined) => clearInterval(timer),
  setImmediate: (callback) => setImmediate(callback),
  queueMicrotask: (callback) => queueMicrotask(callback),
  nextIteration: () => nextIteration(),
  pause: (delayMs, signal) => wait(supported(delayMs), undefined, signal && { signal }).catch(() => {}),
  random: () => Math.random(),
  randomBytes,
  randomUUID,
};

/** Runs a function and its immediates with the real global `setImmediate`, for libraries that use it. */
export function withRealImmediates<T>(run: () => T): T {
  const { setImmediate: currentSet, clearImmediate: currentClear } = globalThis;
  if (currentSet === setImmediate) return run();
  const real = (callback: () => void) => setImmediate(() => withRealImmediates(callback));
  Object.assign(globalThis, { setImmediate: real, clearImmediate });
  try {
    return run();
  } finally {
    Object.assign(globalThis, { setImmediate: currentSet, clearImmediate: currentClear });
  }
}
