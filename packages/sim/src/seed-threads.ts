/** Runs seeds on several threads. Each run stays on one thread, so its result does not depend on their number. */
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import type { RunResult } from './run.js';
import type { Simulation } from './scenario.js';

/** A result without its trace. */
export type SeedResult = Omit<RunResult, 'trace'>;

/** Gives each thread a large young generation, so that most of what a run allocates is collected there. */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };

/**
 * Flags that speed up runs on V8 11. Other versions have other flags. A run spreads its time over a thousand functions,
 * and by default V8 spends a third of the CPU time on optimizing them. Every core is busy with seeds, so V8's
 * background threads gain nothing either.
 */
const V8_11_FLAGS = [
  '--interrupt-budget=150000',
  '--max-inlined-bytecode-size=150',
  '--max-inlined-bytecode-size-cumulative=300',
  '--no-concurrent-recompilation',
  '--no-parallel-scavenge',
  '--no-allocation-site-pretenuring',
  '--no-flush-bytecode',
  '--initial-old-space-size=256',
  '--min-semi-space-size=64',
];

/** Calls back with each result, in the order in which runs end. Rejects if a thread throws. */
export async function runOnThreads(
  seeds: Iterable<number>,
  { threads, simulation }: { readonly threads: number; readonly simulation: Simulation },
  each: (result: SeedResult) => void,
): Promise<void> {
  if (process.versions.v8.startsWith('11.')) setFlagsFromString(V8_11_FLAGS.join(' '));
  const left = seeds[Symbol.iterator]();
  const runAll = async () => {
    // This path leads to `dist` even from `src`, because a worker thread cannot load TypeScript.
    const worker = new Worker(new URL('../dist/seed-thread.js', import.meta.url), {
      workerData: simulation,
      resourceLimits,
    });
    try {
      for (let next = left.next(); next.done !== true; next = left.next()) {
        each(await resultOf(worker, next.value));
      }
    } finally {
      await worker.terminate();
    }
  };
  await Promise.all(Array.from({ length: threads }, runAll));
}

function resultOf(worker: Worker, seed: number): Promise<SeedResult> {
  return new Promise((resolve, reject) => {
    const done = (result: SeedResult) => {
      worker.off('error', reject);
      resolve(result);
    };
    worker.once('message', done);
    worker.once('error', reject);
    worker.postMessage(seed);
  });
}
