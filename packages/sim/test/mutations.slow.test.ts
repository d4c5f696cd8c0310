// The simulator must find each planted bug (mutation) that has a scripted scenario, or that concerns records,
// partitions or the store. feature-mutations.slow.test.ts covers the rest.
import { SEED } from '@mendlog/test-support/seed';
import { MUTATIONS } from '../src/mutations/mutation-list.ts';
import { isInGate, testFinding } from './find-bugs.ts';

testFinding(MUTATIONS.filter(isInGate), SEED);
