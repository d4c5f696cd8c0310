/**
 * Schedules the sending of tail pages: first come, first served, among the tails whose connection has capacity in the
 * response budget.
 */
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import { Waiters } from '@mendlog/transport/timed-waits';
import type { ResponseAccount } from './response-budget.ts';

/** A tail's permit to send one page. While taken, it reserves the page's bytes in the connection's account. */
export interface SendTurn extends Disposable {
  readonly isTaken: boolean;
  /** Takes the permit if that needs no waiting, and returns whether the tail now holds it. */
  tryTake(bytes: number): boolean;
  /** Waits for the permit. Also resolves, without the permit, when the signal aborts. */
  take(bytes: number): Promise<void>;
  expireIn(delayMs: number): void;
  end(): void;
}

/**
 * The bytes of pages that may be sent per event-loop iteration. Encoding more would delay heartbeats and other calls.
 */
const ITERATION_BYTES = 1024 * 1024;
/** Pages up to this size do not queue behind the large pages of other connections. */
const PASSING_BYTES = 16 * 1024;
/** How often waiting tails are retried if no response is sent. That also closes stalled connections. */
const RETRY_MS = 100;
/**
 * After a long event-loop iteration, sending pauses for this fraction of its duration. Node.js accepts only one
 * connection per iteration, so it needs short iterations in between.
 */
const REST_SHARE = 0.5;
const REST_MS_MIN = 20;

export class SendQueue {
  readonly #runtime: Runtime;
  /** The waiting tails, oldest first. At each check, they take their permits if there is capacity now. */
  readonly #waiting = new Waiters();
  #iterationBytes = 0;
  #isScheduled = false;
  #retry: Timer | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  turnOf(account: ResponseAccount, signal: AbortSignal | undefined): SendTurn {
    let heldBytes = 0;
    let expiry: Timer | undefined;
    const grant = (bytes: number): boolean => {
      if (this.#isSpent(bytes) || !account.hasRoomForEvent(bytes)) return false;
      this.#iterationBytes += bytes;
      this.#schedule();
      heldBytes = bytes;
      account.charge(bytes);
      return true;
    };
    const end = (): void => {
      this.#runtime.clearTimeout(expiry);
      account.cancel(heldBytes);
      heldBytes = 0;
    };
    return {
      get isTaken() {
        return heldBytes > 0;
      },
      tryTake: (bytes) =>
        heldBytes > 0 || ((this.#waiting.size === 0 || bytes <= PASSING_BYTES) && grant(bytes)),
      take: (bytes) => {
        this.#schedule();
        return this.#waiting.next(signal, () => grant(bytes));
      },
      expireIn: (delayMs) => {
        expiry = this.#runtime.setTimeout(end, delayMs);
      },
      end,
      [Symbol.dispose]: end,
    };
  }

  wake(): void {
    if (this.#waiting.size > 0) this.#schedule();
  }

  #isSpent(bytes: number): boolean {
    return this.#iterationBytes > 0 && this.#iterationBytes + bytes > ITERATION_BYTES;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const sinceMs = this.#runtime.now();
    this.#runtime.setImmediate(() => {
      const restMs = Math.min((this.#runtime.now() - sinceMs) * REST_SHARE, RETRY_MS);
      const isLong = restMs >= REST_MS_MIN && this.#iterationBytes >= ITERATION_BYTES / 2;
      if (isLong) this.#runtime.setTimeout(() => this.#retryAll(), restMs);
      else this.#retryAll();
    });
  }

  #retryAll(): void {
    this.#isScheduled = false;
    this.#iterationBytes = 0;
    this.#waiting.check();
    this.#runtime.clearTimeout(this.#retry);
    if (this.#waiting.size > 0) this.#retry = this.#runtime.setTimeout(() => this.wake(), RETRY_MS).unref();
  }
}
