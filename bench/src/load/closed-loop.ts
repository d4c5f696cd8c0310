/**
 * A closed loop: a fixed number of callers, each of which awaits its call before making the next. A slow
 * cluster therefore gets less load, and the latencies do not represent a fixed arrival rate.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { toMendlogError } from '@mendlog/core';
import { LatencyHistogram } from '@mendlog/node/latency-histogram';
import type { Call } from './modes.ts';
import { type TimeSlot, untilSlotMs } from './time-slots.ts';

/** Pause after a failed call, so that a dead cluster is not flooded with requests. */
const PAUSE_AFTER_ERROR_MS = 20;

export class ClosedLoop {
  readonly latencies = new LatencyHistogram();
  readonly errors = new Map<string, number>();
  /** Receives the latency of each successful call. */
  onLatency = (latencyMs: number): void => this.latencies.record(latencyMs);
  readonly #call: Call;
  readonly #outstanding: number;
  readonly #slot: TimeSlot | undefined;
  #stopped = false;

  /** With a `slot`, calls start only in that time slot. Waiting for it does not count as latency. */
  constructor(call: Call, outstanding: number, slot?: TimeSlot) {
    this.#call = call;
    this.#outstanding = outstanding;
    this.#slot = slot;
  }

  /** Resolves when every caller has ended its last call after `stop`. */
  async run(): Promise<void> {
    await Promise.all(Array.from({ length: this.#outstanding }, () => this.#caller()));
  }

  /** Discards the counts from the warm-up. */
  forget(): void {
    this.latencies.clear();
    this.errors.clear();
  }

  stop(): void {
    this.#stopped = true;
  }

  async #caller(): Promise<void> {
    while (!this.#stopped) {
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
        const { code } = toMendlogError(thrown);
        this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
        await delay(PAUSE_AFTER_ERROR_MS);
      }
    }
  }
}
