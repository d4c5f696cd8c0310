import { availableParallelism } from 'node:os';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { expect } from 'vitest';
import type { Simulation } from '../src/scenario.js';
import { runOnThreads } from '../src/seed-threads.js';

/** With fewer, warming up another thread costs more than it saves. */
const SEEDS_PER_THREAD_MIN = 200;

/** How often these events happened in an average run. */
type PerRun = (...names: string[]) => number;

/** Expects the seeds to be clean, and returns how often each event happened. */
async function runSeeds(simulation: Simulation, seeds: number[]) {
  const totals = new Map<string, number>();
  const threads = Math.min(availableParallelism(), Math.ceil(seeds.length / SEEDS_PER_THREAD_MIN));
  await runOnThreads(seeds, { threads, simulation }, ({ seed, violations, counts }) => {
    const replay = `npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1`;
    expect(violations, replay).toEqual([]);
    for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count);
  });
  return totals;
}

/**
 * Expects a sample of seeds to be clean, and to have exercised what `expectCoverage` asks for. Its limits were set for
 * the seeds from 1, and another sample can miss one by chance. Then those seeds decide. A violation fails at once.
 */
export async function sweep(
  simulation: Simulation,
  usualSeeds: number,
  expectCoverage: (perRun: PerRun) => void,
) {
  const perRun = await sample(simulation, SEED, scaled(usualSeeds));
  try {
    expectCoverage(perRun);
  } catch {
    expectCoverage(await sample(simulation, 1, usualSeeds));
  }
}

async function sample(simulation: Simulation, first: number, size: number): Promise<PerRun> {
  const totals = await runSeeds(
    simulation,
    Array.from({ length: size }, (_, i) => first + i),
  );
  return (...names) => names.reduce((sum, name) => sum + (totals.get(name) ?? 0), 0) / size;
}
