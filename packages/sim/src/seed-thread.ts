/** A worker thread that runs the seeds it is sent, one at a time, and posts each result. */
import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import type { RunOptions } from './run.ts';

if (workerData.plantsBugs) registerHooks(await import('./mutations/load-hook.ts'));
// Production code must not be loaded before the hook is registered.
const { runSeed } = await import('./run.ts');

parentPort?.on('message', async ([seed, options]: [number, RunOptions]) =>
  parentPort?.postMessage(await runSeed(seed, options)),
);
