/**
 * Rollback detection. Each opening of a store begins a run with a random id, and each durable change advances a number.
 * Peers remember the last position that they saw. One that is not in the store's own lineage proves that the directory
 * was rolled back, or is a copy that has diverged.
 */

export interface StoreRun {
  readonly id: string;
  /** The store's change number when the run began, which is where the previous run ended. */
  readonly start: number;
}

/**
 * A point in a store's lineage: a run, and a change number within it. Only flushed changes advance the number, or a
 * crash would look like a rollback.
 */
export interface StorePosition {
  readonly storeId: string;
  /** Orders one node's stores. A new store takes a higher generation than any its peers remember. */
  readonly generation: number;
  readonly run: string;
  readonly number: number;
}

/** What a store remembers of the positions in its cluster. */
export interface SeenPositions {
  readonly peers: Readonly<Record<string, StorePosition>>;
  /** This store's generation. */
  readonly generation: number;
  /** The ID of the store that took this generation. After a restore, it is the ID of the store that was backed up. */
  readonly storeId?: string;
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
