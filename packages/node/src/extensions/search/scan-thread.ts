/** Scans column blocks and merges aggregates in a worker thread, which all nodes in the calling thread share. */
import { availableParallelism } from 'node:os';
import { codeOf } from '@mendlog/core';
import { HelperThread } from '@mendlog/transport/threads';
import type { MergeJob, ScanHelper, ScanJob, ScanResult } from './scan-helper.ts';

/** The smallest job that is sent to the thread. Sending a smaller one takes as long as doing it. */
const JOB_BYTES_MIN = 4 * 1024;
/** The thread starts once this much has been scanned without it. */
const START_BYTES = 2 * 1024 * 1024;
/**
 * How many jobs the thread may hold unless the caller is busy. Queued jobs keep it from idling while the caller works.
 */
const JOBS_MAX = 3;

export class ScanThread implements ScanHelper {
  readonly #thread: HelperThread<{
    scan(job: ScanJob): ScanResult;
    merge(job: MergeJob): Uint8Array;
    start(input: undefined): void;
    forget(input: undefined): void;
  }>;
  readonly #takesScans: boolean;
  #declinedBytes = 0;
  merging: Promise<unknown> | undefined;

  constructor(main: URL, takesScans = true) {
    this.#thread = new HelperThread(main, 'mendlog-scan');
    this.#takesScans = takesScans;
  }

  get isIdle(): boolean {
    return this.#takesScans && this.#thread.isReady && this.#thread.jobs === 0;
  }

  offer(job: ScanJob, isCallerBusy: boolean): Promise<ScanResult | undefined> | undefined {
    const [thread, { buffer, length }] = [this.#thread, job.blocks.bytes];
    if (!job.isCostly) {
      if (!this.#takesScans) return undefined;
      if (!thread.isReady) return this.#decline(length);
      if (length < JOB_BYTES_MIN || (thread.jobs >= JOBS_MAX && !isCallerBusy)) return undefined;
    }
    return thread.send((calls) => calls.call('scan', job, [buffer as ArrayBuffer])).catch(rethrowQueryError);
  }

  merge(job: MergeJob): Promise<Uint8Array | undefined> {
    const merged = this.#thread.send((calls) => calls.call('merge', job)).catch(rethrowQueryError);
    if (job.finishes) return merged;
    // The thread works in order, so the last merge ends last.
    const merging = Promise.allSettled([merged]).then(() => {
      if (this.merging === merging) this.merging = undefined;
    });
    this.merging = merging;
    return merged;
  }

  async forgetStreams(): Promise<void> {
    // A thread that has failed has no cache.
    if (this.#thread.isReady)
      await this.#thread.send((calls) => calls.call('forget', undefined)).catch(() => {});
  }

  #decline(bytes: number): undefined {
    this.#declinedBytes += bytes;
    if (this.#declinedBytes < START_BYTES) return;
    this.#declinedBytes = 0;
    // Without the thread, searches are only slower.
    this.#thread.send((calls) => calls.call('start', undefined)).catch(() => {});
  }
}

/** Any other error is the thread's own, and the caller does the work instead. */
function rethrowQueryError(thrown: unknown): undefined {
  if (codeOf(thrown) === 'BAD_REQUEST' || codeOf(thrown) === 'TOO_LARGE') throw thrown;
}

/** The shared scan thread. On a single core it takes only the work that would hold the event loop. */
export const scanThread = new ScanThread(
  new URL('./scan-thread-main.ts', import.meta.url),
  availableParallelism() > 1,
);
