/** Selects the runs that can show a planted bug. */
import type { RunOptions } from '../run.ts';
import { scenarioOf } from '../scenario.ts';
import type { Mutation } from './mutation.ts';

export function optionsOf({ name, invariants, simulation, script }: Mutation): RunOptions {
  return { simulation, script, bug: { name, invariants } };
}

/** Yields the first `count` seeds from `first` on whose scenarios suit the bug. Without a bug, every seed suits. */
export function* suitableSeeds(first: number, count: number, bug?: Mutation): Generator<number> {
  for (let seed = first, left = count; left > 0; seed++) {
    if (bug?.needs?.(scenarioOf(bug.simulation ?? 'records', seed)) === false) continue;
    left--;
    yield seed;
  }
}
