/** A worker thread that runs the seeds it is sent, one at a time, and posts each result. */
import { parentPort, workerData } from 'node:worker_threads';
import { runSeed } from './run.js';
import type { Simulation } from './scenario.js';

const simulation = workerData as Simulation;

parentPort?.on('message', async (seed: number) => {
  const { trace: _, ...result } = await runSeed(seed, { simulation });
  parentPort?.postMessage(result);
});
