/**
 * A closed loop: a fixed number of callers, each of which awaits its call before making the next. A slow
 * cluster therefore gets less load, and the latencies do not represent a fixed arrival rate.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { toMendlogError } from '@mendlog/core';
import type { Run } from '../harness/run.ts';
import { sum, timed } from '../harness/statistics.ts';
import { Loop } from './loop.ts';
import type { Call } from './modes.ts';
import { type TimeSlot, untilSlotMs } from './time-slots.ts';

/** Pause after a failed call, so that a dead cluster is not flooded with requests. */
const PAUSE_AFTER_ERROR_MS = 20;

export class ClosedLoop extends Loop {
  /** Receives the latency of each successful call. */
  onLatency = (latencyMs: number): void => this.latencies.record(latencyMs);
  readonly #call: Call;
  readonly #outstanding: number;
  readonly #slot: TimeSlot | undefined;

  /** With a `slot`, calls start only in that time slot. Waiting for it does not count as latency. */
  constructor(call: Call, outstanding: number, slot?: TimeSlot) {
    super();
    this.#call = call;
    this.#outstanding = outstanding;
    this.#slot = slot;
  }

  async run(): Promise<void> {
    await Promise.all(Array.from({ length: this.#outstanding }, () => this.#caller()));
  }

  /** Runs for this long, and resolves to the successful calls per second until the last has ended. */
  async rateFor(seconds: number): Promise<number> {
    setTimeout(() => this.stop(), 1000 * seconds);
    const [ms] = await timed(() => this.run());
    return (1000 * this.latencies.count) / ms;
  }

  async #caller(): Promise<void> {
    while (!this.isStopped) {
      const waitMs = this.#slot === undefined ? 0 : untilSlotMs(this.#slot, Date.now());
      if (waitMs > 0) {
        await delay(waitMs);
        continue;
      }
      const startedMs = performance.now();
      try {
        await this.#call();
        this.onLatency(performance.now() - startedMs);
      } catch (thrown) {
        this.countErrors(toMendlogError(thrown).code);
        await delay(PAUSE_AFTER_ERROR_MS);
      }
    }
  }
}

/**
 * Repeats each call in a loop of its own, and rejects if one fails. The rate includes the time that the last calls take
 * to end.
 */
export async function repeat(
  run: Run,
  calls: readonly Call[],
  seconds: number,
): Promise<{ perSecond: number; counts: number[] }> {
  const startedMs = performance.now();
  const counts = await Promise.all(
    calls.map(async (call) => {
      let count = 0;
      for (; count === 0 || performance.now() - startedMs < 1000 * seconds; count++) {
        run.signal.throwIfAborted();
        await call();
      }
      return count;
    }),
  );
  return { perSecond: (1000 * sum(counts)) / (performance.now() - startedMs), counts };
}
