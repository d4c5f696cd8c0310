/**
 * Flushes the drive's cache after LMDB commits. LMDB writes a commit's meta page through the operating system's
 * cache, but only Linux then waits for the drive: macOS needs F_FULLFSYNC and Windows FlushFileBuffers, which
 * is what Node's fsync calls there.
 *
 * The commit is already in the file, so a failed flush cannot reject it. It is retried while callers wait.
 */
import { flushToDisk } from '../data-dir/durable-file.ts';
import { unknownOutcome } from '../disk/disk-errors.ts';
import { RetryLoop } from './retry-loop.ts';

export class DriveFlush {
  readonly #path: string;
  readonly #onFailure: (cause: unknown) => void;
  #last: Promise<void> = Promise.resolve();
  #isQueued = false;
  #attempts: RetryLoop | undefined;
  #failure: unknown;
  #isStopped = false;

  constructor(path: string, onFailure: (cause: unknown) => void) {
    this.#path = path;
    this.#onFailure = onFailure;
  }

  get isFailing(): boolean {
    return this.#failure !== undefined;
  }

  /**
   * Resolves, in call order, after a flush that began after this call. Calls made during a flush share the
   * next one. Rejects with WRITE_TIMEOUT if the flush fails after stop().
   */
  flush(): Promise<void> {
    if (!this.#isQueued) {
      this.#isQueued = true;
      this.#last = this.settled().then(() => this.#run());
    }
    return this.#last;
  }

  /** Resolves when the flushes requested so far have ended. */
  settled(): Promise<void> {
    return this.#last.catch(() => undefined);
  }

  /** Stops retrying. */
  stop(): void {
    this.#isStopped = true;
    this.#attempts?.stop();
  }

  async #run(): Promise<void> {
    this.#isQueued = false;
    this.#attempts = new RetryLoop(() => this.#tryFlush());
    if (this.#isStopped) this.#attempts.stop();
    // A caller is waiting, so the first retry comes soon.
    void this.#attempts.next();
    await this.#attempts.over;
    if (this.isFailing) throw unknownOutcome(this.#failure);
  }

  async #tryFlush(): Promise<boolean> {
    try {
      await flushToDisk(this.#path);
      this.#failure = undefined;
    } catch (cause) {
      this.#failure = cause;
      this.#onFailure(cause);
    }
    return !this.isFailing;
  }
}
