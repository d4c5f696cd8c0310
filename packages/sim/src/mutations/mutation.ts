/**
 * A planted bug. It changes the statement or property that follows the comment `// @mutation NAME` in production
 * code, so it follows that code when it is edited or moved.
 */
import type { Scenario, Simulation } from '../scenario.ts';

/** New JavaScript for a part of the marked code. `$&` stands for what it replaces. */
export type Change =
  | { readonly statement: string }
  /** The condition of an `if`. */
  | { readonly condition: string }
  /** The expression of a `return`, the initializer of a variable, or the value of a property. */
  | { readonly value: string }
  /** A text replacement. `find` must occur exactly once in the marked code. */
  | { readonly find: string; readonly replace: string };

export interface Mutation {
  readonly name: string;
  /** The bug, in a sentence. */
  readonly breaks: string;
  readonly change: Change;
  /** The script that stages the bug. A bug needs one if fewer than one in ten suitable runs find it. */
  readonly script?: string;
  /** The simulation whose runs find a bug that has no script. Defaults to `records`. */
  readonly simulation?: Simulation;
  /** The IDs of the invariants whose violation counts as detecting the bug. One is enough. */
  readonly invariants: readonly string[];
  /** Whether a scenario is likely to show the bug. The search skips the seeds of other scenarios. */
  readonly needs?: (scenario: Scenario) => boolean;
}

/** Gives several bugs the script or simulation, and the invariants, that find them. */
export function foundBy(
  finder: Pick<Mutation, 'script' | 'simulation' | 'invariants'>,
  bugs: readonly Omit<Mutation, 'simulation' | 'invariants'>[],
): Mutation[] {
  return bugs.map((bug) => ({ ...finder, ...bug }));
}
