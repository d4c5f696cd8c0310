/**
 * Whether a node is asked. One that is connected may still be of no use: cut off from the other nodes, or stuck.
 *
 *   closed --failures in a row--> open --pause--> half-open --one request--> closed, or open for longer
 *
 * What counts as a failure says that the node is at fault, not the request.
 */

import { type Backoff, backoffMs, type ErrorCode, type MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

export type CircuitState = 'closed' | 'open' | 'half-open';

export interface CircuitEvent {
  /** Of the node. */
  readonly url: string;
  readonly state: CircuitState;
  /** The last failure, where it opens. */
  readonly error?: MendlogError | undefined;
}

const FAILURES_MAX = 5;
const PAUSE: Backoff = { firstMs: 1000, maxMs: 30_000 };
/** A request that tries a node out and never ends, as one that its caller aborts, keeps it from being tried for so long. */
const TRIAL_MS = 5000;
/** Made here, or the doing of other replicas: they say nothing of the node. */
const UNTELLING: ReadonlySet<ErrorCode> = new Set([
  'CLOSED',
  'OVERLOADED',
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
  readonly #tell: (state: CircuitState, error?: MendlogError) => void;
  #state: CircuitState = 'closed';
  #failures = 0;
  /** How often it has opened since it was last closed. */
  #openings = 0;
  /** When it may be tried again. */
  #untilMs = 0;

  constructor(runtime: Runtime, tell: (state: CircuitState, error?: MendlogError) => void) {
    this.#runtime = runtime;
    this.#tell = tell;
  }

  /** Then it lets everything, whatever the time. */
  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** What lets() would say, for whoever asks nothing yet. */
  wouldLet(nowMs: number): boolean {
    return this.#state === 'closed' || nowMs >= this.#untilMs;
  }

  /** Whether the node is to be asked now: of one that is tried out, for one request. */
  lets(nowMs: number): boolean {
    if (this.#state === 'closed') return true;
    if (!this.wouldLet(nowMs)) return false;
    this.#untilMs = nowMs + TRIAL_MS;
    if (this.#state === 'open') this.#become('half-open');
    return true;
  }

  succeeded(): void {
    this.#failures = 0;
    if (this.#state === 'closed') return;
    this.#openings = 0;
    this.#become('closed');
  }

  failed(error: MendlogError, nowMs: number): void {
    if (!FAULTS.has(error.code)) {
      // Whoever refuses a request works.
      if (!UNTELLING.has(error.code)) this.succeeded();
      return;
    }
    this.#failures++;
    const isOver =
      this.#state === 'half-open' || (this.#state === 'closed' && this.#failures >= FAILURES_MAX);
    if (!isOver) return;
    this.#openings++;
    this.#untilMs = nowMs + backoffMs(PAUSE, this.#openings, this.#runtime.random());
    this.#become('open', error);
  }

  #become(state: CircuitState, error?: MendlogError): void {
    this.#state = state;
    this.#tell(state, error);
  }
}
