/**
 * Decides when a peer that has stopped responding to heartbeats counts as down.
 *
 * Silence is counted in heartbeat intervals rather than time: after this process was paused, only one interval ends
 * before the responses that arrived in the meantime are read.
 */
import { SERVER_DEFAULTS } from '../settings/server-settings.ts';

export interface FailureTimeouts {
  /** The interval between heartbeats. */
  readonly heartbeatMs: number;
  /** The silence after which calls move to other nodes. */
  readonly suspectAfterMs: number;
  /** The silence after which a peer is down. */
  readonly deadAfterMs: number;
}

export function failureTimeouts({
  heartbeatMs = 250,
  suspectAfterMs = SERVER_DEFAULTS.suspectAfterMs,
  deadAfterMs = SERVER_DEFAULTS.deadAfterMs,
}: Partial<FailureTimeouts>): FailureTimeouts {
  return { heartbeatMs, suspectAfterMs, deadAfterMs };
}

/** Watches one peer. */
export class FailureDetector {
  readonly #timeouts: FailureTimeouts;
  #silentIntervals = 0;

  constructor(timeouts: FailureTimeouts) {
    this.#timeouts = timeouts;
  }

  get hasFailed(): boolean {
    return this.#silentIntervals * this.#timeouts.heartbeatMs > this.#timeouts.deadAfterMs;
  }

  intervalEnded(): void {
    this.#silentIntervals++;
  }

  responded(): void {
    this.#silentIntervals = 0;
  }
}
