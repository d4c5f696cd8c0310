/** Runs the seeds that suit a mutation, with it applied, until one of its invariants fails. Prints that run as JSON. */
import { register } from 'node:module';
import { Random } from '../world/random.js';
import { MUTATIONS } from './mutation-list.js';
import type { MutationRun } from './run-mutation.js';

const [name, firstSeed, runsMax] = process.argv.slice(2);
const mutation = MUTATIONS.find((one) => one.name === name);
if (mutation === undefined) throw new Error(`there is no mutation ${name}`);
const { simulation = 'records', needs = () => true } = mutation;
register('./load-hook.js', import.meta.url, { data: { ...mutation, needs: undefined } });
// Production code must not be loaded before the hook is registered.
const { SCENARIOS } = await import('../scenario.js');
const { runSeed } = await import('../run.js');

let result: MutationRun = { seed: 0, runs: 0, violations: [] };
const isFound = (): boolean =>
  result.violations.some(({ invariant }) => mutation.invariants.includes(invariant));
for (let seed = Number(firstSeed); result.runs < Number(runsMax) && !isFound(); seed++) {
  if (!needs(SCENARIOS[simulation](new Random(seed)))) continue;
  result = { seed, runs: result.runs + 1, violations: (await runSeed(seed, { simulation })).violations };
}
console.log(JSON.stringify(result));
