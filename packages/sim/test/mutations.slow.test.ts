// Finds the planted bugs that have a script, and those of records, partitions and the store.
import { SEED } from '@mendlog/test-support/seed';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { isInGate, testFinding } from './find-bugs.js';

testFinding(MUTATIONS.filter(isInGate), SEED);
