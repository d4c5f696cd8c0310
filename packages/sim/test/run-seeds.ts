import { availableParallelism } from 'node:os';
import { expect } from 'vitest';
import type { Simulation } from '../src/scenario.js';
import { runOnThreads } from '../src/seed-threads.js';

/** With fewer, warming up another thread costs more than it saves. */
const SEEDS_PER_THREAD_MIN = 200;

/** Expects the seeds to be clean, and returns how often things happened in an average run. */
export async function runSeeds(simulation: Simulation, usualSeeds: number) {
  const seeds = Number(process.env.MENDLOG_SIM_SEEDS ?? usualSeeds);
  const first = Number(process.env.MENDLOG_SIM_FIRST_SEED ?? 1);
  const totals = new Map<string, number>();
  const all = Array.from({ length: seeds }, (_, i) => first + i);
  const threads = Math.min(availableParallelism(), Math.ceil(seeds / SEEDS_PER_THREAD_MIN));
  await runOnThreads(all, { threads, simulation }, ({ seed, violations, counts }) => {
    const replay = `npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1`;
    expect(violations, replay).toEqual([]);
    for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count);
  });
  return (...names: string[]) => names.reduce((sum, name) => sum + (totals.get(name) ?? 0), 0) / seeds;
}
