/** Decides when the database's free pages are worth copying it to a smaller file. */

import type { EngineSettings } from '../settings/checkpoint-and-block-sizes.js';

export interface DatabaseSpace {
  readonly pageBytes: number;
  readonly usedBytes: number;
  /** Free pages inside the file. */
  readonly unusedBytes: number;
  readonly diskFreeBytes: number;
}

type Settings = Pick<EngineSettings, 'checkpointBytes' | 'checkpointMs'>;

/** Free pages that the file may keep, as a share of the used ones. */
const UNUSED_SHARE_MAX = 0.1;
/** Even a new copy has some free pages, and some preallocated space. */
const SLACK_BYTES = 1024 * 1024;
/** Copying takes at most a tenth of the time. */
const PAUSE_FACTOR = 9;

/** How much more free disk space a copy needs. It fills its pages, so it is no larger than the used ones. */
export function missingBytes({ usedBytes, diskFreeBytes }: DatabaseSpace): number {
  return Math.max(0, usedBytes + SLACK_BYTES - diskFreeBytes);
}

export class ShrinkPolicy {
  readonly #settings: Settings;
  /** Long enough to include a checkpoint if anything is being written. */
  readonly #windowMs: number;
  #commits: { readonly rows: number; readonly atMs: number }[] = [];
  #notBeforeMs: number;

  constructor(settings: Settings, nowMs: number) {
    this.#settings = settings;
    this.#windowMs = 1.25 * settings.checkpointMs;
    this.#notBeforeMs = nowMs + this.#windowMs;
  }

  /** `rows` counts written rows, and not deleted ones. */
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

  /** Only a small database is copied then, so that stopping stays quick. */
  isDueOnClose(space: DatabaseSpace): boolean {
    return space.usedBytes <= 2 * this.#settings.checkpointBytes && this.#isWorthwhile(space, 0);
  }

  #isWorthwhile({ usedBytes, unusedBytes }: DatabaseSpace, workingBytes: number): boolean {
    const toleratedBytes =
      UNUSED_SHARE_MAX * usedBytes + Math.max(SLACK_BYTES, this.#settings.checkpointBytes / 2);
    return unusedBytes > toleratedBytes + workingBytes;
  }

  #recentCommits(nowMs: number) {
    return this.#commits.filter(({ atMs }) => nowMs - atMs < this.#windowMs);
  }
}
