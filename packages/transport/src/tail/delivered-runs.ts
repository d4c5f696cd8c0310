/**
 * The versions that a running tail has delivered last, which hide the repeats after a failover. A run lists only
 * delivered records, so a late one is never skipped, and forgetting a run can only repeat records.
 */
import { frameAppendKeyAt, frameCounter, frameHasKey, frameVersion, LIMITS } from '@mendlog/core';

/** Versions with one origin and consecutive counters, both ends included. */
export interface Run {
  readonly origin: string;
  readonly from: number;
  to: number;
}

export class DeliveredRuns {
  #runs: Run[];
  #highest: number;

  constructor(runs: readonly Run[] = []) {
    this.#runs = runs.slice(-LIMITS.deliveredRunsMax).map((run) => ({ ...run }));
    this.#highest = Math.max(0, ...this.#runs.map(({ to }) => to));
  }

  has(frame: Uint8Array): boolean {
    if (frameCounter(frame) > this.#highest) return false;
    const { counter, origin } = frameVersion(frame);
    return this.#runs.some((run) => counter <= run.to && counter >= run.from && origin === run.origin);
  }

  add(frame: Uint8Array): void {
    const { counter, origin } = frameVersion(frame);
    // A lagging replica may deliver a key's old value. The newer one must then follow again.
    if (counter <= this.#highest && frameHasKey(frame) && !(frameAppendKeyAt(frame, 0) > 0)) {
      this.#runs = this.#runs.filter(({ from }) => from < counter);
      for (const run of this.#runs) run.to = Math.min(run.to, counter - 1);
    }
    this.#highest = Math.max(this.#highest, counter);
    const last = this.#runs.at(-1);
    if (last?.to === counter - 1 && last.origin === origin) last.to = counter;
    else if (this.#runs.push({ origin, from: counter, to: counter }) > LIMITS.deliveredRunsMax)
      this.#runs.shift();
  }
}
