/**
 * Detects a node that stops responding while calls are pending. A frozen process or a network that drops
 * packets leaves the socket open but silent, whereas a node that is merely slow still responds to pings.
 *
 * It checks and pings every half second while calls are pending. Silence is counted in checks, not time, so
 * that if this process itself stalls, pending input is read before the next check.
 */
import type { Runtime, Timer } from './runtime.js';

const CHECK_MS = 500;
const SILENT_CHECKS_MAX = 3;

export interface SilenceDetectorOptions {
  readonly runtime: Runtime;
  readonly isWaiting: () => boolean;
  readonly ping: () => void;
}

export class SilenceDetector {
  readonly #options: SilenceDetectorOptions;
  #timer: Timer | undefined;
  #wasHeard = true;
  #silentChecks = 0;

  constructor(options: SilenceDetectorOptions) {
    this.#options = options;
  }

  get isSilent(): boolean {
    return this.#silentChecks >= SILENT_CHECKS_MAX;
  }

  heard(): void {
    this.#wasHeard = true;
    this.#silentChecks = 0;
  }

  /** Starts checking. Call it whenever a request is sent. */
  watch(): void {
    if (this.#timer !== undefined) return;
    this.#wasHeard = true;
    this.#timer = this.#options.runtime.setInterval(() => this.#check(), CHECK_MS);
  }

  /** Stops checking, such as when the socket closes. */
  stop(): void {
    this.#options.runtime.clearInterval(this.#timer);
    this.#timer = undefined;
    this.heard();
  }

  #check(): void {
    if (!this.isSilent && !this.#options.isWaiting()) {
      this.stop();
      return;
    }
    if (!this.#wasHeard) this.#silentChecks++;
    this.#wasHeard = false;
    this.#options.ping();
  }
}
