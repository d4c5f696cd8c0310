// Finds the planted bugs that only the simulations of single features find.
import { SEED } from '@mendlog/test-support/seed';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { isInGate, testFinding } from './find-bugs.js';

testFinding(
  MUTATIONS.filter((bug) => !isInGate(bug)),
  SEED,
);
