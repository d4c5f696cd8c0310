// Runs a simulation for many seeds, on several threads, and checks that no invariant breaks and that the expected
// events occurred.
import { availableParallelism } from 'node:os';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { expect } from 'vitest';
import type { Simulation } from '../src/scenario.ts';
import { runOnThreads } from '../src/seed-threads.ts';

/** With fewer, warming up another thread costs more than it saves. */
const SEEDS_PER_THREAD_MIN = 200;

const SAMPLES_MAX = 3;

/** How often these events have happened, divided by the size of one sample. The event `run` counts the runs. */
type PerRun = (...names: string[]) => number;

/**
 * Expects a sample of seeds to be clean, and to have exercised what `expectCoverage` asks for. A sample can have too few
 * of a rare event by chance. Further samples then add theirs, so every sweep checks at least that many such events.
 */
export async function sweep(
  simulation: Simulation,
  usualSeeds: number,
  expectCoverage: (perRun: PerRun) => void,
) {
  const size = scaled(usualSeeds);
  const threads = Math.min(availableParallelism(), Math.ceil(size / SEEDS_PER_THREAD_MIN));
  const totals = new Map<string, number>();
  for (let sample = 0; ; sample++) {
    const seeds = Array.from({ length: size }, (_, i) => SEED + sample * size + i);
    await runOnThreads(seeds, { threads, simulation }, ({ seed, violations, counts }) => {
      const replay = `npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1`;
      expect(violations, replay).toEqual([]);
      for (const [name, count] of Object.entries({ ...counts, run: 1 }))
        totals.set(name, (totals.get(name) ?? 0) + count);
    });
    try {
      return expectCoverage(
        (...names) => names.reduce((sum, name) => sum + (totals.get(name) ?? 0), 0) / size,
      );
    } catch (error) {
      if (sample + 1 === SAMPLES_MAX) throw error;
    }
  }
}
