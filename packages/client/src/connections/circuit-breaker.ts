/**
 * Circuit breaker for one node. A connected node can still be unusable: isolated from its peers, or stuck.
 *
 *   closed --failures in a row--> open --pause--> half-open --one request--> closed, or open for longer
 *
 * Only errors caused by the node count as failures, not errors caused by the request.
 */

import { type Backoff, backoffMs, type ErrorCode, type MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

/** `closed`: the node gets requests. `open`: the client avoids it. `half-open`: one request probes it. */
export type CircuitState = 'closed' | 'open' | 'half-open';

/** A change in the state of a node's circuit breaker, passed to `onCircuit`. */
export interface CircuitEvent {
  /** URL of the node. */
  readonly url: string;
  /** The new state. */
  readonly state: CircuitState;
  /** The failure that opened the circuit, if `state` is `open`. */
  readonly error?: MendlogError | undefined;
}

const FAILURES_MAX = 5;
const PAUSE: Backoff = { firstMs: 1000, maxMs: 30_000 };
/** If a trial request never completes (its caller aborts it, say), another is allowed after this long. */
const TRIAL_MS = 5000;
/** Errors raised locally or caused by other replicas. They say nothing about this node's health. */
const INCONCLUSIVE: ReadonlySet<ErrorCode> = new Set([
  'CLOSED',
  'OVERLOADED',
  'RATE_LIMITED',
  'READ_TIMEOUT',
  'REQUEST_TIMEOUT',
  'TOO_LARGE',
  'UNAUTHORIZED',
  'UNREACHABLE',
  'WRITE_TIMEOUT',
]);
const FAULTS: ReadonlySet<ErrorCode> = new Set([
  'CONNECTION_LOST',
  'UNAVAILABLE',
  'DISK_FAILED',
  'NO_VOTE',
  'INTERNAL',
]);

export class CircuitBreaker {
  readonly #runtime: Runtime;
  readonly #onChange: (state: CircuitState, error?: MendlogError) => void;
  #state: CircuitState = 'closed';
  #failures = 0;
  /** Times the circuit has opened since it was last closed. */
  #openings = 0;
  /** When the next trial request is allowed. */
  #untilMs = 0;

  constructor(runtime: Runtime, onChange: (state: CircuitState, error?: MendlogError) => void) {
    this.#runtime = runtime;
    this.#onChange = onChange;
  }

  /** Whether the circuit is closed. It then allows every request, so the caller need not read the clock. */
  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** Like `allows()`, but does not use up the trial request. */
  wouldAllow(nowMs: number): boolean {
    return this.#state === 'closed' || nowMs >= this.#untilMs;
  }

  /** Whether a request may be sent now. A half-open circuit allows one trial request. */
  allows(nowMs: number): boolean {
    if (this.#state === 'closed') return true;
    if (!this.wouldAllow(nowMs)) return false;
    this.#untilMs = nowMs + TRIAL_MS;
    if (this.#state === 'open') this.#transition('half-open');
    return true;
  }

  succeeded(): void {
    this.#failures = 0;
    if (this.#state === 'closed') return;
    this.#openings = 0;
    this.#transition('closed');
  }

  failed(error: MendlogError, nowMs: number): void {
    if (!FAULTS.has(error.code)) {
      // A node that rejects a request is working.
      if (!INCONCLUSIVE.has(error.code)) this.succeeded();
      return;
    }
    this.#failures++;
    const shouldOpen =
      this.#state === 'half-open' || (this.#state === 'closed' && this.#failures >= FAILURES_MAX);
    if (shouldOpen) this.open(error, nowMs);
  }

  /** Opens the circuit without waiting for failures. */
  open(error: MendlogError, nowMs: number): void {
    if (this.#state === 'open') return;
    this.#openings++;
    this.#untilMs = nowMs + backoffMs(PAUSE, this.#openings, this.#runtime.random());
    this.#transition('open', error);
  }

  #transition(state: CircuitState, error?: MendlogError): void {
    this.#state = state;
    this.#onChange(state, error);
  }
}
