/**
 * A planted bug. It changes the statement or property that follows the comment `// @mutation NAME` in production
 * code, so it follows that code when it is edited or moved.
 */
import type { Scenario, Simulation } from '../scenario.js';

/** New JavaScript for a part of the marked code. `$&` stands for what it replaces. */
export type Change =
  | { readonly statement: string }
  /** The condition of an `if`. */
  | { readonly condition: string }
  /** What is returned, or what a variable is declared with. */
  | { readonly value: string }
  /** Text that occurs once in it. */
  | { readonly find: string; readonly replace: string };

export interface Mutation {
  readonly name: string;
  /** The bug, in a sentence. */
  readonly breaks: string;
  readonly change: Change;
  /** Defaults to `records`. */
  readonly simulation?: Simulation;
  /** A violation of any of these finds the bug. */
  readonly invariants: readonly string[];
  /** The search skips the seeds whose scenarios are unlikely to show the bug. */
  readonly needs?: (scenario: Scenario) => boolean;
}
