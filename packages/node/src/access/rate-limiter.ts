/**
 * How much each token, and each address without one, may ask for in a second. Whoever has used up more than that waits until it
 * has been earned again: a large request is taken, and those after it wait the longer.
 */
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';

export interface LimitOptions {
  /** Of one token or address; 0: without a limit. */
  readonly requestsPerSecond?: number | undefined;
  readonly bytesPerSecond?: number | undefined;
  /** WebSockets that one address may have. */
  readonly connectionsPerAddress?: number | undefined;
}

export interface RateLimiterOptions extends Pick<LimitOptions, 'requestsPerSecond' | 'bytesPerSecond'> {
  readonly nowMs?: () => number;
}

interface Spent {
  /** Seconds of its allowance that are spent ahead. */
  requests: number;
  bytes: number;
  atMs: number;
}

/** A caller that has asked for nothing for so long may do so again: nothing has to be known of it. */
const SPENDERS_MAX = 10_000;
/** So much may be asked for at once, after a pause. */
const BURST_SECONDS = 1;
/** Ten tenths are a little less than one. */
const ROUNDING_SECONDS = 1e-6;

export class RateLimiter {
  readonly #requestsPerSecond: number;
  readonly #bytesPerSecond: number;
  readonly #nowMs: () => number;
  /** The one that was asked for last is last. */
  readonly #spenders = new Map<string, Spent>();
  #refused = 0;

  constructor({ requestsPerSecond, bytesPerSecond, nowMs = () => systemRuntime.now() }: RateLimiterOptions) {
    this.#requestsPerSecond = requestsPerSecond || Number.POSITIVE_INFINITY;
    this.#bytesPerSecond = bytesPerSecond || Number.POSITIVE_INFINITY;
    this.#nowMs = nowMs;
  }

  /** Requests that were refused since the start. */
  get refused(): number {
    return this.#refused;
  }

  /** Throws RATE_LIMITED, and nothing is spent then. */
  spend(who: string, bytes: number): void {
    if (!this.isLimited) return;
    const nowMs = this.#nowMs();
    const spent = this.#spentBy(who, nowMs);
    const aheadSeconds = Math.max(spent.requests, spent.bytes) - BURST_SECONDS;
    if (aheadSeconds > -ROUNDING_SECONDS) {
      this.#refused++;
      throw this.#refusal(spent, aheadSeconds);
    }
    spent.requests += 1 / this.#requestsPerSecond;
    spent.bytes += bytes / this.#bytesPerSecond;
  }

  /** What could not be known before. */
  charge(who: string, bytes: number): void {
    if (this.isLimited) this.#spentBy(who, this.#nowMs()).bytes += bytes / this.#bytesPerSecond;
  }

  get isLimited(): boolean {
    return Number.isFinite(this.#requestsPerSecond) || Number.isFinite(this.#bytesPerSecond);
  }

  #spentBy(who: string, nowMs: number): Spent {
    const spent = this.#spenders.get(who) ?? { requests: 0, bytes: 0, atMs: nowMs };
    this.#spenders.delete(who);
    this.#spenders.set(who, spent);
    if (this.#spenders.size > SPENDERS_MAX) {
      const [longest] = this.#spenders.keys();
      if (longest !== undefined) this.#spenders.delete(longest);
    }
    const earned = (nowMs - spent.atMs) / 1000;
    spent.requests = Math.max(0, spent.requests - earned);
    spent.bytes = Math.max(0, spent.bytes - earned);
    spent.atMs = nowMs;
    return spent;
  }

  #refusal({ requests, bytes }: Spent, aheadSeconds: number): MendlogError {
    const limit =
      requests >= bytes
        ? `${this.#requestsPerSecond} requests a second`
        : `${this.#bytesPerSecond} bytes a second`;
    const retryAfterMs = Math.ceil(Math.max(0, aheadSeconds) * 1000) + 1;
    return new MendlogError('RATE_LIMITED', `the limit is ${limit} for each token or address`, {
      details: { retryAfterMs },
    });
  }
}
