/** Decides when the database's free pages are worth copying it to a smaller file. */

import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import type { DatabaseSpace } from '../ports/database.ts';

type Settings = Pick<EngineSettings, 'checkpointBytes' | 'checkpointMs' | 'shrinkStepBytes'>;

/** Free pages that the file may keep, as a share of the used ones. */
const UNUSED_SHARE_MAX = 0.1;
/** The pause after a copy, as a multiple of its duration, so that copying takes at most a tenth of the time. */
const PAUSE_FACTOR = 9;

/**
 * Returns how much more free disk space a copy of the database needs, or 0. A copy takes at most the size of the used
 * pages, plus the pages that one step frees.
 */
export function missingBytes(
  { usedBytes, diskFreeBytes }: DatabaseSpace,
  { shrinkStepBytes }: Settings,
): number {
  return Math.max(0, usedBytes + shrinkStepBytes - diskFreeBytes);
}

export class ShrinkPolicy {
  readonly #settings: Settings;
  /** How long a commit counts as recent. This is long enough to include a checkpoint if anything is being written. */
  readonly #windowMs: number;
  #commits: { readonly rows: number; readonly atMs: number }[] = [];
  #notBeforeMs: number;

  constructor(settings: Settings, nowMs: number) {
    this.#settings = settings;
    this.#windowMs = 1.25 * settings.checkpointMs;
    this.#notBeforeMs = nowMs + this.#windowMs;
  }

  /** Records a commit of the database. `rows` counts written rows, and not deleted ones. */
  noteCommit(rows: number, nowMs: number): void {
    this.#commits = [...this.#recentCommits(nowMs).filter((one) => one.rows > rows), { rows, atMs: nowMs }];
  }

  noteAttempt(startMs: number, endMs: number): void {
    this.#notBeforeMs = endMs + Math.max(this.#windowMs, PAUSE_FACTOR * (endMs - startMs));
  }

  isDue(space: DatabaseSpace, nowMs: number): boolean {
    // A commit copies the page of each row that it writes, so steady writes would take that space back at once.
    const [largest] = this.#recentCommits(nowMs);
    const workingBytes = 2 * Math.min(space.usedBytes, (largest?.rows ?? 0) * space.pageBytes);
    return nowMs >= this.#notBeforeMs && this.#isWorthwhile(space, workingBytes);
  }

  /** Whether to shrink the database while closing it. Only a small one is copied then, so that shutdown stays quick. */
  isDueOnClose(space: DatabaseSpace): boolean {
    return space.usedBytes <= 2 * this.#settings.checkpointBytes && this.#isWorthwhile(space, 0);
  }

  #isWorthwhile({ usedBytes, unusedBytes }: DatabaseSpace, workingBytes: number): boolean {
    const toleratedBytes =
      UNUSED_SHARE_MAX * usedBytes +
      Math.max(this.#settings.shrinkStepBytes, this.#settings.checkpointBytes / 2);
    return unusedBytes > toleratedBytes + workingBytes;
  }

  #recentCommits(nowMs: number) {
    return this.#commits.filter(({ atMs }) => nowMs - atMs < this.#windowMs);
  }
}
