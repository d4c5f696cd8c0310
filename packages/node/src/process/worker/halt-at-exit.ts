/**
 * Halts worker threads at a safe point when the process exits. Node.js terminates threads wherever they are, and if
 * that is inside a call to LMDB, the addon aborts the process. So each thread is first asked to stop between two tasks.
 */

import { systemRuntime } from '@mendlog/transport/system-runtime';

/** The longest that an exit waits for busy threads to halt. */
const WAIT_MS_MAX = 2000;
const HALTED = 1;

const requests = new Set<(state: Int32Array) => void>();

function haltAll(): void {
  const endMs = systemRuntime.now() + WAIT_MS_MAX;
  for (const request of requests) {
    const state = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    request(state);
    Atomics.wait(state, 0, 0, endMs - systemRuntime.now());
  }
}

/**
 * Registers a thread to be halted at exit. `request` must make the thread call halt(). Returns a function to call when
 * the thread has ended.
 */
export function haltAtExit(request: (state: Int32Array) => void): () => void {
  if (requests.size === 0) process.on('exit', haltAll);
  requests.add(request);
  return () => {
    requests.delete(request);
    if (requests.size === 0) process.off('exit', haltAll);
  };
}

/** Called in the worker thread: signals that it has halted, and blocks until it is terminated. */
export function halt(state: Int32Array): void {
  Atomics.store(state, 0, HALTED);
  Atomics.notify(state, 0);
  Atomics.wait(state, 0, HALTED);
}
