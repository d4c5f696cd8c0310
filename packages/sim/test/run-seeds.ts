import { expect } from 'vitest';
import { runSeed } from '../src/run.js';
import type { Simulation } from '../src/scenario.js';

/** Expects the seeds to be clean, and returns how often things happened in an average run. */
export async function runSeeds(simulation: Simulation, usualSeeds: number) {
  const seeds = Number(process.env.MENDLOG_SIM_SEEDS ?? usualSeeds);
  const first = Number(process.env.MENDLOG_SIM_FIRST_SEED ?? 1);
  const totals = new Map<string, number>();
  for (let seed = first; seed < first + seeds; seed++) {
    const { violations, counts } = await runSeed(seed, { simulation });
    const replay = `npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1`;
    expect(violations, replay).toEqual([]);
    for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count);
  }
  return (...names: string[]) => names.reduce((sum, name) => sum + (totals.get(name) ?? 0), 0) / seeds;
}
