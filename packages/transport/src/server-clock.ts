/**
 * A caller's estimate of the server's clock, with which a call says when it was sent. Its deadline then includes the
 * time in the network, where TCP can hold a request for minutes.
 *
 * The clock is the age of the connection at the server, so no two machines need to agree on the time. The handshake is
 * its first reading, 0, and the server reports more. A reading is older than it says when it arrives, so the estimate
 * is behind by a one-way trip, and a deadline can only pass early.
 */
import type { Clock } from './runtime.ts';

/**
 * The number of recent readings kept. The least delayed one is used, so a delayed reading does no harm, and clock drift
 * since older readings is forgotten.
 */
const READINGS_MAX = 3;

export class ServerClock {
  readonly #local: Clock;
  #offsetsMs: readonly number[] = [];
  #offsetMs = 0;

  /** Starts the estimate at 0. Construct it as soon as the handshake response has arrived. */
  constructor(local: Clock) {
    this.#local = local;
    this.addReading(0);
  }

  addReading(serverMs: number): void {
    this.#offsetsMs = [serverMs - this.#local.now(), ...this.#offsetsMs].slice(0, READINGS_MAX);
    this.#offsetMs = Math.max(...this.#offsetsMs);
  }

  /** The server's time at a time of the local monotonic clock. */
  at(localMs: number): number {
    return Math.floor(localMs + this.#offsetMs);
  }
}
