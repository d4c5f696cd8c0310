/** Runs seeds on several threads. Each run stays on one thread, so its result does not depend on their number. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { RunOptions, RunResult } from './run.ts';

/** Gives each thread a large young generation, so that most of what a run allocates is collected there. */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };
/** Node.js calls stripTypeScriptTypes(), which the planting of bugs uses, experimental. */
const execArgv = ['--disable-warning=ExperimentalWarning'];

export class SeedThread {
  readonly #worker: Worker;

  constructor(plantsBugs: boolean) {
    const script = new URL('./seed-thread.ts', import.meta.url);
    this.#worker = new Worker(script, { workerData: { plantsBugs }, resourceLimits, execArgv });
  }

  /** Runs one seed; the previous run must have ended. Rejects if the thread throws. */
  async run(seed: number, options: RunOptions): Promise<RunResult> {
    this.#worker.postMessage([seed, options]);
    return (await once(this.#worker, 'message'))[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}

/** Calls back with each result, in the order in which runs end. Rejects if a thread throws. */
export async function runOnThreads(
  seeds: Iterable<number>,
  { threads, ...options }: RunOptions & { readonly threads: number },
  each: (result: RunResult) => void,
): Promise<void> {
  const left = seeds[Symbol.iterator]();
  const runAll = async (): Promise<void> => {
    await using thread = new SeedThread(options.bug !== undefined);
    for (let next = left.next(); next.done !== true; next = left.next())
      each(await thread.run(next.value, options));
  };
  await Promise.all(Array.from({ length: threads }, runAll));
}
