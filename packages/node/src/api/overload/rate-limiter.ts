/**
 * Rate limiter, keyed by token, or by IP address for anonymous requests. A caller over its limit is rejected
 * until its budget refills. A large request is accepted, and later requests wait longer to compensate.
 */

import { lruCache, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { LimitOptions } from '../../settings/server-settings.ts';

export interface RateLimiterOptions extends Pick<LimitOptions, 'requestsPerSecond' | 'bytesPerSecond'> {
  readonly nowMs?: () => number;
}

interface Usage {
  /** Outstanding usage, in seconds at the allowed rate. */
  requests: number;
  bytes: number;
  atMs: number;
}

/** Beyond this many callers, the least recently seen is evicted and starts again with a full budget. */
const KEYS_MAX = 10_000;
/** Burst allowed after an idle period. */
const BURST_SECONDS = 1;
/** Tolerance for floating-point error: ten times 0.1 is slightly less than 1. */
const ROUNDING_SECONDS = 1e-6;

export class RateLimiter {
  readonly #requestsPerSecond: number;
  readonly #bytesPerSecond: number;
  readonly #nowMs: () => number;
  readonly #usageByKey = lruCache<string, Usage>(KEYS_MAX);

  constructor({ requestsPerSecond, bytesPerSecond, nowMs = () => systemRuntime.now() }: RateLimiterOptions) {
    this.#requestsPerSecond = requestsPerSecond || Number.POSITIVE_INFINITY;
    this.#bytesPerSecond = bytesPerSecond || Number.POSITIVE_INFINITY;
    this.#nowMs = nowMs;
  }

  /** Charges one request and its bytes to a caller. Throws RATE_LIMITED, in which case nothing is charged. */
  spend(key: string, bytes: number): void {
    if (!this.isLimited) return;
    const nowMs = this.#nowMs();
    const usage = this.#usageOf(key, nowMs);
    const excessSeconds = Math.max(usage.requests, usage.bytes) - BURST_SECONDS;
    if (excessSeconds > -ROUNDING_SECONDS) throw this.#limitError(usage, excessSeconds);
    usage.requests += 1 / this.#requestsPerSecond;
    usage.bytes += bytes / this.#bytesPerSecond;
  }

  /** Charges for bytes that were not known when the request was admitted. */
  charge(key: string, bytes: number): void {
    if (this.isLimited) this.#usageOf(key, this.#nowMs()).bytes += bytes / this.#bytesPerSecond;
  }

  get isLimited(): boolean {
    return Number.isFinite(this.#requestsPerSecond) || Number.isFinite(this.#bytesPerSecond);
  }

  #usageOf(key: string, nowMs: number): Usage {
    const usage = this.#usageByKey.get(key) ?? { requests: 0, bytes: 0, atMs: nowMs };
    this.#usageByKey.set(key, usage);
    const refilled = (nowMs - usage.atMs) / 1000;
    usage.requests = Math.max(0, usage.requests - refilled);
    usage.bytes = Math.max(0, usage.bytes - refilled);
    usage.atMs = nowMs;
    return usage;
  }

  #limitError({ requests, bytes }: Usage, excessSeconds: number): MendlogError {
    const limit =
      requests >= bytes
        ? `${this.#requestsPerSecond} requests per second`
        : `${this.#bytesPerSecond} bytes per second`;
    const retryAfterMs = Math.ceil(Math.max(0, excessSeconds) * 1000) + 1;
    return new MendlogError('RATE_LIMITED', `rate limit exceeded: ${limit} per token or address`, {
      details: { retryAfterMs },
    });
  }
}
