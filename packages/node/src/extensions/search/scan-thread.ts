/** Scans column blocks in a worker thread, which all nodes in the calling thread share. */
import { availableParallelism } from 'node:os';
import { codeOf } from '@mendlog/core';
import { HelperThread } from '@mendlog/transport/threads';
import type { ScanHelper, ScanJob, ScanResult } from './scan-helper.ts';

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
    start(input: undefined): void;
    forget(input: undefined): void;
  }>;
  #declinedBytes = 0;

  constructor(main: URL) {
    this.#thread = new HelperThread(main, 'mendlog-scan');
  }

  get isIdle(): boolean {
    return this.#thread.isReady && this.#thread.jobs === 0;
  }

  offer(job: ScanJob, isCallerBusy: boolean): Promise<ScanResult | undefined> | undefined {
    const [thread, { buffer, length }] = [this.#thread, job.blocks.bytes];
    if (!thread.isReady) return this.#decline(length);
    if (length < JOB_BYTES_MIN || (thread.jobs >= JOBS_MAX && !isCallerBusy)) return undefined;
    return thread
      .send((calls) => calls.call('scan', job, [buffer as ArrayBuffer]))
      .catch((thrown: unknown) => {
        if (codeOf(thrown) === 'CLOSED') return undefined;
        throw thrown;
      });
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

/** The shared scan thread, or undefined on a single core. */
export const scanThread =
  availableParallelism() > 1 ? new ScanThread(new URL('./scan-thread-main.ts', import.meta.url)) : undefined;
