/**
 * An open loop: calls start at a fixed rate whether or not earlier ones have completed, like those of many
 * independent callers. Only this shows behaviour under overload, because a closed loop slows down with the
 * cluster (Schroeder et al., "Open Versus Closed", NSDI 2006). Latency counts from when a call was due, which
 * avoids coordinated omission.
 */
import { toMendlogError } from '@mendlog/core';
import { Loop } from './loop.ts';
import type { Call } from './modes.ts';

const STEP_MS = 1;
/** Maximum time spent issuing calls before yielding to read responses. */
const BURST_MS_MAX = 20;
/** Calls overdue by more than this are skipped, which lowers the reported offered rate. */
const LATE_MS_MAX = 100;
/** Calls beyond this count as NOT_SENT, so that the benchmark does not exhaust its own memory. */
const OUTSTANDING_MAX = 1_000_000;

export class OpenLoop extends Loop {
  /** Calls that were made. */
  offered = 0;
  readonly #call: Call;
  readonly #callsPerMs: number;
  #outstanding = 0;
  readonly #ended = Promise.withResolvers<void>();

  constructor(call: Call, callsPerSecond: number) {
    super();
    this.#call = call;
    this.#callsPerMs = callsPerSecond / 1000;
  }

  async run(): Promise<void> {
    const beganMs = performance.now();
    let begun = 0;
    while (!this.isStopped) {
      const stepMs = performance.now();
      const due = Math.ceil((stepMs - beganMs) * this.#callsPerMs);
      begun = Math.max(begun, due - Math.floor(LATE_MS_MAX * this.#callsPerMs));
      for (; begun < due && performance.now() - stepMs < BURST_MS_MAX; begun++)
        this.#begin(beganMs + begun / this.#callsPerMs);
      await new Promise((resolve) => setTimeout(resolve, STEP_MS));
    }
    if (this.#outstanding > 0) await this.#ended.promise;
  }

  override forget(): void {
    super.forget();
    this.offered = 0;
  }

  #begin(dueMs: number): void {
    this.offered++;
    if (this.#outstanding >= OUTSTANDING_MAX) {
      this.countErrors('NOT_SENT');
      return;
    }
    this.#outstanding++;
    const ended = () => {
      if (--this.#outstanding === 0 && this.isStopped) this.#ended.resolve();
    };
    this.#call()
      .then(
        () => this.latencies.record(performance.now() - dueMs),
        (thrown: unknown) => this.countErrors(toMendlogError(thrown).code),
      )
      .finally(ended);
  }
}
