/**
 * Watches libuv's thread pool, which all threads of a process share with the application. The probe is a job that needs
 * no disk. Its delay is counted in checks rather than time, so that a pause of the process is not mistaken for a full
 * pool.
 */
import { randomBytes } from 'node:crypto';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';

const CHECK_MS = 250;
const FULL_CHECKS = 3;

class ThreadPoolWatch {
  readonly #listeners = new Set<(isFull: boolean) => void>();
  #task: Task | undefined;
  #isProbing = false;
  /** The checks that have found a probe waiting, since the last probe that was on time. */
  #lateChecks = 0;

  /** Whether jobs keep waiting for a thread. False while nothing watches. */
  get isFull(): boolean {
    return this.#lateChecks >= FULL_CHECKS;
  }

  /**
   * Calls `onChange`, which must not throw, when the pool becomes full or recovers. Returns a function that stops
   * watching.
   */
  watch(onChange: (isFull: boolean) => void): () => void {
    this.#listeners.add(onChange);
    // Defer each check with setImmediate: after a busy event-loop iteration, timers run before a finished probe is
    // seen.
    this.#task ??= tasksOf(systemRuntime)
      .every('thread-pool-check', CHECK_MS, () => systemRuntime.setImmediate(() => this.#check()))
      .unref();
    return () => {
      this.#listeners.delete(onChange);
      if (this.#listeners.size > 0) return;
      this.#task?.stop();
      this.#task = undefined;
      this.#lateChecks = 0;
    };
  }

  #check(): void {
    if (this.#isProbing) this.#setLateChecks(this.#lateChecks + 1);
    else this.#probe();
  }

  #probe(): void {
    const before = this.#lateChecks;
    this.#isProbing = true;
    randomBytes(1, () => {
      this.#isProbing = false;
      if (this.#lateChecks === before) this.#setLateChecks(0);
    });
  }

  #setLateChecks(count: number): void {
    const wasFull = this.isFull;
    this.#lateChecks = count;
    if (this.isFull !== wasFull) for (const listener of this.#listeners) listener(this.isFull);
  }
}

export const threadPool = new ThreadPoolWatch();
