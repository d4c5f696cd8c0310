/**
 * Rollback detection. Each opening of a store begins a run with a random id, and each durable change advances a number.
 * Peers remember the last position that they saw. One that is not in the store's own lineage proves that the directory
 * was rolled back, or is a copy that has diverged.
 */
import type { StorePosition } from '../../ports/stored/recovery.ts';

export interface StoreRun {
  readonly id: string;
  /** The store's change number when the run began, which is where the previous run ended. */
  readonly start: number;
}

export const RUNS_MAX = 64;

/** Whether a store with these runs, now at number `current`, has passed through a position. */
export function hasPassed(
  runs: readonly StoreRun[],
  current: number,
  { run, number }: Pick<StorePosition, 'run' | 'number'>,
): boolean {
  const at = runs.findIndex(({ id }) => id === run);
  if (at >= 0) return number <= (runs[at + 1]?.start ?? current);
  // The run may be one of those that are no longer kept.
  return runs.length >= RUNS_MAX && number <= (runs[0]?.start ?? 0);
}
