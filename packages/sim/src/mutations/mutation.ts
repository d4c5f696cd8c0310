/** A planted bug: it replaces one exact text of the compiled code. */
import type { Scenario, Simulation } from '../scenario.js';

export interface Mutation {
  readonly name: string;
  /** The bug, in a sentence. */
  readonly breaks: string;
  /** The package, and the module in its `dist`. */
  readonly file: string;
  /** It must occur exactly once. */
  readonly find: string;
  readonly replace: string;
  /** Defaults to `records`. */
  readonly simulation?: Simulation;
  /** A violation of any of these finds the bug. */
  readonly invariants: readonly string[];
  /** The search skips the seeds whose scenarios are unlikely to show the bug. */
  readonly needs?: (scenario: Scenario) => boolean;
  /** Where the search begins, so that a rare bug is found quickly. Defaults to 1. */
  readonly firstSeed?: number;
}
