/** Decides whether and when a tail subscribes again after a failure. */
import { type Backoff, backoffMs, MendlogError, toMendlogError } from '@mendlog/core';
import { explainedPause, isUnknownCall } from '../previous-release.ts';
import type { TailSource } from './tail-messages.ts';

export interface OutageSettings {
  readonly patienceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called once per outage, if trying the other replicas has not ended it. */
  readonly onOutage?: ((error: MendlogError) => void) | undefined;
}

const PATIENCE_MS = 60_000;
/** How long an outage lasts before it is reported, which leaves time to notice a dead node and try the others. */
const REPORT_MS = 4000;
/** How often a tail that has not begun is refused by a limit before it gives up. That is enough to try three nodes. */
const REFUSALS_MAX = 3;
const BACKOFF: Backoff = { firstMs: 25, maxMs: 1000 };

export class Outage {
  readonly #source: TailSource;
  readonly #name: string;
  readonly #settings: OutageSettings;
  #sinceMs: number | undefined;
  #failures = 0;
  #isReported = false;
  #hasWorked = false;

  constructor(source: TailSource, name: string, settings: OutageSettings) {
    this.#source = source;
    this.#name = name;
    this.#settings = settings;
  }

  /** Call when the tail has made progress. */
  end(): void {
    [this.#sinceMs, this.#failures, this.#isReported, this.#hasWorked] = [undefined, 0, false, true];
  }

  /** Waits before a retry. Throws a permanent error, and UNAVAILABLE once the outage has lasted for `patienceMs`. */
  async wait(thrown: unknown): Promise<void> {
    const { patienceMs = PATIENCE_MS, signal, onOutage } = this.#settings;
    const { runtime } = this.#source;
    signal?.throwIfAborted();
    this.#source.expectAccess?.();
    const cause = explainedPause(toMendlogError(thrown));
    if (!isTransient(cause)) throw cause;
    const isRefused = ++this.#failures >= REFUSALS_MAX && cause.details.limit !== undefined;
    if (isRefused && !this.#hasWorked && Number.isFinite(patienceMs)) throw cause;
    this.#sinceMs ??= runtime.now();
    const lastedMs = runtime.now() - this.#sinceMs;
    if (lastedMs >= patienceMs) {
      const why = `no replica of ${this.#name} has served this tail for ${patienceMs} ms: resume from its last cursor (${cause.message})`;
      throw new MendlogError('UNAVAILABLE', why, { cause });
    }
    if (!this.#isReported && (isRefused || cause.details.isCorrupt === true || lastedMs >= REPORT_MS)) {
      this.#isReported = true;
      const why = `a tail of ${this.#name} is waiting: ${cause.message}`;
      onOutage?.(new MendlogError('UNAVAILABLE', why, { cause, details: cause.details }));
    }
    const pauseMs = backoffMs(BACKOFF, this.#failures, runtime.random());
    await runtime.pause(Math.min(pauseMs, patienceMs - lastedMs), signal);
    signal?.throwIfAborted();
  }
}

export function isTransient(error: MendlogError): boolean {
  return (
    error.retryable ||
    error.code === 'CONNECTION_LOST' ||
    error.code === 'NOT_REPLICA' ||
    isUnknownCall(error)
  );
}
