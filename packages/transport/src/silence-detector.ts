/**
 * Detects a node that stops responding while calls are pending, or to a probe. A frozen process or a network that drops
 * packets leaves the socket open but silent, whereas a node that is merely slow still responds to pings.
 *
 * It pings a node that has sent nothing between two checks. If no pong follows, the node is first suspected, so that
 * calls can move to another, and later declared silent. Silence is counted in checks, not time, so that if this process
 * itself stalls, pending input is read before the next check. A node that has recently been late is busy or far away,
 * so it is suspected only after twice its recent delay (at most twice the usual time).
 */

import { SUSPECT_AFTER_MS_DEFAULT } from './protocol.ts';
import type { Runtime } from './runtime.ts';
import { type Task, tasksOf } from './tasks/index.ts';

const SUSPECT_CHECKS = 5;
const SILENT_CHECKS = 20;
/** The number of checks for which a late pong delays suspicion of the node. */
const LATE_CHECKS = 50;

export interface SilenceDetectorOptions {
  readonly runtime: Runtime;
  /** How long a ping may stay unanswered. */
  readonly suspectAfterMs?: number | undefined;
  readonly isWaiting: () => boolean;
  readonly ping: () => void;
  /** Called when `isSuspected` has changed. */
  readonly onSuspicion?: (() => void) | undefined;
  /** Called when `isSilent` has become true. */
  readonly onSilent?: () => void;
}

export class SilenceDetector {
  readonly #options: SilenceDetectorOptions;
  #task: Task | undefined;
  #wasHeard = true;
  #silentChecks = 0;
  #isProbing = false;
  #patience = { checks: SUSPECT_CHECKS, checksLeft: 0 };

  constructor(options: SilenceDetectorOptions) {
    this.#options = options;
  }

  get isSuspected(): boolean {
    return this.#silentChecks > this.#patience.checks;
  }

  get isSilent(): boolean {
    return this.#silentChecks >= SILENT_CHECKS;
  }

  /**
   * Records that a message arrived. This keeps the current check from counting as silent, but does not clear an
   * unanswered ping: a node that can receive nothing still sends notices, and errors for its earlier calls.
   */
  messageArrived(): void {
    this.#wasHeard = true;
  }

  /**
   * Records that the node is responsive, which clears any suspicion. Call it for a pong, or for progress of a transfer
   * that a pong may be queued behind.
   */
  heard(): void {
    const { isSuspected } = this;
    const checks = 2 * Math.min(this.#silentChecks, SUSPECT_CHECKS);
    if (!isSuspected && checks >= this.#patience.checks) this.#patience = { checks, checksLeft: LATE_CHECKS };
    this.#wasHeard = true;
    this.#silentChecks = 0;
    if (isSuspected) this.#options.onSuspicion?.();
  }

  /** Starts checking. Call it whenever a request is sent. */
  watch(): void {
    if (this.#task !== undefined) return;
    const { runtime, suspectAfterMs = SUSPECT_AFTER_MS_DEFAULT } = this.#options;
    this.#wasHeard = false;
    this.#task = tasksOf(runtime)
      .every('silence-check', suspectAfterMs / SUSPECT_CHECKS, () => this.#check())
      .withoutBackoff();
  }

  /** Runs the next check even if no call is pending. */
  probe(): void {
    this.#isProbing = true;
    this.watch();
  }

  /** Stops checking, such as when the socket closes. */
  stop(): void {
    this.#task?.stop();
    this.#task = undefined;
    this.#silentChecks = 0;
  }

  #check(): void {
    const isProbing = this.#isProbing;
    this.#isProbing = false;
    if (this.#silentChecks === 0 && --this.#patience.checksLeft === 0) this.#patience.checks = SUSPECT_CHECKS;
    if (this.#silentChecks === 0 && !isProbing && !this.#options.isWaiting()) this.stop();
    else if (this.#wasHeard) this.#wasHeard = false;
    else {
      if (this.#silentChecks++ % SUSPECT_CHECKS === 0) this.#options.ping();
      if (this.#silentChecks === this.#patience.checks + 1) this.#options.onSuspicion?.();
      if (this.#silentChecks === SILENT_CHECKS) this.#options.onSilent?.();
    }
  }
}
