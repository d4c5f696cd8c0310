/** Searches for a seed that detects one mutation, in a child process. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Violation } from '../world/world.js';
import { firstSeedOf } from './first-seeds.js';
import type { Mutation } from './mutation.js';

export interface MutationRun {
  /** The last seed that was run. */
  readonly seed: number;
  readonly runs: number;
  /** The violations under that seed. They include one of the bug's own invariants if it was found. */
  readonly violations: readonly Violation[];
}

/**
 * The search script. It is always taken from `dist`, even when a test imports this file from `src`, because mutations
 * apply to compiled code.
 */
const SEARCH = fileURLToPath(new URL('../../dist/mutations/search.js', import.meta.url));

export async function runMutation({ name }: Mutation, runsMax = 2000): Promise<MutationRun> {
  const { stdout } = await promisify(execFile)(process.execPath, [
    SEARCH,
    name,
    `${firstSeedOf(name)}`,
    `${runsMax}`,
  ]);
  return JSON.parse(stdout);
}
