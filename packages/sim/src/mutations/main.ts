/** Prints the first seed that finds each mutation, or each that is named. */
import { MUTATIONS } from './mutation-list.js';
import { runMutation } from './run-mutation.js';

const names = process.argv.slice(2);
for (const mutation of MUTATIONS.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const { seed, runs, violations } = await runMutation(mutation);
  const found =
    violations[0] === undefined ? 'not found' : `seed ${seed} violates ${violations[0].invariant}`;
  console.log(`${mutation.name.padEnd(32)} ${found} (${runs} runs)`);
}
