/** Finds, prints and saves a seed that detects each mutation. Arguments limit this to the named mutations. */
import { availableParallelism } from 'node:os';
import { saveFirstSeed } from './first-seeds.js';
import { MUTATIONS } from './mutation-list.js';
import { runMutation } from './run-mutation.js';

const names = process.argv.slice(2);
const queue = MUTATIONS.filter(({ name }) => names.length === 0 || names.includes(name)).values();
await Promise.all(Array.from({ length: availableParallelism() }, searchQueued));

async function searchQueued(): Promise<void> {
  for (const mutation of queue) {
    const { seed, runs, violations } = await runMutation(mutation);
    const violation = violations.find(({ invariant }) => mutation.invariants.includes(invariant));
    if (violation === undefined) process.exitCode = 1;
    else saveFirstSeed(mutation.name, seed);
    const found = violation === undefined ? 'not found' : `seed ${seed} violates ${violation.invariant}`;
    console.log(`${mutation.name.padEnd(32)} ${found} (${runs} runs)`);
  }
}
