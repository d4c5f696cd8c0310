/**
 * Limits the retried appends in flight. Each costs a quorum lookup, so thousands at once make a busy cluster time out
 * further appends, whose retries then keep it overloaded. Retries beyond the limit wait in a FIFO queue.
 *
 * Like TCP's congestion window, the limit doubles with each round of prompt successes, so a cluster with spare capacity
 * takes the appends of a crashed node within a few round trips. It shrinks with each slow or failed retry.
 */
import { BoundedQueue, LIMITS, type MendlogError } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';
import { queueBounds, queueTimeout } from '../connections/backpressure.js';

const RETRIES_IN_FLIGHT = { min: 256, max: LIMITS.batchRecordsMax };
const PROMPT_MS = 1000;

interface Waiter {
  resolve(): void;
  reject(error: MendlogError): void;
}

export class RetryWindow {
  readonly #clock: Clock;
  readonly #waitMsMax: number;
  readonly #waiting: BoundedQueue<Waiter>;
  #limit = RETRIES_IN_FLIGHT.min;
  #inFlight = 0;

  constructor(clock: Clock, waitMsMax: number) {
    this.#clock = clock;
    this.#waitMsMax = waitMsMax;
    this.#waiting = new BoundedQueue(queueBounds('retries', waitMsMax));
  }

  /**
   * Calls `send` once the window has room. Rejects without sending, with REQUEST_TIMEOUT after too long a wait, or with
   * OVERLOADED if too much is waiting.
   */
  async run<Result>(bytes: number, send: () => Promise<Result>): Promise<Result> {
    await this.#turn(bytes);
    const sentMs = this.#clock.now();
    let isPrompt = false;
    try {
      const result = await send();
      isPrompt = this.#clock.now() - sentMs <= PROMPT_MS;
      return result;
    } catch (thrown) {
      this.#expire();
      throw thrown;
    } finally {
      const { min, max } = RETRIES_IN_FLIGHT;
      this.#limit = Math.max(min, Math.min(max, this.#limit + (isPrompt ? 1 : -1)));
      this.#inFlight--;
      this.#admit();
      // Start from the minimum again, because the cluster may be busier at the next failure.
      if (this.#inFlight === 0) this.#limit = min;
    }
  }

  #turn(bytes: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (!this.#waiting.hasCapacity(bytes)) throw this.#waiting.refusal(this.#clock.now());
      this.#waiting.add({ resolve, reject }, bytes, this.#clock.now());
      this.#admit();
    });
  }

  /**
   * Rejects the retries that have been queued for too long. It is called only after a retry fails: while retries
   * succeed, the window itself must not fail an append.
   */
  #expire(): void {
    const nowMs = this.#clock.now();
    let timeout: MendlogError | undefined;
    while (this.#waiting.waitMs(nowMs) > this.#waitMsMax) {
      timeout ??= queueTimeout();
      this.#waiting.takeOldest()?.reject(timeout);
    }
  }

  #admit(): void {
    for (; this.#inFlight < this.#limit && this.#waiting.length > 0; this.#inFlight++)
      this.#waiting.takeOldest()?.resolve();
  }
}
