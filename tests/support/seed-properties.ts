// Runs before the test files that use fast-check, which would otherwise take its seed from the clock.
import * as fc from 'fast-check';
import { SEED } from './seed.ts';

fc.configureGlobal({ seed: SEED });
