/** Samples the free space of the data disk, and estimates when it runs out. What other programs write counts too. */

import { statfsSync } from 'node:fs';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { DiskSpace } from '../../protocol/node-status.ts';

const SAMPLE_MS = 10_000;
/** The number of samples that a forecast needs (one minute) and the number that is kept (one hour). */
const SAMPLES = { min: 6, max: 360 };
const DAY_MS = 86_400_000;

/**
 * Returns the free and total space of the data directory's disk, or an empty object if there is none or the query
 * fails. Disk failures are reported elsewhere.
 */
export function diskSpaceOf(dataDir: string | undefined): DiskSpace {
  if (dataDir === undefined) return {};
  try {
    const { bavail, blocks, bsize } = statfsSync(dataDir);
    return { diskFreeBytes: bavail * bsize, diskTotalBytes: blocks * bsize };
  } catch {
    return {};
  }
}

export class DiskForecast {
  readonly #runtime: Runtime;
  readonly #measure: () => DiskSpace;
  readonly #samples: { readonly atMs: number; readonly freeBytes: number }[] = [];
  #sampling: Task | undefined;

  constructor(runtime: Runtime, measure: () => DiskSpace) {
    this.#runtime = runtime;
    this.#measure = measure;
  }

  start(): void {
    if (this.#measure().diskFreeBytes !== undefined)
      this.#sampling = tasksOf(this.#runtime).every('disk-forecast', SAMPLE_MS, () => this.#sample());
  }

  close(): void {
    this.#sampling?.stop();
  }

  get current(): DiskSpace {
    const space = this.#measure();
    const growth = this.#growthPerMs();
    return growth > 0 && space.diskFreeBytes !== undefined
      ? { ...space, diskDaysLeft: space.diskFreeBytes / growth / DAY_MS }
      : space;
  }

  #sample(): void {
    const { diskFreeBytes: freeBytes } = this.#measure();
    if (freeBytes !== undefined) this.#samples.push({ atMs: this.#runtime.now(), freeBytes });
    if (this.#samples.length > SAMPLES.max) this.#samples.shift();
  }

  /**
   * Returns the growth of the used space in bytes per millisecond. It is a least-squares fit, because checkpoints and
   * trims make the free space go up and down.
   */
  #growthPerMs(): number {
    const samples = this.#samples;
    const [first] = samples;
    if (first === undefined || samples.length < SAMPLES.min) return 0;
    const meanMs = samples.reduce((sum, { atMs }) => sum + atMs, 0) / samples.length;
    const covariance = samples.reduce(
      (sum, { atMs, freeBytes }) => sum + (atMs - meanMs) * (first.freeBytes - freeBytes),
      0,
    );
    return covariance / samples.reduce((sum, { atMs }) => sum + (atMs - meanMs) ** 2, 0);
  }
}
