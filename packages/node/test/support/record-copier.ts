// A RecordCopier without a cluster, and a runtime that follows Vitest's fake timers.
import type { Store } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { RecordCopier } from '../../src/repair/copying/record-copier.ts';

/** The RecordCopier of a node without a cluster. */
export function copierOf(store: Store, runtime: Runtime = systemRuntime): RecordCopier {
  const peers = {
    view: { epoch: 0, expect() {} },
    fitness: { latencyTo: () => 0 },
    nodeIds: [],
  };
  return new RecordCopier({ runtime, store, peers, bytesPerSecondMax: 0, isClosed: () => false });
}

/** Follows vitest's fake timers. */
export const fakedRuntime: Runtime = {
  ...systemRuntime,
  now: () => Date.now(),
  pause: (delayMs) => new Promise((resolve) => setTimeout(resolve, delayMs)),
  setTimeout: (callback, delayMs) => setTimeout(callback, delayMs),
  // The callbacks of the tested code do nothing when they come late.
  clearTimeout() {},
  nextIteration: async () => {},
};
