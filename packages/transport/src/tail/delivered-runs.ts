/**
 * The versions that a tail has delivered, as a few runs (ranges of consecutive versions). A version is the same on
 * every replica, so the tail can skip these wherever it resumes. A run lists only delivered records, so a late one is
 * never skipped, and forgetting a run can only repeat records.
 */
import { LIMITS, type Version } from '@mendlog/core';

/** Versions with one origin and consecutive counters, both ends included. */
export interface VersionRun {
  readonly origin: string;
  readonly from: number;
  readonly to: number;
}

/** A list of runs, ordered so that the most recently extended one is last. */
type Runs = readonly VersionRun[];

/** The number of latest runs that are kept even below the cursor's low-water mark, since they may hold late records. */
const LATEST_RUNS = 4;

export function hasVersion(runs: Runs, { counter, origin }: Version): boolean {
  return runs.some((run) => counter <= run.to && counter >= run.from && origin === run.origin);
}

/**
 * Returns the runs with a version added. If there are too many, drops the one with the fewest versions above
 * `lowWater`.
 */
export function withVersion(runs: Runs, { counter, origin }: Version, lowWater: number): Runs {
  const kept: VersionRun[] = [];
  const added = { origin, from: counter, to: counter };
  for (let i = 0; i < runs.length; i++) {
    const run = runs[i] as VersionRun;
    if (run.to === counter - 1 && run.origin === origin) added.from = run.from;
    else if (run.from === counter + 1 && run.origin === origin) added.to = run.to;
    else if (run.to > lowWater || i >= runs.length - LATEST_RUNS) kept.push(run);
  }
  if (kept.length >= LIMITS.deliveredRunsMax) {
    const sizes = kept.map(({ from, to }) => to - Math.max(from - 1, lowWater));
    kept.splice(sizes.indexOf(Math.min(...sizes)), 1);
  }
  // Avoid push(), which would allocate 16 spare slots in a list that each record's cursor retains.
  return kept.length === 0 ? [added] : kept.concat(added);
}

export function runsBelow(runs: Runs, counter: number): Runs {
  if (runs.every(({ to }) => to < counter)) return runs;
  return runs
    .filter(({ from }) => from < counter)
    .map((run) => ({ ...run, to: Math.min(run.to, counter - 1) }));
}

/**
 * Whether the list of runs is full, so that runs get dropped. This happens in a backlog in which overwritten keys have
 * left many holes.
 */
export function areFragmented(runs: Runs = []): boolean {
  return runs.length >= LIMITS.deliveredRunsMax;
}

export function isRun(run: Partial<VersionRun> | null): boolean {
  return typeof run?.origin === 'string' && Number.isSafeInteger(run.from) && Number.isSafeInteger(run.to);
}
