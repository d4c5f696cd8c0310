/**
 * The timers and the monotonic clock as they were when this module was loaded. A test of an app that fakes the global
 * ones, so as to wait for nothing, would else stop connections and queues that it knows nothing of.
 */

import { randomBytes, randomUUID } from 'node:crypto';
import promised from 'node:timers/promises';
import type { Runtime } from './runtime.js';

/** The longest delay that a timer takes: with a longer one it would fire at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = globalThis;
const { queueMicrotask, performance } = globalThis;
const { setTimeout: wait, setImmediate: nextIteration } = promised;
const now = performance.now.bind(performance);

export const systemRuntime: Runtime = {
  now,
  wallMs: () => Date.now(),
  setTimeout: (callback, delayMs) => setTimeout(callback, Math.min(delayMs, DELAY_MS_MAX)),
  clearTimeout: (timer: NodeJS.Timeout | undefined) => clearTimeout(timer),
  setInterval: (callback, delayMs) => setInterval(callback, delayMs),
  clearInterval: (timer: NodeJS.Timeout | undefined) => clearInterval(timer),
  setImmediate: (callback) => setImmediate(callback),
  queueMicrotask: (callback) => queueMicrotask(callback),
  nextIteration: () => nextIteration(),
  pause: (delayMs, signal) => wait(delayMs, undefined, signal && { signal }).catch(() => {}),
  random: () => Math.random(),
  randomBytes,
  randomUUID,
};

/** For libraries that take the global `setImmediate` of the moment: while this runs, and what it calls later, that is the real one. */
export function withRealImmediates<T>(run: () => T): T {
  const { setImmediate: ofTheMoment, clearImmediate: itsEnd } = globalThis;
  if (ofTheMoment === setImmediate) return run();
  const real = (callback: () => void) => setImmediate(() => withRealImmediates(callback));
  Object.assign(globalThis, { setImmediate: real, clearImmediate });
  try {
    return run();
  } finally {
    Object.assign(globalThis, { setImmediate: ofTheMoment, clearImmediate: itsEnd });
  }
}
