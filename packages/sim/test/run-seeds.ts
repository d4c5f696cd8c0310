import { availableParallelism } from 'node:os';
import { expect } from 'vitest';
import { SEED, scaled } from '../../../tests/support/seed.js';
import type { Simulation } from '../src/scenario.js';
import { runOnThreads } from '../src/seed-threads.js';

/** With fewer, warming up another thread costs more than it saves. */
const SEEDS_PER_THREAD_MIN = 200;
const SAMPLES_MAX = 5;

/** How often these events happened in an average run. */
type PerRun = (...names: string[]) => number;

/** Expects the seeds to be clean, and adds their events to `totals`. */
export async function runSeeds(simulation: Simulation, seeds: number[], totals = new Map<string, number>()) {
  const threads = Math.min(availableParallelism(), Math.ceil(seeds.length / SEEDS_PER_THREAD_MIN));
  await runOnThreads(seeds, { threads, simulation }, ({ seed, violations, counts }) => {
    const replay = `npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1`;
    expect(violations, replay).toEqual([]);
    for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count);
  });
}

/**
 * Expects a sample of seeds to be clean, and to have exercised what `expectCoverage` asks for. A sample can lack a
 * rare event by chance, so further ones are added before that fails. A violation fails at once.
 */
export async function sweep(
  simulation: Simulation,
  usualSeeds: number,
  expectCoverage: (perRun: PerRun) => void,
) {
  const [size, totals] = [scaled(usualSeeds), new Map<string, number>()];
  for (let samples = 1; ; samples++) {
    const first = SEED + (samples - 1) * size;
    await runSeeds(
      simulation,
      Array.from({ length: size }, (_, i) => first + i),
      totals,
    );
    try {
      return expectCoverage(
        (...names) => names.reduce((sum, name) => sum + (totals.get(name) ?? 0), 0) / (samples * size),
      );
    } catch (lacking) {
      if (samples === SAMPLES_MAX) throw lacking;
    }
  }
}
