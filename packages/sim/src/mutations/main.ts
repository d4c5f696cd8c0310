/** Prints the first seed that finds each mutation, or each that is named. */
import { MUTATIONS } from './mutation-list.js';
import { runMutation, SEEDS_MAX } from './run-mutation.js';

const names = process.argv.slice(2);
for (const mutation of MUTATIONS.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const { seed, invariants } = await runMutation(mutation);
  const found =
    invariants.length === 0 ? `not found in ${SEEDS_MAX} seeds` : `seed ${seed}, ${invariants.join(' ')}`;
  console.log(`${mutation.name.padEnd(30)} ${found}`);
}
